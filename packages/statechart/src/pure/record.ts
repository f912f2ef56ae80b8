import type { AnyMachineSnapshot, AnyStateMachine, EventObject } from 'xstate';
import { pathOf } from '../actors/stand-ins.ts';
import type { SynodError } from '../base/errors.ts';
import type { ActorGuardOutcome, InternedOutcomes, InternedTransitions, TakenTransition } from '../guards/outcomes.ts';
import { MAX_MICROSTEPS } from '../step/step.ts';
import { microstepLoopError, type ThrownGuardError, toLocatedError } from './failures.ts';
import type {
  ActorTreeState,
  PureActorRef,
  PureActorState,
  PureStepResult,
  SentEvent,
  WholeAppOptions,
} from './open-world.ts';
import type { ChartLocation } from './places.ts';

const NONE: readonly never[] = [];

/** Locates an error in the current macrostep: the guard that threw, or the last part that ran. */
export interface ErrorLocation {
  guard: ThrownGuardError | undefined;
  place: ChartLocation | undefined;
}

type StepTraces = ErrorLocation & { readonly wholeApp: WholeAppOptions | undefined };

/** The snapshot after a macrostep, and its error, if any. */
export interface MacrostepAttempt {
  readonly snapshot: PureActorState['snapshot'];
  readonly failure?: SynodError;
}

/** Records the transitions, guards, actions and events of a step. */
export class PureStepRecorder {
  #transitions: TakenTransition[] | undefined;
  #guards: ActorGuardOutcome[] | undefined;
  #actions: PureStepResult['actions'][number][] | undefined;
  #emitted: PureStepResult['emitted'][number][] | undefined;
  #told: PureStepResult['told'][number][] | undefined;
  #sent: SentEvent[] | undefined;
  #born: PureActorRef[] | undefined;
  readonly #traces: StepTraces;
  /** The path of the actor whose macrostep is running. */
  #path = '';
  #microsteps = 0;

  constructor(traces: StepTraces) {
    this.#traces = traces;
  }

  /** Returns the finished step with its resulting state. */
  step(world: ActorTreeState): PureStepResult {
    return {
      world,
      transitions: this.transitions,
      guards: this.#guards ?? NONE,
      actions: this.#actions ?? NONE,
      emitted: this.#emitted ?? NONE,
      told: this.#told ?? NONE,
      sent: this.#sent ?? NONE,
      born: this.#born ?? NONE,
    };
  }

  get transitions(): readonly TakenTransition[] {
    return this.#transitions ?? NONE;
  }

  microstep(ref: PureActorRef, definitions: readonly object[], internedTransitions: InternedTransitions): void {
    if (++this.#microsteps > MAX_MICROSTEPS) throw microstepLoopError(machinePlaceOf(ref), this.transitions);
    for (const definition of definitions) {
      this.#transitions ??= [];
      this.#transitions.push(internedTransitions.of(this.#path, definition));
    }
  }

  asked(outcomes: InternedOutcomes, outcome: boolean): void {
    this.#guards ??= [];
    this.#guards.push(outcomes.of(this.#path, outcome));
  }

  action(action: PureStepResult['actions'][number]): void {
    this.#actions ??= [];
    this.#actions.push(action);
  }

  emitted(event: PureStepResult['emitted'][number]): void {
    this.#emitted ??= [];
    this.#emitted.push(event);
  }

  told(event: PureStepResult['told'][number]): void {
    this.#told ??= [];
    this.#told.push(event);
  }

  sent(event: SentEvent): void {
    this.#sent ??= [];
    this.#sent.push(event);
  }

  born(ref: PureActorRef): void {
    this.#born ??= [];
    this.#born.push(ref);
  }

  /** Runs a macrostep. If it throws, returns XState's error snapshot and a coded error that names the place. */
  attempt(
    ref: PureActorRef,
    compute: () => AnyMachineSnapshot,
    event?: EventObject,
    before?: AnyMachineSnapshot,
  ): MacrostepAttempt {
    const traces = this.#traces;
    const outer = { path: this.#path, microsteps: this.#microsteps, guard: traces.guard, place: traces.place };
    const path = pathOf(ref);
    this.#path = path;
    this.#microsteps = 0;
    traces.guard = undefined;
    traces.place = undefined;
    traces.wholeApp?.onEvent?.(ref, event ?? ({ type: 'xstate.init', input: ref.options.input } as EventObject));
    const fail = (error: unknown) => {
      if (!event || this.#microsteps > 0) traces.wholeApp?.onEvent?.(ref, undefined);
      const machine = (ref.logic as AnyStateMachine).id;
      const { guard, place } = traces;
      return toLocatedError(error, { machine, path, event, state: before?.value, guard, place });
    };
    try {
      const snapshot = compute();
      return event === undefined && snapshot.status === 'error'
        ? { snapshot, failure: fail(snapshot.error) }
        : { snapshot };
    } catch (error) {
      return {
        snapshot: { ...before, status: 'error', error } as unknown as MacrostepAttempt['snapshot'],
        failure: fail(error),
      };
    } finally {
      this.#path = outer.path;
      this.#microsteps = outer.microsteps;
      traces.guard = outer.guard;
      traces.place = outer.place;
    }
  }
}

export const machinePlaceOf = (ref: PureActorRef) => ({
  machine: (ref.logic as AnyStateMachine).id,
  path: pathOf(ref),
});
