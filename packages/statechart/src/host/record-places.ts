import type { AnyMachineSnapshot, Snapshot } from 'xstate';
import { SynodError } from '../base/errors.ts';
import type { TreeActor } from '../tree/actor.ts';
import { isMachineSnapshot } from '../tree/actors.ts';
import type { ActorIdPath, ChildRecord, SnapshotRecord } from '../values/record.ts';
import { escapeId } from '../values/storable.ts';
import { declarationOf, logicKeyOf } from '../versions/outline.ts';

export interface LivingActors {
  readonly root: TreeActor;
  readonly living: Iterable<TreeActor>;
  snapshotOf(actor: TreeActor): Snapshot<unknown>;
}

// A record stays in memory until the actor's next step.
// Records share their empty parts, to spare the garbage collector.
export const ROOT_PATH: ActorIdPath = [];

/** The place of an actor in a record, and what the last save has stored there. */
export class RecordPlace {
  readonly actor: TreeActor;
  readonly parent: RecordPlace | undefined;
  /** Its key among the children of its parent. */
  readonly key: string;
  readonly path: ActorIdPath;
  readonly logicKey: string;
  /** The snapshot's path in error messages, such as `children.pay.`. */
  readonly prefix: string;
  children: RecordPlace[] | undefined;
  /** The `children` of the machine's snapshot. Undefined for any other actor. */
  listed: object | undefined;
  /** Whether it runs, although a later child has replaced it in its parent's snapshot. */
  isUnlisted = false;
  /** The ids of its waiting `after` timers. */
  timerIds: string[] | undefined;
  /** The snapshot of which `record` was made, and the ids of the `after` timers of its active states. */
  snapshot: Snapshot<unknown> | undefined;
  afterIds: string[] | undefined;
  record: SnapshotRecord | undefined;
  childRecord: ChildRecord | undefined;

  constructor(actor: TreeActor, parent: RecordPlace | undefined, key: string) {
    this.actor = actor;
    this.parent = parent;
    this.key = key;
    this.path = parent ? [...parent.path, escapeId(key)] : ROOT_PATH;
    if (parent && typeof actor.src !== 'string') throw unnamedLogic(this.path.join('/'));
    this.logicKey = parent ? logicKeyOf(parent.logicKey, actor.src as string) : '';
    this.prefix = parent ? `${parent.prefix}children.${key}.` : '';
  }
}

/** The places of all actors that a record holds. An actor that has not moved keeps its place of `earlier`. */
export class RecordPlaces {
  readonly all = new Map<TreeActor, RecordPlace>();
  readonly root: RecordPlace;
  outlines: Record<string, readonly string[]> | undefined;
  readonly #tree: LivingActors;

  /** `stopping` lists running actors that are about to be stopped. @throws SynodError `NOT_SERIALISABLE`. */
  constructor(tree: LivingActors, stopping: readonly TreeActor[], earlier?: RecordPlaces) {
    this.#tree = tree;
    this.root = this.#add(tree.root, undefined, '', earlier);
    // Add the running children that the snapshot omits. If `spawnChild` repeats an id or gives none, XState lists
    // only the last child.
    for (const actor of tree.living) {
      const parent = this.#parentOfMissing(actor, stopping);
      if (parent) this.#add(actor, parent, `${actor.id} (${parent.children?.length ?? 0})`, earlier).isUnlisted = true;
    }
  }

  get(actor: TreeActor): RecordPlace | undefined {
    return actor === this.root.actor ? this.root : this.all.get(actor);
  }

  /** Whether a new search would find the same places. */
  isCurrent(stopping: readonly TreeActor[]): boolean {
    const tree = this.#tree;
    for (const { actor, listed, isUnlisted } of this.all.values()) {
      const snapshot = tree.snapshotOf(actor) as AnyMachineSnapshot;
      if (isUnlisted && (snapshot.status !== 'active' || stopping.includes(actor) || !actor.isOpen)) return false;
      if (listed && snapshot.children !== listed) return false;
    }
    for (const actor of tree.living) if (this.#parentOfMissing(actor, stopping)) return false;
    return true;
  }

  #parentOfMissing(actor: TreeActor, stopping: readonly TreeActor[]): RecordPlace | undefined {
    if (this.all.has(actor) || stopping.includes(actor)) return undefined;
    const parent = actor._parent && this.all.get(actor._parent);
    return parent && this.#tree.snapshotOf(actor).status === 'active' ? parent : undefined;
  }

  #add(actor: TreeActor, parent: RecordPlace | undefined, key: string, earlier?: RecordPlaces): RecordPlace {
    const known = earlier?.all.get(actor);
    const place = known && known.parent === parent && known.key === key ? known : new RecordPlace(actor, parent, key);
    place.children = place.listed = undefined;
    place.isUnlisted = false;
    this.all.set(actor, place);
    if (parent?.children) parent.children.push(place);
    else if (parent) parent.children = [place];
    const snapshot = this.#tree.snapshotOf(actor);
    if (!isMachineSnapshot(snapshot)) return place;
    const { machine, children } = snapshot;
    const outline = declarationOf(machine)?.listed;
    if (outline?.length && this.outlines?.[place.logicKey] !== outline)
      this.outlines = { ...this.outlines, [place.logicKey]: outline };
    place.listed = children;
    for (const id of Object.keys(children)) if (children[id]) this.#add(children[id], place, id, earlier);
    return place;
  }
}

const unnamedLogic = (actor: string): SynodError =>
  new SynodError(
    'NOT_SERIALISABLE',
    `The actor "${actor}" cannot be stored, because its logic has no name; list it in setup({ actors }) and spawn it by that name.`,
    { details: { actor } },
  );
