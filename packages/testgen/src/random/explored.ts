import type { RunStart } from '../explore/starting-point.ts';
import type { PayloadOptions } from '../payloads/options.ts';
import type { MachineProperty, MachineViolation, PropertyExplanation } from '../properties/property.ts';
import type { AnyAdapter } from '../steps/implementation.ts';
import type { ClientCoverage, FailedRace } from '../steps/race.ts';
import type { Payloads } from '../steps/subject.ts';
import type { TestStep } from '../steps/test-case.ts';

/** The options of `explore`. */
export interface ExploreOptions {
  /** A real system to compare with the machine after each step. `errors` and `roundTrip` then default to false. */
  readonly adapter?: AnyAdapter;
  /** With `adapter`: ends each run with commands that up to this many clients, 2 to 8, send at the same time. */
  readonly clients?: number;
  /** Overrides the adapter's `deadlineMs`. */
  readonly deadlineMs?: number;
  /** Where the runs begin: a snapshot, or a state and fields of the context. Default: the initial state. */
  readonly from?: RunStart;
  readonly properties?: readonly MachineProperty[];
  /**
   * The number of random runs.
   * Default: 100; with an adapter, up to 500 for a large model; with `clients`, three times as many.
   */
  readonly runs?: number;
  /** Maximum steps per run. Default: 50. */
  readonly length?: number;
  /** The same seed gives the same runs. Default: 1. */
  readonly seed?: number;
  /** Pass the `path` of a reported failure to start at the failing run. Default: 0. */
  readonly path?: string;
  /** Whether to repeat each run under XState and compare the states. Default: false. */
  readonly real?: boolean;
  /** Whether a thrown or unhandled error counts as a violation. Default: true. */
  readonly errors?: boolean;
  /** Whether the machine must survive being persisted as JSON and restored, in every visited state. Default: true. */
  readonly roundTrip?: boolean;
  /** Values for events, inputs and actors. Missing values are inferred. */
  readonly values?: PayloadOptions;
  readonly payloads?: Payloads;
}

export interface ExploreControl {
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: ExploreProgress) => void;
}

export interface ExploreProgress {
  readonly runs: number;
  readonly of: number;
  readonly worlds: number;
  readonly steps: number;
  /** The number of properties violated so far. */
  readonly broken: number;
  /** The property whose failing run is being shrunk. */
  readonly shortening?: string;
}

/** A shrunk run that violates a property. */
export interface PropertyFailure extends MachineViolation, PropertyExplanation {
  readonly input: unknown;
  readonly steps: readonly TestStep[];
  /** With `clients`: the concurrent commands that follow `steps`, unless the failure needs none. */
  readonly race?: FailedRace;
  /** The number of steps before shrinking. */
  readonly foundIn: number;
  /** The fast-check path of the failing run: its index, from 0. */
  readonly path: string;
}

/** The result of the random runs of `explore`. */
export interface ExploreResult {
  readonly seed: number;
  readonly runs: number;
  readonly steps: number;
  /** The number of distinct states visited. */
  readonly worlds: number;
  /** With an adapter: how many of the model's transitions the system has taken. */
  readonly transitions?: { readonly covered: number; readonly total: number };
  /** With an adapter: the sides of comparisons and time limits that no step on the system has reached. */
  readonly unreachedBoundaries?: readonly string[];
  /** With `clients`: what the concurrent commands have covered. */
  readonly concurrency?: ClientCoverage;
  /** The first of `failures`. */
  readonly failure?: PropertyFailure;
  /**
   * One failure per violated property: the user's properties first, then errors, then persistence.
   * Within a group, shorter runs come first.
   */
  readonly failures: readonly PropertyFailure[];
  /** The given properties that some run has satisfied or violated. One that only a guess violates is in `doubts`. */
  readonly checked: readonly string[];
  /**
   * The properties that no run satisfied or violated, such as a `leadsTo` whose `when` never held. Excludes
   * `sometimes` properties.
   */
  readonly unchecked: readonly string[];
  /** Why the runs may differ from real ones, with advice. If set, each property that is not violated is `unchecked`. */
  readonly gaps?: readonly string[];
  /** The `sometimes` properties that held in no run. */
  readonly unseen: readonly string[];
  /** For each property, the number of runs that were cut off before deciding it. */
  readonly undecided: Readonly<Record<string, number>>;
  /** Timers that a restored machine would not have: XState leaves them out of persisted snapshots. */
  readonly lostTimers: readonly string[];
  /** The certain defects that the chart and its code show, such as a misspelt action. They fail like a violation. */
  readonly defects?: readonly string[];
  /** The names of the failures, defects and doubts, for `accept` of the cases. */
  readonly findingNames?: readonly string[];
  /** The violations that rest on a guessed value, such as an empty id. They make the result unknown. */
  readonly doubts?: readonly string[];
  /** Notes on skipped nondeterministic steps and on inferred values, each with advice. */
  readonly notes: readonly string[];
  /** False if the exploration was aborted. */
  readonly complete: boolean;
}
