import type { Address, Chart } from '@synod/protocol';
import type { TransitionRef } from '@synod/statechart/internal';
import type { AnyStateMachine, EventObject, StateValue } from 'xstate';
import type { StubCalls } from '../values/returns.ts';
import type { ActorPath, Expectation, Stimulus } from './test-case.ts';

/** The kind of an actor's logic. Machines run normally; all other kinds are replaced by stand-ins. */
export type ActorKind = 'machine' | 'promise' | 'callback' | 'observable' | 'events' | 'transition' | 'other';

/** A read-only view of one running actor. */
export interface ActorView {
  readonly path: ActorPath;
  readonly kind: ActorKind;
  /** The name of the actor's logic, or the name that XState generates for an inline invocation. */
  readonly src: string;
  readonly input: unknown;
  /** `value` and `context` are set only for machines. */
  readonly value?: StateValue;
  readonly context?: unknown;
}

export interface ArmedTimer {
  readonly actor: ActorPath;
  readonly id: string;
  /** The time until the timer fires. */
  readonly dueMs: number;
}

/** The immutable state of a machine, its children and its timers. Options and reports call it a "world". */
export interface SubjectState {
  /** Identifies the state by the state values and contexts of all actors, and by the remaining time of each timer. */
  readonly key: string;
  readonly status: 'active' | 'done' | 'error';
  readonly output: unknown;
  readonly error: unknown;
  readonly value: StateValue;
  readonly context: unknown;
  /** The running actors: the root machine first, then its descendants sorted by path. */
  readonly actors: readonly ActorView[];
  /** The armed timers, earliest first. */
  readonly timers: readonly ArmedTimer[];
}

/** The result of evaluating a guard, or one condition of an `and`, `or` or `not` guard. */
export interface GuardOutcome {
  readonly actor: ActorPath;
  readonly transition: TransitionRef;
  /** The condition's name or position, such as `0.1`. Empty for the whole guard. */
  readonly condition: string;
  readonly outcome: boolean;
}

/** The result of one step. */
export interface SubjectStep {
  readonly world: SubjectState;
  /** The transitions taken by all machines in all microsteps, in order. */
  readonly transitions: readonly { readonly actor: ActorPath; readonly transition: TransitionRef }[];
  /** Whether the transitions only forbid the event, as `on: { PAY: undefined }` does. */
  readonly isForbidden?: boolean;
  readonly guards: readonly GuardOutcome[];
  /** The observable results of the step. */
  readonly seen: Expectation;
}

/** An XState v5 machine as a pure transition system. */
export interface TestSubject {
  readonly machine: AnyStateMachine;
  /**
   * True for a protocol's machine, which expects a timestamp `at` on every event, including timer events.
   * In tests it is always 0.
   */
  readonly hosted: boolean;
  /** The chart of the machine, and of each child machine that it can invoke, by path. */
  readonly charts: ReadonlyMap<ActorPath, Chart>;
  /**
   * @throws SynodError, each with the place in the chart: `GUARD_THREW`, `ACTION_THREW`, `CONTEXT_THREW`,
   * `MACHINE_LOOPS`, `IMPLEMENTATION_MISSING` (a guard or a delay), `ACTOR_MISSING` (the target of an event),
   * `SYSTEM_ID_TAKEN`, `DELAY_INVALID`, `NOT_DETERMINISTIC` and `CONTEXT_MUTATED` (found by taking each transition's
   * first step twice), `STATE_CYCLIC`.
   */
  start(input: unknown): SubjectStep;
  /**
   * Pure: equal arguments give equal results.
   * @throws SynodError as `start`, `ACTOR_NOT_RUNNING` and `EVENT_INVALID`.
   */
  step(world: SubjectState, stimulus: Stimulus): SubjectStep;
  /**
   * Lists what can happen without an external event: the next timer fires, or a running actor finishes,
   * fails or sends something.
   */
  pending(world: SubjectState): readonly PendingStimulus[];
  /**
   * Returns the event types for which an active state has a transition, in document order and ignoring guards. It
   * includes unexpanded wildcards (`*`, `key.*`) and forbidden events (`HELLO: undefined`). XState's own events
   * (`xstate.*`) are left to `pending`. `actor` selects a child machine.
   */
  accepts(world: SubjectState, actor?: ActorPath): readonly string[];
  /**
   * Returns a stimulus once for each combination of results of the guards that the app provides later.
   * Absent if there are no such guards.
   */
  guardVariants?(world: SubjectState, stimulus: Stimulus): readonly Stimulus[];
  /** Like `guardVariants`, for the guards that are evaluated at the start. */
  inputVariants?(input: unknown): readonly unknown[];
}

/** A possible timer or actor step whose value has not been chosen yet. */
export type PendingStimulus =
  | { readonly kind: 'wait'; readonly ms: number }
  | { readonly kind: 'done' | 'fail' | 'relay' | 'next'; readonly actor: ActorView };

/** Supplies the senders of events from outside. */
export interface SenderSource {
  /** The senders that do not depend on a state. */
  readonly known: readonly Address[];
  /** A case that was made with `withSender` keeps its own. */
  of(event: EventObject, context: unknown): readonly Address[];
}

/** Supplies the callers of events from outside. */
export interface CallerSource {
  /** The callers that do not depend on a state. */
  readonly known: readonly unknown[];
  readonly isGiven: boolean;
  /** Describes the callers that may matter, and were not supplied so far. */
  readonly gaps: readonly string[];
  of(event: EventObject, context: unknown): readonly unknown[];
}

/** Supplies values for inputs, events and actors. The same seed gives the same values in the same order. */
export interface Payloads {
  /** Inputs to start the machine with; `[undefined]` if it takes no input. */
  readonly inputs: readonly unknown[];
  /** Absent if events have no callers. */
  readonly callers?: CallerSource | undefined;
  /** Absent if no code reads the sender of an event. */
  readonly senders?: SenderSource | undefined;
  /**
   * Returns events of one type, simplest first.
   * They may use values from the context. `to` is the receiving child machine, if any.
   */
  events(type: string, world: SubjectState, limit: number, to?: ActorView): readonly EventObject[];
  /** Returns candidate outputs, errors, sent events or yielded values for an actor, depending on `kind`. */
  values(
    kind: 'done' | 'fail' | 'relay' | 'next',
    actor: ActorView,
    world: SubjectState,
    limit: number,
  ): readonly unknown[];
  /** Returns states to try for a reducer (`fromTransition`) whose snapshot the machine reads. */
  states?(actor: ActorView, world: SubjectState, limit: number): readonly unknown[];
  /** Returns variant generators for a run, given its calls of stub functions and the strings that it used. */
  variants?(calls: StubCalls, texts?: readonly string[]): PayloadVariants;
}

/** Generates values that differ from a given one in one place. Explicit cases are never varied. */
export interface PayloadVariants {
  ofInput(input: unknown): readonly unknown[];
  ofStimulus(stimulus: Stimulus): readonly Stimulus[];
}
