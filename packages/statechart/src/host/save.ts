import type { AnyMachineSnapshot, EventObject, Snapshot } from 'xstate';
import { SynodError } from '../errors.ts';
import { type EncoderOptions, StorageEncoder } from './encoder.ts';
import { handlesEvent } from './fit-names.ts';
import { type InternalActor, isMachineSnapshot } from './internals.ts';
import { checkActiveStates } from './irregular-states.ts';
import { currentShapeOf, type Versions } from './migration.ts';
import { declarationOf, logicKeyOf } from './outline.ts';
import {
  type ActorIdPath,
  type ActorRecord,
  AFTER_TIMER_PREFIX,
  type ChildRecord,
  type FiredTimes,
  RECORD_VERSION,
  type ScheduleRecord,
  type SnapshotRecord,
  type TimerRecord,
} from './record.ts';
import type { SchedulePositions } from './schedule-positions.ts';
import type { HostedTimer } from './scheduler.ts';
import { ActorLink, escapeId, escapeText } from './storable.ts';

/** A machine with its children and timers at one moment. */
export interface ActorTree {
  readonly root: InternalActor;
  readonly living: Iterable<InternalActor>;
  readonly timers: readonly HostedTimer[];
  readonly unnamed: number;
  readonly fired?: FiredTimes | undefined;
  readonly positions?: SchedulePositions | undefined;
  snapshotOf(actor: InternalActor): Snapshot<unknown>;
}

/**
 * Copies a machine with its children and timers for storage.
 * `stopping` lists running actors that are about to be stopped.
 * @throws SynodError `NOT_SERIALISABLE`.
 */
export const saveActor = (
  name: string,
  tree: ActorTree,
  versions: Versions = {},
  stopping: readonly InternalActor[] = [],
  options?: EncoderOptions,
): ActorRecord => new Saving(name, tree, stopping, options).record(versions);

/** As `saveActor`, and also returns the path that each actor has in the record. */
export function saveActorWithPaths(name: string, tree: ActorTree, versions: Versions) {
  const saving = new Saving(name, tree, []);
  return { record: saving.record(versions), pathOf: (actor: InternalActor) => saving.pathOf(actor) };
}

/** The actors to which stored values refer, with their ancestors. @throws SynodError `NOT_SERIALISABLE`. */
export function referencedActorsOf(tree: ActorTree, stopping: readonly InternalActor[]): ReadonlySet<InternalActor> {
  const saving = new Saving(tree.root.id, tree, stopping);
  saving.referenced = new Set();
  saving.record({});
  for (const { _parent } of saving.referenced) if (_parent) saving.referenced.add(_parent);
  return saving.referenced;
}

// A record stays in memory until the actor's next step.
// Records share their empty parts, to spare the garbage collector.
const ROOT_PATH: ActorIdPath = [];
const NO_FIELDS = Object.freeze({});

interface SaveLocation {
  readonly path: ActorIdPath;
  readonly logicKey: string;
  children: Map<string, InternalActor> | undefined;
  readonly timerIds: (string | undefined)[];
}

class Saving {
  referenced: Set<InternalActor> | undefined;
  readonly #name: string;
  readonly #options: EncoderOptions | undefined;
  readonly #tree: ActorTree;
  readonly #places = new Map<InternalActor, SaveLocation>();
  readonly #encoder: StorageEncoder;
  #outlines: Record<string, readonly string[]> | undefined;

