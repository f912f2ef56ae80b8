import type { GeneratedClusterTest } from './case.ts';
import type { ClusterTarget, ClusterTargetKind } from './targets.ts';

/** Selects a model or simulation, and optionally its node count. */
export interface ModelSelection {
  readonly name: string;
  readonly nodes?: number;
}

export interface ClusterTestOptions {
  /**
   * The models and simulations to explore, in order. Default: all models, then all simulations whose name no model has.
   */
  readonly models?: readonly ModelSelection[];
  /**
   * Maximum states to explore per model.
   * A truncated search explores as many again near the targets that it found. Default 50,000.
   */
  readonly maxWorlds?: number;
  /** Maximum steps per test, unless a target needs more. Default 24. */
  readonly maxSteps?: number;
}

/** The settings of one search of a model's state space. */
export interface ModelPass {
  /** The name of a model or simulation. */
  readonly model: string;
  readonly nodes: number;
  /** Whether timers fired only when the model allows it, or at any time. */
  readonly timing: 'assumed' | 'any';
}

/** The number of states explored in a model, and whether the search was exhaustive. */
export interface ExploredModel extends ModelPass {
  readonly worlds: number;
  readonly complete: boolean;
}

/**
 * Why a target was not reached:
 * - `dead`: no schedule of these models reaches it
 * - `bound`: the search stopped at its bound
 * - `never-comes`: the required message, event or crash never occurred
 * - `unrepeatable`: the path to it depends on a field that the model ignores
 */
export type ClusterReason = 'dead' | 'bound' | 'never-comes' | 'unrepeatable';

export interface UnreachedTarget {
  readonly target: ClusterTarget;
  readonly reason: ClusterReason;
  /** The reason as a sentence. */
  readonly text: string;
}

export interface GeneratedCluster {
  readonly tests: readonly GeneratedClusterTest[];
  readonly coverage: readonly { readonly kind: ClusterTargetKind; readonly covered: number; readonly total: number }[];
  readonly unreached: readonly UnreachedTarget[];
  readonly models: readonly ExploredModel[];
  /** The models and simulations that cannot run as cluster tests, with the reasons. */
  readonly leftOut: readonly { readonly model: string; readonly text: string }[];
  /**
   * The number of candidate traces, and a lower bound on how many are needed.
   * The bound equals the test count if that is proven minimal.
   */
  readonly choice: { readonly candidates: number; readonly atLeast: number };
}
