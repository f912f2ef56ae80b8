import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { TreeActor } from '../tree/actor.ts';
import { isMachineSnapshot } from '../tree/actors.ts';
import { AFTER_TIMER_PREFIX } from '../tree/delays.ts';
import { EarlierCopies } from '../values/earlier-copies.ts';
import { type EncoderOptions, StorageEncoder } from '../values/encoder.ts';
import {
  type ActorIdPath,
  type ActorRecord,
  type ChildRecord,
  type FiredTimes,
  RECORD_VERSION,
  type ScheduleRecord,
  type SnapshotRecord,
  type TimerRecord,
} from '../values/record.ts';
import { ActorLink, escapeId, escapeText } from '../values/storable.ts';
import { isObject, isSameList, shallowCopyOf } from '../values/watched-object.ts';
import { handlesEvent } from '../versions/fit-names.ts';
import { checkActiveStates } from '../versions/irregular-states.ts';
import { currentShapeOf, type Versions } from '../versions/migration.ts';
import { type LivingActors, type RecordPlace, RecordPlaces, ROOT_PATH } from './record-places.ts';
import type { SchedulePositions } from './schedule-positions.ts';
import type { HostedTimer } from './scheduler.ts';

/** A machine with its children and timers at one moment. */
export interface ActorTree extends LivingActors {
  readonly timers: readonly HostedTimer[];
  readonly keeper?: { has(object: object): boolean } | undefined;
  readonly unnamed: number;
  readonly fired?: FiredTimes | undefined;
  readonly positions?: SchedulePositions | undefined;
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
  stopping: readonly TreeActor[] = [],
  options?: EncoderOptions,
  memory?: SaveMemory,
): ActorRecord => new Saving(name, tree, stopping, options, options?.omitsTraits ? undefined : memory).record(versions);

/** As `saveActor`, and also returns the path that each actor has in the record. */
export function saveActorWithPaths(name: string, tree: ActorTree, versions: Versions) {
  const saving = new Saving(name, tree, []);
  return { record: saving.record(versions), pathOf: (actor: TreeActor) => saving.pathOf(actor) };
}

/** The actors to which stored values refer, with their ancestors. @throws SynodError `NOT_SERIALISABLE`. */
export function referencedActorsOf(tree: ActorTree, stopping: readonly TreeActor[]): ReadonlySet<TreeActor> {
  const saving = new Saving(tree.root.id, tree, stopping);
  saving.referenced = new Set();
  saving.record({});
  for (const { _parent } of saving.referenced) if (_parent) saving.referenced.add(_parent);
  return saving.referenced;
}

/** For a record with fewer values, remembering the copies costs more than it saves. */
const MANY_VALUES = 128;

/**
 * What the saves of one tree remember, so that each record shares its unchanged parts with the last one.
 *
 * After an event to one of 400 children, the record has a new record of that child, and new objects on the way to it.
 * The other 399, the list of timers and the root's context are those of the last record. Nothing may change a record.
 */
export class SaveMemory {
  /** Set once a record has had many values. */
  copies: EarlierCopies | undefined;
  places: RecordPlaces | undefined;
  timers: readonly TimerRecord[] = [];
}

/** V8 clones an object of up to this many keys as one block. A wider one is built faster than it is cloned. */
const MAX_CLONED_KEYS = 1_000;

const NO_FIELDS = Object.freeze({});

const isSimple = (value: unknown): boolean => !isObject(value) && !Number.isNaN(value) && !Object.is(value, -0);

class Saving {
  referenced: Set<TreeActor> | undefined;
  readonly #name: string;
  readonly #options: EncoderOptions | undefined;
  readonly #tree: ActorTree;
  readonly #memory: SaveMemory | undefined;
  readonly #places: RecordPlaces;
  readonly #hasSamePlaces: boolean;
  readonly #encoder: StorageEncoder;

