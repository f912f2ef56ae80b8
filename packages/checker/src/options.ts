import type { Protocol } from '@synod/protocol';
import type { Engine } from '@synod/statechart';

/** The options of `check`. */
export interface CheckOptions {
  /**
   * `breadth` (default) finds the shortest counterexamples. `depth` needs less memory for its frontier. `walk` executes
   * random runs, for models that are too large: it can find violations but cannot prove properties, and only ends at a
   * limit.
   */
  readonly order?: 'breadth' | 'depth' | 'walk';
  /** Seed for `walk`. Default 1. */
  readonly seed?: number;
  /**
   * Compare full states when fingerprints are equal.
   * Default false: among a million states, a collision has a probability below 10⁻⁷.
   */
  readonly exact?: boolean;
  /** Size of the step cache; 0 disables it. It is cleared when full. It affects no result. Default: 1,000,000. */
  readonly memo?: number;
  /**
   * Treat states as equal if they differ only by swapping interchangeable nodes, if the model declares `symmetry`.
   * Default true.
   */
  readonly symmetry?: boolean;
  /** Use the partial-order reductions that the model declares: `stale` and `lazyLoss`. Default true. */
  readonly reduction?: boolean;
  /** Maximum number of states on a path. Default: no limit; 1,000 for `walk`. */
  readonly maxDepth?: number;
  /** Maximum number of distinct states. Default: no limit. */
  readonly maxStates?: number;
  /** Maximum duration in seconds. Default: no limit; 10 for `walk` without `maxStates`. */
  readonly maxSeconds?: number;
  /** Maximum memory for the tables of the search, in MiB. Default 2,048. */
  readonly maxMemoryMb?: number;
  /** Describes a machine's error, for example with its file and line. The text becomes the `cause` of the verdict. */
  readonly describeCause?: (error: unknown) => string | undefined;
  /** Stop at the first violation. Default false. */
  readonly stopAtFirst?: boolean;
  /** Whether a step that causes a warning violates a property, which then has a counterexample. Default false. */
  readonly strict?: boolean;
  /**
   * If a step depends on a random number or the time: the number of searches, each with other values. The limits apply
   * to all of them together. Default 1.
   */
  readonly draws?: number;
  /** Returns the engine that executes steps. Default: XState's interpreter. */
  readonly engineOf?: (protocol: Protocol) => Engine;
  /** Called about once per second. */
  readonly onProgress?: (progress: CheckProgress) => void;
  readonly signal?: AbortSignal;
}

export interface CheckProgress {
  readonly states: number;
  readonly distinct: number;
  readonly depth: number;
  /** Number of states that are not yet explored; 0 for `walk`. */
  readonly waiting: number;
  readonly seconds: number;
}
