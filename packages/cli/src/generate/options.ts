import type { CoverageKind } from '@synod/testgen';
import type { TestRunner } from '@synod/testgen/internal';

/** The options of `synod generate`. */
export interface GenerateCommandOptions {
  readonly role?: string;
  readonly coverage: readonly CoverageKind[];
  /** Whether the value of `--coverage` has the word `sometimes`. */
  readonly namesSometimes?: boolean;
  readonly out?: string;
  readonly seed: number;
  readonly cases?: string;
  readonly from?: string;
  readonly setup?: string;
  readonly dom?: boolean;
  readonly adapter?: string;
  readonly runner?: TestRunner;
  readonly maxSeconds?: number;
  readonly check?: boolean;
  readonly maxWorlds?: number;
  readonly maxDepth?: number;
  readonly values?: number;
  readonly patience?: number;
  readonly sendToChildren: boolean;
  readonly json?: boolean;
}
