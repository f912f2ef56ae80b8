import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { TreeActor as InternalActor } from '../tree/actor.ts';

export type { InternalActor };

export const isMachineSnapshot = (snapshot: object): snapshot is AnyMachineSnapshot => '_nodes' in snapshot;

/**
 * Whether an actor's logic can have side effects: a promise, a callback, an observable, or custom logic with `start`.
 */
export const hasEffects = (actor: InternalActor): boolean => !!actor.logic.start && !isMachineSnapshot(actor._snapshot);

/** The method by which XState's `sendTo` delivers an event to an actor. */
export const DELIVER = '_send';

/** The ids from the root actor to `actor`. */
export const idPathOf = ({ _parent, id }: InternalActor): readonly string[] =>
  _parent ? [...idPathOf(_parent), id] : [];

/** Gives a child the result that an event reports, without running it. */
export function settleChild(child: InternalActor, status: string, { output, error }: Record<string, unknown>): void {
  child._snapshot = { ...child._snapshot, status, output, error } as never;
}

/** Gives a promise its output, as its logic does. */
export const resolvePromise = (actor: InternalActor, data: unknown): void =>
  actor.system._relay(actor, actor, { type: 'xstate.promise.resolve', data } as EventObject);

export const rejectPromise = (actor: InternalActor, data: unknown): void =>
  actor.system._relay(actor, actor, { type: 'xstate.promise.reject', data } as EventObject);