  constructor(name: string, tree: ActorTree, stopping: readonly InternalActor[], options?: EncoderOptions) {
    this.#name = name;
    this.#options = options;
    this.#tree = tree;
    this.#encoder = new StorageEncoder(name, (actor) => this.#linkTo(actor), options);
    this.#add(tree.root, ROOT_PATH, '');
    // Add the running children that the snapshot omits. If `spawnChild` repeats an id or gives none, XState lists
    // only the last child.
    for (const actor of tree.living) {
      const parent = actor._parent && this.#places.get(actor._parent);
      if (!parent || this.#places.has(actor) || stopping.includes(actor)) continue;
      if (tree.snapshotOf(actor).status !== 'active') continue;
      this.#addChild(parent, `${actor.id} (${parent.children?.size ?? 0})`, actor);
    }
  }

  record(versions: Versions): ActorRecord {
    const { version: machineVersion = 1 } = versions;
    const { root, unnamed, fired, positions } = this.#tree;
    const timers = this.#tree.timers
      .filter(({ target }) => this.#places.has(target))
      .map((timer, at) => this.#timer(timer, at));
    const record = { version: RECORD_VERSION, machineVersion, unnamed, snapshot: this.#snapshot(root, ''), timers };
    const shape = currentShapeOf(versions);
    if (shape) Object.assign(record, { shape: shape.id });
    else if (this.#outlines) Object.assign(record, { outlines: this.#outlines });
    if (fired) Object.assign(record, { fired });
    if (positions) Object.assign(record, { schedules: this.#schedules(positions) });
    const traits = this.#encoder.traitsOf(record);
    return traits ? Object.assign(record, { traits }) : record;
  }

  pathOf(actor: InternalActor): ActorIdPath | undefined {
    return this.#places.get(actor)?.path;
  }

  #schedules(positions: SchedulePositions): ScheduleRecord[] {
    return [...this.#places].flatMap(([actor, { path }]) =>
      [...(positions.of(actor) ?? [])].map(([name, position]) => ({ source: path, name: escapeText(name), position })),
    );
  }

  #add(actor: InternalActor, path: ActorIdPath, logicKey: string): void {
    if (path.length > 0 && typeof actor.src !== 'string') throw unnamedLogic(path.join('/'));
    const place: SaveLocation = { path, logicKey, children: undefined, timerIds: [] };
    this.#places.set(actor, place);
    const snapshot = this.#tree.snapshotOf(actor);
    if (!isMachineSnapshot(snapshot)) return;
    const listed = declarationOf(snapshot.machine)?.listed;
    if (listed?.length) this.#outlines = { ...this.#outlines, [logicKey]: listed };
    for (const key of Object.keys(snapshot.children))
      if (snapshot.children[key]) this.#addChild(place, key, snapshot.children[key]);
  }

  #addChild(parent: SaveLocation, key: string, child: InternalActor): void {
    parent.children ??= new Map();
    parent.children.set(key, child);
    this.#add(child, [...parent.path, escapeId(key)], logicKeyOf(parent.logicKey, child.src as string));
  }

  #timer(timer: HostedTimer, at: number): TimerRecord {
    const { source, target, id, isReplaced, time, schedule, deadline, startedAt } = timer;
    const from = this.#places.get(source);
    from?.timerIds.push(id);
    if (timer.record && !isReplaced) return timer.record;
    const record = {
      // A replaced timer cannot be cancelled, so the actor that set it may have ended.
      source: from?.path ?? ROOT_PATH,
      target: (this.#places.get(target) as SaveLocation).path,
      id: from && escapeId(id),
      event: this.#encoder.value(timer.event, `timers[${at}].event`) as EventObject,
      delayMs: timer.delayMs,
      dueAt: timer.dueAt,
    };
    if (timer.isDeadline) Object.assign(record, { isDeadline: true }, time !== undefined && { time });
    if (schedule !== undefined) Object.assign(record, { schedule: escapeText(schedule) });
    if (startedAt !== undefined) Object.assign(record, { startedAt });
    const isAfter = id?.startsWith(AFTER_TIMER_PREFIX);
    if (typeof deadline === 'string' && !isAfter) Object.assign(record, { deadline: escapeText(deadline) });
    const receiver = isAfter ? undefined : this.#tree.snapshotOf(target);
    if (receiver && isMachineSnapshot(receiver) && handlesEvent(receiver.machine, timer.event.type))
      Object.assign(record, { isHandled: true });
    if (isReplaced) return Object.assign(record, { replaced: true as const });
    if (source === this.#tree.root && isAfter) timer.record = record;
    return record;
  }

  #linkTo(actor: InternalActor): ActorLink | undefined {
    this.referenced?.add(actor);
    const place = this.#places.get(actor);
    if (place) return new ActorLink(place.path);
    const parent = actor._parent && this.#linkTo(actor._parent);
    if (!parent) return undefined;
    const status = this.#tree.snapshotOf(actor)?.status ?? 'active';
    return new ActorLink([...parent.path, escapeId(actor.id)], status === 'active' ? 'stopped' : status);
  }

  /** `prefix` is the snapshot's path in error messages, such as `children.pay.`. */
  #snapshot(actor: InternalActor, prefix: string): SnapshotRecord {
    const snapshot = this.#tree.snapshotOf(actor);
    if (isMachineSnapshot(snapshot)) return this.#machine(snapshot, this.#places.get(actor) as SaveLocation, prefix);
    const persisted = actor.logic.getPersistedSnapshot(snapshot);
    const place = prefix.slice(0, -1);
    if (snapshot.status === 'active') return this.#encoder.value(persisted, place) as SnapshotRecord;
    // The parent has already consumed the result, so drop it if it cannot be stored (an SDK's object, for example).
    return (this.#encoder.ifStorable(persisted, 0, place) ?? { status: snapshot.status }) as SnapshotRecord;
  }

  #machine(snapshot: AnyMachineSnapshot, place: SaveLocation, prefix: string): SnapshotRecord {
    const { status, value, _nodes: nodes } = snapshot;
    checkActiveStates(this.#name, snapshot, `${prefix}value`, this.#options);
    const output = this.#encoder.value(snapshot.output, `${prefix}output`);
    const error = this.#encoder.value(snapshot.error, `${prefix}error`);
    const context = this.#encoder.value(snapshot.context, `${prefix}context`);
    const invoked: string[] = [];
    const ended: string[] = [];
    for (const { invoke, after } of nodes) {
      for (const { id } of invoke) (place.children?.has(id) ? invoked : ended).push(id);
      for (const { eventType } of after) if (!place.timerIds.includes(eventType)) ended.push(eventType);
    }
    const children: Record<string, ChildRecord> = place.children ? {} : NO_FIELDS;
    for (const [id, child] of place.children ?? []) {
      const { systemId, syncSnapshot, owner } = child.options;
      const own = this.#snapshot(child, `${prefix}children.${id}.`);
      const record: ChildRecord = {
        src: child.src as string,
        systemId: escapeId(systemId),
        syncSnapshot,
        snapshot: own,
      };
      if (invoked.includes(id)) record.invoked = true;
      if (owner) record.owner = escapeId(owner);
      if (child.id !== id) record.id = escapeId(child.id);
      if (snapshot.children[id] !== child) record.unlisted = true;
      children[escapeId(id)] = record;
    }
    let historyValue: SnapshotRecord['historyValue'] = NO_FIELDS;
    for (const key of Object.keys(snapshot.historyValue)) {
      if (historyValue === NO_FIELDS) historyValue = {};
      historyValue[key] = snapshot.historyValue[key]?.map(({ id }) => ({ id })) ?? [];
    }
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
