import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { TreeActor } from './actor.ts';

export const isMachineSnapshot = (snapshot: object): snapshot is AnyMachineSnapshot => '_nodes' in snapshot;

/**
 * Whether an actor's logic can have side effects: a promise, a callback, an observable, or custom logic with `start`.
 */
export const hasEffects = (actor: TreeActor): boolean => !!actor.logic.start && !isMachineSnapshot(actor._snapshot);

/** The method by which XState's `sendTo` delivers an event to an actor. */
export const DELIVER = '_send';

/** The ids from the root actor to `actor`. */
export const idPathOf = ({ _parent, id }: TreeActor): readonly string[] => (_parent ? [...idPathOf(_parent), id] : []);

/** The actor that has these ids from `root`, if the snapshots list it. */
export const descendantAt = (root: TreeActor, path: readonly string[]): TreeActor | undefined =>
  path.reduce<TreeActor | undefined>((actor, id) => Object(actor?._snapshot).children?.[id], root);

/** The actors that take events, each after its parent. */
export const startedAmong = (actors: Iterable<TreeActor>): TreeActor[] =>
  [...actors].filter(({ isOpen }) => isOpen).sort((a, b) => idPathOf(a).length - idPathOf(b).length);

/** Gives a child the result that an event reports, without running it. */
export function settleChild(child: TreeActor, status: string, { output, error }: Record<string, unknown>): void {
  child._snapshot = { ...child._snapshot, status, output, error } as never;
}

/** Gives a promise its output, as its logic does. */
export const resolvePromise = (actor: TreeActor, data: unknown): void =>
  actor.system._relay(actor, actor, { type: 'xstate.promise.resolve', data } as EventObject);

export const rejectPromise = (actor: TreeActor, data: unknown): void =>
  actor.system._relay(actor, actor, { type: 'xstate.promise.reject', data } as EventObject);
