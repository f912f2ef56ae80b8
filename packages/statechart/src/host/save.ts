import type { AnyMachineSnapshot, EventObject, Snapshot } from 'xstate';
import { SynodError } from '../errors.ts';
import { type EncoderOptions, StorageEncoder } from './encoder.ts';
import { type InternalActor, isMachineSnapshot } from './internals.ts';
import { type ActorIdPath, type ActorRecord, type ChildRecord, RECORD_VERSION, type SnapshotRecord } from './record.ts';
import type { HostedTimer } from './scheduler.ts';
import { ActorLink } from './storable.ts';

/** A machine with its children and timers at one moment. */
export interface ActorTree {
  readonly root: InternalActor;
  readonly living: Iterable<InternalActor>;
  readonly timers: readonly HostedTimer[];
  readonly unnamed: number;
  snapshotOf(actor: InternalActor): Snapshot<unknown>;
}

/**
 * Copies a machine with its children and timers for storage. `stopping` lists running actors that are about to be stopped.
 * @throws SynodError `NOT_SERIALISABLE`.
 */
export const saveActor = (
  name: string,
  tree: ActorTree,
  version = 1,
  stopping: readonly InternalActor[] = [],
  options?: EncoderOptions,
): ActorRecord => new Saving(name, tree, stopping, options).record(version);

interface SaveLocation {
  readonly path: ActorIdPath;
  readonly children: Map<string, InternalActor>;
  readonly timerIds: (string | undefined)[];
}

class Saving {
  readonly #tree: ActorTree;
  readonly #places = new Map<InternalActor, SaveLocation>();
  readonly #encoder: StorageEncoder;

  constructor(name: string, tree: ActorTree, stopping: readonly InternalActor[], options?: EncoderOptions) {
    this.#tree = tree;
    this.#encoder = new StorageEncoder(name, (actor) => this.#linkTo(actor), options);
    this.#add(tree.root, []);
    // Add the running children that the snapshot omits. If `spawnChild` repeats an id or gives none, XState lists
    // only the last child.
    for (const actor of tree.living) {
      const parent = actor._parent && this.#places.get(actor._parent);
      if (!parent || this.#places.has(actor) || stopping.includes(actor)) continue;
      if (tree.snapshotOf(actor).status !== 'active') continue;
      const id = `${actor.id} (${parent.children.size})`;
      parent.children.set(id, actor);
      this.#add(actor, [...parent.path, id]);
    }
  }

  record(machineVersion: number): ActorRecord {
    const { root, unnamed } = this.#tree;
    const timers = this.#tree.timers.flatMap(({ source, target, id, event, delayMs, dueAt, isReplaced }, at) => {
      const [from, to] = [this.#places.get(source), this.#places.get(target)];
      if (!to) return [];
      from?.timerIds.push(id);
      const copy = this.#encoder.value(event, `timers[${at}].event`) as EventObject;
      // A replaced timer cannot be cancelled, so the actor that set it may have ended.
      const route = from ? { source: from.path, target: to.path, id } : { source: [], target: to.path, id: undefined };
      return { ...route, event: copy, delayMs, dueAt, ...(isReplaced && { replaced: true as const }) };
    });
    const record = { version: RECORD_VERSION, machineVersion, unnamed, snapshot: this.#snapshot(root, ''), timers };
    const traits = this.#encoder.traitsOf(record);
    return traits ? { ...record, traits } : record;
  }

  #add(actor: InternalActor, path: ActorIdPath): void {
    if (path.length > 0 && typeof actor.src !== 'string') throw unnamedLogic(path.join('/'));
    const children = new Map<string, InternalActor>();
    this.#places.set(actor, { path, children, timerIds: [] });
    const snapshot = this.#tree.snapshotOf(actor);
    if (!isMachineSnapshot(snapshot)) return;
    for (const [key, child] of Object.entries<InternalActor | undefined>(snapshot.children as never)) {
      if (!child) continue;
      children.set(key, child);
      this.#add(child, [...path, key]);
    }
  }

  #linkTo(actor: InternalActor): ActorLink | undefined {
    const place = this.#places.get(actor);
    if (place) return new ActorLink(place.path);
    const parent = actor._parent && this.#linkTo(actor._parent);
    if (!parent) return undefined;
    const status = this.#tree.snapshotOf(actor)?.status ?? 'active';
    return new ActorLink([...parent.path, actor.id], status === 'active' ? 'stopped' : status);
  }

  /** `prefix` is the snapshot's path in error messages, such as `children.pay.`. */
  #snapshot(actor: InternalActor, prefix: string): SnapshotRecord {
    const snapshot = this.#tree.snapshotOf(actor);
    if (isMachineSnapshot(snapshot)) return this.#machine(snapshot, this.#places.get(actor) as SaveLocation, prefix);
    const [persisted, place] = [actor.logic.getPersistedSnapshot(snapshot), prefix.slice(0, -1)];
    if (snapshot.status === 'active') return this.#encoder.value(persisted, place) as SnapshotRecord;
    // The parent has already consumed the result, so drop it if it cannot be stored (an SDK's object, for example).
    return (this.#encoder.ifStorable(persisted, 0, place) ?? { status: snapshot.status }) as SnapshotRecord;
  }

  #machine(snapshot: AnyMachineSnapshot, place: SaveLocation, prefix: string): SnapshotRecord {
    const { status, value, _nodes: nodes } = snapshot;
    const [output, error, context] = (['output', 'error', 'context'] as const).map((field) =>
      this.#encoder.value(snapshot[field], `${prefix}${field}`),
    );
    const invoked: string[] = [];
    const ended: string[] = [];
    for (const { invoke, after } of nodes) {
      for (const { id } of invoke) (place.children.has(id) ? invoked : ended).push(id);
      for (const { eventType } of after) if (!place.timerIds.includes(eventType)) ended.push(eventType);
    }
    const children: Record<string, ChildRecord> = {};
    for (const [id, child] of place.children) {
      const { systemId, syncSnapshot } = child.options;
      const own = this.#snapshot(child, `${prefix}children.${id}.`);
      const record: ChildRecord = { src: child.src as string, systemId, syncSnapshot, snapshot: own };
      if (invoked.includes(id)) record.invoked = true;
      if (child.id !== id) record.id = child.id;
      if (snapshot.children[id] !== child) record.unlisted = true;
      children[id] = record;
    }
    const historyValue: SnapshotRecord['historyValue'] = {};
    for (const [key, states] of Object.entries(snapshot.historyValue))
      historyValue[key] = states.map(({ id }) => ({ id }));
    const record = { status, output, error, value, historyValue, context, children } as SnapshotRecord;
    if (ended.length > 0) record.ended = ended;
    return record;
  }
}

const unnamedLogic = (actor: string): SynodError =>
  new SynodError(
    'NOT_SERIALISABLE',
    `The actor "${actor}" cannot be stored, because its logic has no name; list it in setup({ actors }) and spawn it by that name.`,
    { details: { actor } },
  );
