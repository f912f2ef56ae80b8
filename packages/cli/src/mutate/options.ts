import type { CoverageKind } from '@synod/testgen';
import type { MachineSourceOptions } from '@synod/workbench/load/machine-source';

/** The options of `synod mutate`. */
export interface MutateCommandOptions extends MachineSourceOptions {
  readonly coverage: readonly CoverageKind[];
  /** Minimum score of every requested kind of coverage, in per cent. */
  readonly together?: boolean;
  readonly atLeast?: number;
  readonly maxWorlds?: number;
  readonly values?: number;
  readonly pairs: number;
  readonly sendToChildren: boolean;
  readonly json?: boolean;
}
