// A plain actor runs a custom action at its place in the step. A stored one runs it after the save, on copies.

import type { AnyStateMachine } from 'xstate';
import {
  describeReturnedAction,
  isReturnedAction,
  unusedMessageError,
  watchMessages,
} from '../authoring/returned-action.ts';
import { catchRejection } from '../authoring/returned-promise.ts';
import { isSynodError } from '../base/errors.ts';
import { isPromise } from '../base/realms.ts';
import type { TreeActor } from '../tree/actor.ts';
import type { CalledAction } from '../tree/driver.ts';
import type { ActionCopies } from './action-copies.ts';
import type { ActorHost } from './actor-host.ts';
import type { Container } from './contained-logic.ts';

export interface ActionListener extends Pick<Container, 'onStrayError' | 'onLateChange'> {
  /** `isLate` is true for an async action. */
  onActionReturned(text: string, isLate: boolean): void;
  onActionPending(action: Promise<unknown>): void;
}

/** Reports a returned action. For an async action, it returns a promise to which a rejection passes on. */
function checkResult(actor: TreeActor, type: string, result: unknown, listener: ActionListener) {
  const check = (value: unknown, isLate: boolean) => {
    if (isReturnedAction(value))
      listener.onActionReturned(describeReturnedAction(type, Object(actor.logic).id), isLate);
  };
  if (!isPromise(result)) return void check(result, false);
  // A returned `sendToEntity` rejects the promise.
  const fail = (error: unknown) => {
    if (!isSynodError(error, 'ACTION_RETURNED')) throw error;
    listener.onActionReturned(error.message, true);
  };
  return result.then((value) => check(value, true), fail);
}

/** The rejection of an async action stays unhandled, as under `createActor`. */
export function runAtOnce(
  actor: TreeActor,
  { type, exec, info, params }: CalledAction,
  listener: ActionListener,
): void {
  const result: unknown = exec?.(info, params);
  const pending = result !== undefined && checkResult(actor, type, result, listener);
  if (pending) listener.onActionPending(pending);
}

/** Copies the arguments of an action of a stored machine. Returns the function that runs it on those copies. */
export function placeAction(actor: TreeActor, action: CalledAction, copies: ActionCopies, listener: ActionListener) {
  const { type, exec, info, params } = action;
  const machine = actor.logic as AnyStateMachine;
  const placed = copies.place({ machine, type, exec, context: info.context, event: info.event, params });
  const call = () => exec?.({ ...info, context: placed.context, event: copies.begin(placed) }, placed.params as never);
  const refuse = (result: unknown) => {
    const { message } = unusedMessageError(`The action "${type}" of the machine "${machine.id}"`);
    if (!isReturnedAction(result)) listener.onActionReturned(message, false);
  };
  return (): void => {
    const checked = checkResult(actor, type, watchMessages(call, refuse), listener);
    if (!checked) return;
    const pending = copies.watch(placed, checked, (text) => listener.onLateChange(text));
    catchRejection(pending, (error) => listener.onStrayError(actor, error, false));
    listener.onActionPending(pending);
  };
}

/** Wraps a deferred action, so that `self.getSnapshot()` inside it returns the snapshot from when it was deferred. */
export function asOfNow(actor: TreeActor, action: () => void, { data }: ActionCopies): () => void {
  const seen = actor._snapshot;
  const shown = () => ({
    ...seen,
    get context() {
      return data.of(Object(seen).context);
    },
  });
  return () => {
    actor.shownSnapshot = shown;
    try {
      action();
    } finally {
      // The action may have ended the machine, which then shows its successor.
      if (actor.shownSnapshot === shown) actor.shownSnapshot = undefined;
    }
  };
}

/** An app stops an actor to free it, and goes on from its stored snapshot later. So that must not end a stored one. */
export function warnOfStop({ logic, _snapshot }: TreeActor, host: Pick<ActorHost, 'warn'>): void {
  const text = `The machine "${Object(logic).id}" is stored, so self.stop() has no effect; to end it, enter a final state.`;
  if (_snapshot.status === 'active') host.warn?.('STOP_IGNORED', text, { once: true });
}
