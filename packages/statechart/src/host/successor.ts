import type { EventObject, Snapshot } from 'xstate';
import type { TreeActor } from '../tree/actor.ts';
import { idPathOf } from '../tree/actors.ts';

// The app's code may keep `self`, or a reference to a child, after the host has unloaded the machine. Such references
// go on working through the machine's successor. Only they keep the ended actors in memory.

/** Stands for a machine that lives on in its store. A path has the ids from its root to one of its actors. */
export interface Successor {
  send(path: readonly string[], event: EventObject): void;
  /** The snapshot to show for an actor, whose snapshot at the unload was `last`. Undefined shows it as stopped. */
  snapshotOf(path: readonly string[], last: Snapshot<unknown>): Snapshot<unknown> | undefined;
}

/** Passes on an event for an ended actor. */
export type Forward = (target: TreeActor, event: EventObject) => void;

/** Connects ended actors to their successor. `last` has the snapshots from before their end. */
export function connectSuccessor(last: ReadonlyMap<TreeActor, Snapshot<unknown>>, successor: Successor): Forward {
  for (const [actor, snapshot] of last) {
    actor.shownSnapshot = () => successor.snapshotOf(idPathOf(actor), snapshot);
    if (actor.options.systemId) actor.system._set(actor.options.systemId, actor);
  }
  return (target, event) => {
    if (last.has(target)) successor.send(idPathOf(target), event);
  };
}
