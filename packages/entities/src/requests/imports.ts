import { SynodError } from '@synod/protocol';
import { millisecondsOf } from '@synod/statechart/internal';
import {
  type ActorRecord,
  type DroppedFields,
  fromPersistedSnapshot,
  type KeysRecord,
  type SnapshotContent,
  toPersistedSnapshot,
} from '@synod/statechart/internal/host';
import type { CreateFromOptions } from '../api/types.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityInvalidError, entityTooLargeError } from '../shared/errors.ts';
import { MAX_VALUE_BYTES } from '../values/values.ts';

// The snapshot of a `createFrom` on its way to the owner. It travels as JSON, which keeps all text as it is.

/** The snapshot from which an owner creates an entity. */
export interface ImportedSnapshot {
  readonly record: ActorRecord;
  readonly dropped: readonly DroppedFields[] | undefined;
  readonly enteredAt: number | undefined;
  /** The keys that a stored machine remembers. */
  readonly keys: KeysRecord;
}

interface PackedImport {
  readonly snapshot: unknown;
  readonly isPlain: boolean;
  /** Set if the caller has taken a snapshot of plain XState for one of its own version. */
  readonly isVersionAssumed: boolean;
  readonly enteredAt: number | undefined;
}

/** The parts of the work of `synod/stored` that concern an import. */
interface StoredWork extends KeysRecord {
  readonly runs?: readonly { readonly error?: string; readonly result?: unknown }[];
  readonly failedTimers?: readonly unknown[];
}

function timeOf(enteredAt: CreateFromOptions['enteredAt']): number | undefined {
  const time = millisecondsOf(enteredAt ?? undefined) as number | undefined;
  if (time === undefined || (Number.isFinite(time) && time >= 0)) return time;
  throw entityInvalidError('option enteredAt', 'pass a Date, or milliseconds since 1970');
}

function checkImportable(label: string, { record, work = {} }: SnapshotContent<StoredWork>): void {
  const { status } = record.snapshot;
  if (status !== 'active' && status !== 'done')
    throw new SynodError(
      'SNAPSHOT_INVALID',
      `The snapshot of ${label} has the status "${status}", from which no machine continues; pass one that is active or done.`,
    );
  // An entity would repeat the failed work unasked, and call a promise again whose result is kept.
  if (work.failedTimers?.length || work.runs?.some(({ error, result }) => error !== undefined || result))
    throw new SynodError(
      'STORED_WORK_FAILED',
      `The entity ${label} was not created, because its snapshot has a failed timer or promise, or a result that its machine has not taken; call retry of the stored machine first.`,
    );
}

/** @throws SynodError `SNAPSHOT_INVALID`, `SNAPSHOT_VERSION_UNKNOWN`, `STORED_WORK_FAILED`, `ENTITY_TOO_LARGE`. */
export function packImport(
  { name, machine, version, migrate }: EntitySettings,
  label: string,
  given: unknown,
  options: CreateFromOptions | undefined,
): Uint8Array {
  const plainVersion = options?.plainVersion;
  if (plainVersion !== undefined && !(Number.isSafeInteger(plainVersion) && plainVersion >= 1))
    throw entityInvalidError('option plainVersion', 'pass a whole number of at least 1');
  const enteredAt = timeOf(options?.enteredAt);
  const content = fromPersistedSnapshot<StoredWork>(name, given, { machine, version, migrate, plainVersion });
  checkImportable(label, content);
  const isPlain = content.record.plain !== undefined;
  const isVersionAssumed = isPlain && plainVersion === undefined;
  const packed: PackedImport = { snapshot: toPersistedSnapshot(name, content), isPlain, isVersionAssumed, enteredAt };
  const refuseCode = (key: string, value: unknown) => {
    if (typeof value !== 'function' && typeof value !== 'symbol') return value;
    throw new SynodError(
      'NOT_SERIALISABLE',
      `The snapshot of ${label} holds a ${typeof value} in "${key}"; remove it.`,
    );
  };
  const bytes = new TextEncoder().encode(JSON.stringify(packed, refuseCode));
  if (bytes.length > MAX_VALUE_BYTES) throw entityTooLargeError('The snapshot', bytes.length, MAX_VALUE_BYTES);
  return bytes;
}

/** @throws SynodError `SNAPSHOT_VERSION_UNKNOWN`. */
export function unpackImport({ name, machine, version }: EntitySettings, label: string, bytes: Uint8Array) {
  const { snapshot, isPlain, isVersionAssumed, enteredAt }: PackedImport = JSON.parse(new TextDecoder().decode(bytes));
  const { record, dropped, work } = fromPersistedSnapshot<StoredWork>(name, snapshot, { machine });
  // A script may lack the options `version` and `migrate`, and its snapshot would then be migrated on a guess.
  if (isVersionAssumed && record.machineVersion !== version)
    throw new SynodError(
      'SNAPSHOT_VERSION_UNKNOWN',
      `The snapshot of ${label} has no field "synod", and its host has version ${version} of the machine; pass the version that has written it as plainVersion.`,
    );
  const restorable = isPlain ? { ...record, plain: { enteredAt } } : record;
  return { record: restorable, dropped, enteredAt, keys: work ?? {} } satisfies ImportedSnapshot;
}
