import type { AnyStateMachine, Snapshot } from 'xstate';
import { describeError, SynodError, unlessThrown } from '../base/errors.ts';
import { millisecondsOf, type PointInTime } from '../base/temporal.ts';
import { fittingTraits } from '../values/json-traits.ts';
import { checkLoaded, reviveTypes, type TypedPlace, toJsonPart, toJsonValue } from '../values/json-values.ts';
import { type ActorRecord, type DroppedFields, RECORD_VERSION, type SnapshotRecord } from '../values/record.ts';
import type { Fields } from '../values/storable.ts';
import { hasEntries, isRemoved, type Migration, type Versions } from './migration.ts';

// A record in the form of XState's persisted snapshot. The text field `synod` has all that XState does not store.
// It is text because some document stores refuse arrays within arrays.

/**
 * The format of the field `synod`. It may gain optional fields.
 * Format 1 needs no conversion: its errors are whole in the snapshot, as the decoder takes them.
 * Format 3 has hashes in place of a row's keys, which an earlier release would drop. A snapshot without keys has
 * format 2, so that the processes of 0.9.0 can still share its row.
 */
const FORMAT = 3;
const FORMAT_WITHOUT_KEYS = 2;

/** XState's persisted snapshot, with its timers and its version in the field `synod`. */
export type PersistedSnapshot = Snapshot<unknown> & {
  readonly value: SnapshotRecord['value'];
  readonly context: Readonly<Record<string, unknown>>;
  readonly synod: string;
};

/** The content of a persisted snapshot. `work` belongs to `synod/stored`, and its values must be encoded. */
export interface SnapshotContent<Work = unknown> {
  readonly record: ActorRecord;
  readonly dropped?: readonly DroppedFields[] | undefined;
  readonly work?: Work | undefined;
}

/** The parts of the field `synod` that can hold more than JSON has, such as a `Date` or `Infinity`. */
const FIELDS_WITH_VALUES = ['timers', 'fired', 'schedules', 'dropped', 'work'];

/** A shared object is stored whole in each of its places. @throws SynodError `NOT_SERIALISABLE`. */
export function toPersistedSnapshot(name: string, { record, dropped, work }: SnapshotContent): PersistedSnapshot {
  const { snapshot: own, machineVersion = 1, timers, fired, schedules, unnamed } = record;
  const content: Fields = {
    format: Object(work).keyHashes ? FORMAT : FORMAT_WITHOUT_KEYS,
    version: machineVersion,
    timers: timers.length > 0 ? timers : undefined,
    fired,
    schedules,
    shape: record.shape,
    outlines: record.outlines,
    initialFields: record.initialFields,
    traits: record.traits,
    unnamed: unnamed || undefined,
    dropped: dropped?.length ? dropped : undefined,
    work,
    types: undefined,
  };
  const types: TypedPlace[] = [];
  try {
    const snapshot = toJsonValue(own, types, ['snapshot']) as Fields;
    for (const key of FIELDS_WITH_VALUES) content[key] &&= toJsonPart(content[key], key, types, []);
    if (types.length > 0) content.types = types;
    snapshot.synod = JSON.stringify(content);
    return snapshot as PersistedSnapshot;
  } catch (cause) {
    throw new SynodError('NOT_SERIALISABLE', `Cannot store the actor "${name}": ${describeError(cause)}.`, { cause });
  }
}

/** The facts that a snapshot of plain XState lacks. They are ignored for one with the field `synod`. */
export interface PlainOrigin {
  /** The version of the machine that has written it. */
  readonly plainVersion?: number | undefined;
  /** When it entered its states. Its timers count from then. */
  readonly enteredAt?: PointInTime | null | undefined;
}

type ReadOptions = { readonly machine: AnyStateMachine } & Versions & PlainOrigin;

type Field = Partial<Omit<ActorRecord, 'snapshot'>> & {
  readonly format?: number;
  readonly dropped?: readonly DroppedFields[];
  readonly work?: unknown;
  readonly types?: readonly TypedPlace[];
};

/**
 * Reads a persisted snapshot of plain XState or of Synod. It does not change `given`, but the record shares its parts.
 * @throws SynodError `SNAPSHOT_INVALID`, `SNAPSHOT_VERSION_UNKNOWN`.
 */
export function fromPersistedSnapshot<Work>(name: string, given: unknown, options: ReadOptions): SnapshotContent<Work> {
  try {
    if (typeof given === 'string') throw new Error('it is text; pass the result of JSON.parse');
    checkLoaded(given, ['snapshot']);
    const stored = Object(given);
    const { synod } = stored;
    if (typeof stored.value !== 'string' && (typeof stored.value !== 'object' || !stored.value))
      throw new Error('it has no field "value"; pass what getPersistedSnapshot() has returned');
    const snapshot = completed(stored, options.machine);
    return synod === undefined || synod === null
      ? { record: plainRecord(name, snapshot, options) }
      : read(snapshot, synod);
  } catch (cause) {
    if (cause instanceof SynodError) throw cause;
    const text = `The snapshot of "${name}" cannot be read: ${describeError(cause)}.`;
    throw new SynodError('SNAPSHOT_INVALID', text, { cause });
  }
}

