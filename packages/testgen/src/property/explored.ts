import type { PayloadOptions } from '../payloads/options.ts';
import type { Payloads } from '../subject.ts';
import type { TestStep } from '../test-case.ts';
import type { Broken, MachineProperty } from './property.ts';

/** What `explore` is told. */
export interface ExploreOptions {
  readonly properties?: readonly MachineProperty[];
  /** Random runs. Default: 100. */
  readonly runs?: number;
  /** The most steps of a run. Default: 50. */
  readonly length?: number;
  /** The same one gives the same runs. Default: 1. */
  readonly seed?: number;
  /** The run to start with, as a failure names it: the seed alone comes to it as well, after as many runs. Default: 0. */
  readonly path?: string;
  /** Whether each run is taken under XState as well, and must come to the same. Default: false. */
  readonly real?: boolean;
  /** Whether an error that the machine throws, or leaves unhandled, breaks a promise. Default: true. */
  readonly errors?: boolean;
  /** Whether the machine must survive being persisted as JSON and restored, in every state that is visited. Default: true. */
  readonly roundTrip?: boolean;
  /** Values of events, inputs and actors; what is not given is inferred. */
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
  /** Promises that are broken so far. */
  readonly broken: number;
  /** The promise for which a short run is looked for, once all runs are taken. */
  readonly shortening?: string;
}

/** A run that breaks a promise, as short as it was made. */
export interface Failure extends Broken {
  readonly input: unknown;
  readonly steps: readonly TestStep[];
  /** How many steps it had when it was found. */
  readonly foundIn: number;
  /** Fast-check's path to the run that was found: its number, from 0. */
  readonly path: string;
}

export interface Explored {
  readonly seed: number;
  readonly runs: number;
  readonly steps: number;
  /** Distinct worlds that were visited. */
  readonly worlds: number;
  /** The first of `failures`. */
  readonly failure?: Failure;
  /** One for each broken promise, the surest first: the given properties, then errors, then what persisting loses; of these the shortest run. */
  readonly failures: readonly Failure[];
  /** The given properties that some run has satisfied or violated. */
  readonly checked: readonly string[];
  /** The given properties that no run has satisfied or violated, except `sometimes`: for example a `leadsTo` whose `when` never held. */
  readonly unchecked: readonly string[];
  /** `sometimes` properties that no run showed. */
  readonly unseen: readonly string[];
  /** Properties of which some run decided nothing, since it was cut off, and in how many runs. */
  readonly undecided: Readonly<Record<string, number>>;
  /** Timers that a restored machine would not have: XState leaves them out of persisted snapshots. */
  readonly lostTimers: readonly string[];
  /** Steps that were left out, since they depend on something outside the machine, and what was inferred; each with the remedy. */
  readonly notes: readonly string[];
  /** Whether all runs were taken that could be. False when it was aborted. */
  readonly complete: boolean;
}
