import type { AnyActorLogic, AnyActorRef, AnyEventObject, EventObject } from 'xstate';
import { type ActorPath, type ActorStep, eventWithCaller, stepOfEvent } from './player-steps.ts';
import { parentOf } from './stand-ins.ts';

/** Takes a step under XState. `find` returns the actor at a path, or the root without one. */
export function takeActorStep(step: ActorStep, find: (path: ActorPath | undefined) => AnyActorRef, at?: number): void {
  if ('send' in step) find(step.to).send(eventWithCaller(step, at));
  else if ('relay' in step) parentOf(find(step.relay))?.send(step.event);
  else if ('done' in step) find(step.done).send({ type: 'xstate.promise.resolve', data: step.output });
  else if ('fail' in step) find(step.fail).send({ type: 'xstate.promise.reject', data: step.error });
  else find(step.next).send({ type: 'xstate.observable.next', data: step.value });
}

/**
 * Creates logic that replaces a promise, callback, observable or other actor.
 * Steps give its results, and `told` gets all other events.
 */
export const standInLogic = (original?: AnyActorLogic, told?: (event: EventObject) => void): AnyActorLogic => ({
  getInitialSnapshot(scope, input) {
    // For XState's built-in logic, this starts nothing.
    const first = original?.getInitialSnapshot(scope, input);
    if (first?.status === 'active') return first;
    return { status: 'active', output: undefined, error: undefined, context: undefined, input };
  },
  transition(state, event: AnyEventObject) {
    if (state.status !== 'active') return state;
    if (event.type === 'xstate.stop') return { ...state, status: 'stopped' };
    const step = stepOfEvent(event, '');
    if ('done' in step) return { ...state, status: 'done', output: step.output, input: undefined };
    if ('fail' in step) return { ...state, status: 'error', error: step.error, input: undefined };
    if ('next' in step) return { ...state, context: step.value };
    told?.(event);
    return state;
  },
  getPersistedSnapshot: (state) => state,
  restoreSnapshot: (state) => state,
});