/**
 * Reads the snapshot of an app's row. Some apps stop their actor before they store it, and XState goes on from there.
 * @throws SynodError `SNAPSHOT_INVALID`, `SNAPSHOT_VERSION_UNKNOWN`.
 */
export function fromRow<Work>(name: string, given: unknown, options: ReadOptions): SnapshotContent<Work> {
  const content = fromPersistedSnapshot<Work>(name, given, options);
  const { record } = content;
  checkMigratesOnce(name, given, record, options);
  if (record.snapshot.status === 'stopped') record.snapshot.status = 'active';
  return content;
}

/**
 * Refuses to migrate a row's snapshot that XState has not written. The app may build it from columns at each load, and
 * never store its version.
 */
function checkMigratesOnce(name: string, given: unknown, record: ActorRecord, versions: Versions): void {
  const { version = 1, migrate = {} } = versions;
  if (!convertsAny(migrate) || !record.plain || record.machineVersion === version || 'status' in Object(given)) return;
  throw new SynodError(
    'SNAPSHOT_VERSION_UNKNOWN',
    `The snapshot of "${name}" has no "status", so load may have built it from columns, and would have it migrated on each call. Store all of the snapshot, and wake such rows before you add a migration.`,
  );
}

const convertsAny = (migrate: Readonly<Record<number, Migration>>): boolean =>
  hasEntries(Object.values(migrate).filter((each) => !isRemoved(each)));

/** Some libraries leave out empty objects, and some apps store only `value` and `context`. */
function completed(stored: SnapshotRecord, machine?: AnyStateMachine): SnapshotRecord {
  if (stored.value === undefined) return stored;
  const { value, context, children, historyValue, output, error, ended } = stored;
  const status = stored.status ?? unlessThrown(() => machine?.resolveState({ value, context }).status) ?? 'active';
  const snapshot: SnapshotRecord = {
    status,
    value,
    output,
    error,
    context: context ?? {},
    children: {},
    historyValue: historyValue ?? {},
  };
  // The JSON of `getSnapshot()` has only the id of a child. XState goes on without such a child.
  for (const [id, child] of Object.entries(children ?? {}))
    if (child?.src !== undefined) snapshot.children[id] = { ...child, snapshot: completed(child.snapshot) };
  if (ended) snapshot.ended = ended;
  return snapshot;
}

function read<Work>(stored: SnapshotRecord, synod: unknown): SnapshotContent<Work> {
  const field: Field | undefined = typeof synod === 'string' ? unlessThrown(() => JSON.parse(synod)) : undefined;
  if (!field?.format || !Number.isSafeInteger(field.version))
    throw new Error('its field "synod" is damaged; store that text as it is');
  if (field.format > FORMAT) throw new Error('a later release of Synod has written it; upgrade Synod');
  const revived = field.types && reviveTypes({ ...field, snapshot: stored }, field.types);
  const content = revived ?? field;
  const snapshot = revived?.snapshot ?? stored;
  const { version, timers = [], unnamed = 0, fired, schedules, dropped, work } = content;
  const record = {
    version: RECORD_VERSION,
    machineVersion: version,
    snapshot,
    timers,
    unnamed,
    fired,
    schedules,
    shape: content.shape,
    outlines: content.outlines,
    initialFields: content.initialFields,
    traits: content.traits && fittingTraits({ snapshot, timers }, content.traits),
  };
  return { record: record as ActorRecord, dropped, work: work as Work };
}

function plainRecord(name: string, snapshot: SnapshotRecord, options: Versions & PlainOrigin): ActorRecord {
  const { version = 1, migrate = {}, plainVersion } = options;
  // Code that does not use Synod drops the field. Without the app's word, a migrated row could be migrated again.
  if (plainVersion === undefined && convertsAny(migrate))
    throw new SynodError(
      'SNAPSHOT_VERSION_UNKNOWN',
      `The snapshot of "${name}" has no field "synod", so it is unknown which migrations it needs. If all such snapshots are from version 1, and no code writes them any more, pass plainVersion: 1.`,
    );
  const enteredAt = millisecondsOf(options.enteredAt ?? undefined) as number | undefined;
  if (enteredAt !== undefined && !Number.isFinite(enteredAt))
    throw new Error('its enteredAt is no time; pass a Date, or milliseconds since 1970');
  const machineVersion = plainVersion ?? version;
  const unnamed = lastUnnamedIn(snapshot);
  return { version: RECORD_VERSION, machineVersion, snapshot, timers: [], unnamed, plain: { enteredAt } };
}

/** Plain XState may have stored children that Synod has numbered before. A new child must not get one of their ids. */
function lastUnnamedIn({ children = {} }: SnapshotRecord): number {
  let last = 0;
  for (const [id, { snapshot }] of Object.entries(children))
    last = Math.max(last, Number(/#(\d+)$/.exec(id)?.[1] ?? 0), lastUnnamedIn(snapshot));
  return last;
}