  constructor(
    name: string,
    tree: ActorTree,
    stopping: readonly TreeActor[],
    options?: EncoderOptions,
    memory?: SaveMemory,
  ) {
    this.#name = name;
    this.#options = options;
    this.#tree = tree;
    this.#memory = memory;
    const earlier = memory?.places;
    // A save that throws leaves its places half filled, so the memory gets them back only at the end.
    if (memory) memory.places = undefined;
    this.#places = earlier?.isCurrent(stopping) ? earlier : new RecordPlaces(tree, stopping, earlier);
    this.#hasSamePlaces = this.#places === earlier;
    if (!this.#hasSamePlaces) memory?.copies?.outdatePaths();
    this.#encoder = new StorageEncoder(name, (actor) => this.#linkTo(actor), options, memory?.copies);
  }

  record(versions: Versions): ActorRecord {
    const { version: machineVersion = 1 } = versions;
    const { unnamed, fired, positions } = this.#tree;
    const { root, outlines } = this.#places;
    const timers = this.#timers();
    const record = { version: RECORD_VERSION, machineVersion, unnamed, snapshot: this.#snapshot(root), timers };
    const shape = currentShapeOf(versions);
    if (shape) Object.assign(record, { shape: shape.id });
    else if (outlines) Object.assign(record, { outlines });
    if (fired) Object.assign(record, { fired });
    if (positions) Object.assign(record, { schedules: this.#schedules(positions) });
    const memory = this.#memory;
    const traits = this.#encoder.traitsOf(record);
    if (memory?.copies) {
      memory.copies.endSave();
      memory.places = this.#places;
      memory.timers = timers;
    } else if (memory && this.#encoder.count + 4 * timers.length >= MANY_VALUES) memory.copies = new EarlierCopies();
    return traits ? Object.assign(record, { traits }) : record;
  }

  pathOf(actor: TreeActor): ActorIdPath | undefined {
    return this.#places.get(actor)?.path;
  }

  #schedules(positions: SchedulePositions): ScheduleRecord[] {
    return [...this.#places.all].flatMap(([actor, { path }]) =>
      [...(positions.of(actor) ?? [])].map(([name, position]) => ({ source: path, name: escapeText(name), position })),
    );
  }

  #timers(): readonly TimerRecord[] {
    const records: TimerRecord[] = [];
    const memory = this.#memory;
    for (const timer of this.#tree.timers) {
      const isSame = timer.recordedIn === this.#places && timer.recordedEvent === timer.event && !timer.isReplaced;
      const record =
        isSame && timer.record && !timer.record.replaced ? timer.record : this.#timer(timer, records.length);
      if (record) records.push(record);
    }
    return memory && isSameList(records, memory.timers) ? memory.timers : records;
  }

  #timer(timer: HostedTimer, at: number): TimerRecord | undefined {
    const { id, isReplaced, record: last } = timer;
    const from = this.#places.get(timer.source);
    const to = this.#places.get(timer.target);
    if (!to) return undefined;
    const isAfter = !!id?.startsWith(AFTER_TIMER_PREFIX);
    if (from && isAfter) from.timerIds = [...(from.timerIds ?? []), id as string];
    const event = this.#eventOf(timer, isAfter, at);
    if (this.#memory?.copies) timer.recordedIn = this.#places;
    const isInPlace = last?.source === (from?.path ?? ROOT_PATH) && last.target === to.path;
    if (isInPlace && last.event === event && !last.replaced && !isReplaced) return last;
    const record = this.#newTimer(timer, from, to, event as EventObject, isAfter);
    if (isAfter || this.#memory?.copies) timer.record = record;
    return record;
  }

  /**
   * No step can change an event that has only simple values and is in no context, so it is encoded once. Its timer
   * fires with a copy, so it does not matter whether other timers have the same object.
   */
  #eventOf(timer: HostedTimer, isAfter: boolean, at: number): unknown {
    const { event, record } = timer;
    const encoder = this.#encoder;
    if (isAfter) return record?.event ?? encoder.value({ ...event }, `timers[${at}].event`);
    const remembers = !!this.#memory?.copies;
    if (remembers && record && timer.recordedEvent === event) return record.event;
    if (!remembers || !Object.values(event).every(isSimple) || this.#tree.keeper?.has(event) !== false)
      return encoder.reused(event) ?? encoder.value(event, `timers[${at}].event`);
    const copy = encoder.value(shallowCopyOf(event), `timers[${at}].event`);
    timer.recordedEvent = event;
    return copy;
  }

  #newTimer(timer: HostedTimer, from: RecordPlace | undefined, to: RecordPlace, event: EventObject, isAfter: boolean) {
    const { id, delayMs, dueAt, time, schedule, deadline, startedAt } = timer;
    // A replaced timer cannot be cancelled, so the actor that set it may have ended.
    const source = from?.path ?? ROOT_PATH;
    const record: TimerRecord = { source, target: to.path, id: from && escapeId(id), event, delayMs, dueAt };
    if (timer.isDeadline) Object.assign(record, { isDeadline: true }, time !== undefined && { time });
    if (schedule !== undefined) Object.assign(record, { schedule: escapeText(schedule) });
    if (startedAt !== undefined) Object.assign(record, { startedAt });
    if (typeof deadline === 'string' && !isAfter) Object.assign(record, { deadline: escapeText(deadline) });
    const receiver = isAfter ? undefined : this.#tree.snapshotOf(to.actor);
    if (receiver && isMachineSnapshot(receiver) && handlesEvent(receiver.machine, timer.event.type))
      Object.assign(record, { isHandled: true });
    return timer.isReplaced ? Object.assign(record, { replaced: true as const }) : record;
  }

  #linkTo(actor: TreeActor): ActorLink | undefined {
    this.referenced?.add(actor);
    const place = this.#places.get(actor);
    if (place) return new ActorLink(place.path);
    const parent = actor._parent && this.#linkTo(actor._parent);
    if (!parent) return undefined;
    const status = this.#tree.snapshotOf(actor)?.status ?? 'active';
    return new ActorLink([...parent.path, escapeId(actor.id)], status === 'active' ? 'stopped' : status);
  }

  #snapshot(place: RecordPlace): SnapshotRecord {
    const snapshot = this.#tree.snapshotOf(place.actor);
    if (place.listed) return this.#machine(snapshot as AnyMachineSnapshot, place);
    const persisted = place.actor.logic.getPersistedSnapshot(snapshot);
    const reused = this.#encoder.reused(persisted);
    if (reused) return reused as SnapshotRecord;
    const name = place.prefix.slice(0, -1);
    if (snapshot.status === 'active') return this.#encoder.value(persisted, name) as SnapshotRecord;
    // The parent has already consumed the result, so drop it if it cannot be stored (an SDK's object, for example).
    return (this.#encoder.ifStorable(persisted, 0, name) ?? { status: snapshot.status }) as SnapshotRecord;
  }

  #field(value: unknown, { prefix }: RecordPlace, name: string): unknown {
    return value === undefined ? value : (this.#encoder.reused(value) ?? this.#encoder.value(value, prefix + name));
  }

  #machine(snapshot: AnyMachineSnapshot, place: RecordPlace): SnapshotRecord {
    const last = place.snapshot === snapshot ? place.record : undefined;
    if (!last) checkActiveStates(this.#name, snapshot, `${place.prefix}value`, this.#options);
    const { timerIds } = place;
    place.timerIds = undefined;
    const output = this.#field(snapshot.output, place, 'output');
    const error = this.#field(snapshot.error, place, 'error');
    const context = this.#field(snapshot.context, place, 'context');
    const children = place.children ? this.#children(snapshot, place, place.children) : NO_FIELDS;
    const hasSameValues = last && last.context === context && last.output === output && last.error === error;
    if (hasSameValues && last.children === children && hasSameTimers(place.afterIds, last, timerIds)) return last;
    const ended: string[] = [];
    place.afterIds = undefined;
    for (const { invoke, after } of snapshot._nodes) {
      for (const { id } of invoke) if (!snapshot.children[id]) ended.push(id);
      for (const { eventType } of after) {
        place.afterIds = [...(place.afterIds ?? []), eventType];
        if (!timerIds?.includes(eventType)) ended.push(eventType);
      }
    }
    let historyValue: SnapshotRecord['historyValue'] = NO_FIELDS;
    for (const key of Object.keys(snapshot.historyValue)) {
      if (historyValue === NO_FIELDS) historyValue = {};
      historyValue[key] = snapshot.historyValue[key]?.map(({ id }) => ({ id })) ?? [];
    }
    const { status, value } = snapshot;
    const record = { status, output, error, value, historyValue, context, children } as SnapshotRecord;
    if (ended.length > 0) record.ended = ended;
    place.snapshot = snapshot;
    place.record = record;
    return record;
  }

  #children(snapshot: AnyMachineSnapshot, parent: RecordPlace, places: RecordPlace[]) {
    const invoked = snapshot._nodes.flatMap(({ invoke }) => invoke.map(({ id }) => id));
    let changed = this.#hasSamePlaces ? [] : places;
    for (const place of places) {
      const { childRecord } = place;
      place.childRecord = this.#child(place, invoked.includes(place.key));
      if (changed !== places && place.childRecord !== childRecord) changed.push(place);
    }
    if (changed.length === 0) return (parent.record as SnapshotRecord).children;
    if (places.length > MAX_CLONED_KEYS) changed = places;
    const children: SnapshotRecord['children'] = changed === places ? {} : { ...parent.record?.children };
    for (const { path, childRecord } of changed) children[path.at(-1) as string] = childRecord as ChildRecord;
    return children;
  }

  #child(place: RecordPlace, isInvoked: boolean): ChildRecord {
    const { actor, childRecord: last, isUnlisted } = place;
    const snapshot = this.#snapshot(place);
    if (last?.snapshot === snapshot && !!last.invoked === isInvoked && !!last.unlisted === isUnlisted) return last;
    const { systemId, syncSnapshot, owner } = actor.options;
    const record: ChildRecord = { src: actor.src as string, systemId: escapeId(systemId), syncSnapshot, snapshot };
    if (isInvoked) record.invoked = true;
    if (owner) record.owner = escapeId(owner);
    if (actor.id !== place.key) record.id = escapeId(actor.id);
    if (isUnlisted) record.unlisted = true;
    return record;
  }
}

/** Whether the `after` timers that wait are those that a record does not list as ended. */
const hasSameTimers = (all: readonly string[] | undefined, { ended }: SnapshotRecord, waiting?: readonly string[]) =>
  !all || all.every((id) => !waiting?.includes(id) === !!ended?.includes(id));
