import { assert } from '@synod/protocol';
import { supplyActors } from '@synod/protocol/internal';
import { withExecutor, withRealEnvironment } from '@synod/statechart/internal';
import type { AnyActorLogic, AnyActorScope, AnyEventObject, AnyStateMachine, EventObject, Snapshot } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';

/** Control events for stand-ins. The prefix prevents clashes with a machine's events. */
const END = 'synod.stand-in.done';
const FAIL = 'synod.stand-in.fail';
const NEXT = 'synod.stand-in.next';

export const standInDoneEvent = (output: unknown): AnyEventObject => ({ type: END, output });
export const standInFailEvent = (error: unknown): AnyEventObject => ({ type: FAIL, error });
export const standInNextEvent = (value: unknown): AnyEventObject => ({ type: NEXT, value });

/** Converts a stand-in's control event to the one that a promise or observable gets under XState. Returns other events unchanged. */
export function asXStateEvent(event: AnyEventObject): AnyEventObject {
  if (event.type === END) return { type: 'xstate.promise.resolve', data: event.output };
  if (event.type === FAIL) return { type: 'xstate.promise.reject', data: event.error };
  return event.type === NEXT ? { type: 'xstate.observable.next', data: event.value } : event;
}

type State = Snapshot<unknown> & { readonly context?: unknown; readonly input?: unknown };

/**
 * Creates logic that replaces a promise, callback, observable or other actor. The test controls its results, and it reports the events that
 * it receives.
 */
export function standInLogic(original: AnyActorLogic | undefined, told: (event: EventObject) => void): AnyActorLogic {
  return {
    config: undefined,
    getInitialSnapshot: (scope: AnyActorScope, input: unknown): State => initial(original, scope, input),
    transition: (state: State, event: AnyEventObject): State => {
      if (state.status !== 'active') return state;
      switch (event.type) {
        case END:
          return { ...state, status: 'done', output: event.output, error: undefined };
        case FAIL:
          return { ...state, status: 'error', output: undefined, error: event.error };
        case NEXT:
          return { ...state, context: event.value };
        case 'xstate.stop':
          return { ...state, status: 'stopped', output: undefined, error: undefined };
        default:
          told(event);
          return state;
      }
    },
    getPersistedSnapshot: (state: State) => state,
    restoreSnapshot: (state: unknown) => state as State,
  } as unknown as AnyActorLogic;
}

/** Returns the original logic's initial snapshot. For XState's built-in logic, this starts nothing. */
function initial(original: AnyActorLogic | undefined, scope: AnyActorScope, input: unknown): State {
  const plain: State = { status: 'active', output: undefined, error: undefined, context: undefined, input };
  if (!original) return plain;
  const first: State = original.getInitialSnapshot(scope, input);
  return first.status === 'active' ? first : plain;
}

/** Options for recording a machine's custom actions. */
export interface ActionRecorder {
  action(type: string, params: unknown): void;
  /** Whether a custom action is run as well. */
  runs(implementation: (...args: never[]) => unknown, args: readonly unknown[]): boolean;
  /** Returns an event as the machine receives it. */
  prepare(event: EventObject): EventObject;
}

/** Wraps a machine so that its custom actions are recorded. Built-in actions (timers, emits, messages, children) run normally. */
export function withRecordedActions(machine: AnyStateMachine, calls: ActionRecorder): AnyActorLogic {
  const logic = withExecutor(machine, ({ type, params, exec, info }, proceed) => {
    const own = !type.startsWith('xstate.');
    if (own) calls.action(type === '(anonymous)' ? '(inline)' : type, params);
    // XState gives an unnamed timer a random id. That must not consume the machine's seeded random numbers.
    if (!own && isDelayed(params)) withRealEnvironment(proceed);
    else if (!own || (exec && calls.runs(exec, [info, params]))) proceed();
  });
  return {
    ...logic,
    transition: (snapshot, event, scope) =>
      event.type === FAIL
        ? { ...snapshot, status: 'error', error: event.error }
        : logic.transition(snapshot, calls.prepare(event), scope),
  };
}

const isDelayed = (params: unknown): boolean =>
  typeof params === 'object' && params !== null && 'delay' in params && params.delay !== undefined;

/** Provides stand-ins for actors that the chart names but that have no implementation. */
export const withPlaceholderActors = memoizeWeak((machine: AnyStateMachine): AnyStateMachine => {
  const copy = machine.provide({});
  const placeholder = standInLogic(undefined, () => assert(false, 'a placeholder is replaced before it lives'));
  supplyActors(copy, placeholder);
  return copy;
});
