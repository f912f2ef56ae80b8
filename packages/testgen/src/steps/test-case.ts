import type { ActorPath, ActorStep, AnyEvent, WaitStep } from '@synod/statechart/internal';

import type { StateValue } from 'xstate';
import type { GuardResults } from '../values/guarded-input.ts';

export type { ActorPath, AnyEvent, GuardResults };

/**
 * The action that a test step performs on the machine.
 * `guards` holds for this step only, and `by` is the caller of `send`.
 */
export type Stimulus = (ActorStep | WaitStep) & { readonly guards?: GuardResults; readonly by?: unknown };

/**
 * The expected result of a step. If omitted, `state` is not checked; `actions`, `emitted` and `told` must be empty; and
 * `context` and `actors` must be unchanged. Fields that the implementation does not report are not checked.
 */
export interface Expectation {
  readonly state?: StateValue;
  /** The tags of the active states, sorted. If omitted, they are not checked. */
  readonly tags?: readonly string[];
  /** Default: `active`. */
  readonly status?: 'active' | 'done' | 'error';
  readonly output?: unknown;
  /** The context fields that this step changed; `undefined` marks a removed one. */
  readonly context?: Readonly<Record<string, unknown>>;
  /** The machine's custom actions, in order: names, or objects for actions with params. */
  readonly actions?: readonly (string | { readonly type: string; readonly params: unknown })[];
  /** The names of the custom actions, and between them the fields that change. If omitted, it is not checked. */
  readonly order?: readonly (string | { readonly sets: readonly string[] })[];
  /** The emitted events, in order. */
  readonly emitted?: readonly AnyEvent[];
  /** The events sent to stand-in actors, in order. */
  readonly told?: readonly { readonly to: ActorPath; readonly event: AnyEvent }[];
  /** The descendant actors that are running after the step. Actors that started in this step include their input. */
  readonly actors?: readonly { readonly path: ActorPath; readonly input?: unknown }[];
  /**
   * The child machines that took a step, sorted by path. If omitted, they are not checked.
   * Each has its state and whole context. `received` and `sent` omit XState's own events. Empty fields are omitted.
   */
  readonly children?: readonly (Pick<Expectation, 'state' | 'context' | 'actions' | 'emitted'> & {
    readonly path: ActorPath;
    readonly received?: readonly AnyEvent[];
    readonly sent?: readonly AnyEvent[];
  })[];
}

/**
 * A step of a test.
 * `result` is the machine's expected output, because `output` belongs to the actor that a `done` step finishes.
 */
export type TestStep = Stimulus &
  Omit<Expectation, 'output'> & {
    readonly result?: unknown;
    /** Marks a wait. If the adapter has no `wait`, the test is left out with a warning. */
    readonly optional?: boolean;
    /** Marks an event for which the model takes no transition, or which it forbids. */
    readonly refused?: boolean;
  };

/** A test as data: the machine's input and a list of steps. */
export interface TestCase {
  /** A readable name, such as `follower → candidate on electionTimeout, then leader on a majority`. */
  readonly name: string;
  /** The machine's input; absent where it takes none. */
  readonly input?: unknown;
  /** The expectation right after the start. */
  readonly start?: Expectation;
  readonly steps: readonly TestStep[];
}
