import { type ActorRecord, findKey, type HashedKeys, leafPathsOf } from '@synod/statechart/internal/host';
import type { StateValue } from 'xstate';
import type { EntityRow, EntityStatus } from '../contract/store.ts';
import type { HistoryMark } from '../history/format.ts';
import { LAST_OLD_FORMAT, upgradeRow } from '../old-data/rows.ts';
import type { RequestFingerprint } from '../requests/fingerprints.ts';
import type { ReadableRange, StoredOutcome } from '../requests/requests.ts';
import { entityUnreadableError, isMismatch } from '../shared/errors.ts';
import { unpackBytes } from '../values/values.ts';
import type { ResultFields } from './run-result.ts';
import type { ScanRecord, StrandedRecord } from './scan.ts';
import { firstTimerOf, type PromiseFailures, type RetryLoop } from './unfinished.ts';

// The content of a row, which is stored as MessagePack.

/**
 * The format of each row that is written. A release refuses a later one.
 * An owner keeps an unknown field, but does not update it. A new field that cannot bear that needs a new format.
 */
const FORMAT = 7;

/** The `wakeAt` of a kept message is this plus its time. So every store can list such rows, and none is ever due. */
export const KEPT_FROM = 2 ** 52;

/** A request that is older than this many milliseconds may be refused, because its record may be gone. */
export const MAX_REQUEST_AGE_MS = 600_000;

/** The least time for which a row without an entity is kept, in milliseconds. It outlasts late requests and writes. */
export const MIN_KEEP_MS = 2 * MAX_REQUEST_AGE_MS;

/** A message to another entity that has not been acknowledged. */
export interface OutboxMessage {
  readonly key: string;
  readonly name: string;
  readonly id: string;
  readonly event: Uint8Array;
  readonly input?: Uint8Array;
  /** The sender's revision after the step that sent it. */
  readonly revision?: number;
  /** The least version of the receiver's machine that may handle it. */
  readonly version?: number;
  /** Whether its receiver may ignore it. */
  readonly isOptional?: true;
  /** The id of its sender, if it is resent from a row of its own. */
  readonly from?: string;
  /** The options `key` and `by` of a message from the app. */
  readonly alias?: string;
  readonly by?: Uint8Array;
  /** Set if it only creates its receiver. Its event is then a label for operators. */
  readonly type?: 'create';
}

/** A rejected message whose sender has not taken the report. */
export interface KeptRecord {
  readonly from: string;
  readonly message: OutboxMessage;
  readonly code: string;
  readonly at: number;
  /** The names that its sender and its receiver hide. */
  readonly redact?: readonly string[];
}

/** An unfinished promise. Its `id` stays the same when it starts again. */
export interface RunRecord extends ResultFields {
  readonly id: string;
  readonly path: readonly string[];
  /** The number of its failed attempts, and the time of the next one. */
  readonly failures?: number;
  readonly retryAt?: number;
  /** The length of the pause that ends at `retryAt`. */
  readonly pauseMs?: number;
  /** Whether the promise's next call has not begun. */
  readonly isWaiting?: boolean;
}

export interface PageReference {
  /** The id of the page's row. */
  readonly id: string;
  /** One bit for each message of the page, which is set once the message needs no delivery. */
  readonly sent: Uint8Array;
}

/** The latest repetitions of unfinished work; see `Attempt`. */
export interface AttemptsRecord {
  /** The number of starts in a row that their process has not been seen to outlive. */
  readonly deaths: number;
  /** How many of those starts ran without another suspect. */
  readonly deathsAlone: number;
  readonly watchMs: number;
  /** The time and the instance of the last start. */
  readonly at: number;
  readonly by: string;
}

/** Records that the request or message with a key was handled. */
export interface KeyReceipt {
  readonly key: string;
  /** The name and id of an entity that may send the message again. */
  readonly sender?: readonly [string, string];
  /** The code of the error with which the message was rejected. */
  readonly code?: string;
  readonly outcome?: StoredOutcome;
  /** The request that used the key, and the revision after it. An old receipt may lack this. */
  readonly use?: readonly [purpose: string, calledAt: number, revision: number];
  /** Set only for a key of the app. Without it, any request with the key counts as a repetition. */
  readonly fingerprint?: RequestFingerprint;
}

/** The keys that an entity has taken over from a row. They are too many for a receipt each, and are only hashes. */
export interface ImportedKeys extends HashedKeys {
  /** The version of the machine that has written the row. */
  readonly version: number;
  readonly until: number;
}

/** The requests of one instance that it may still repeat. */
export interface CallerRecord {
  readonly caller: string;
  /** The caller has given up on all requests below this number. */
  readonly floor: number;
  readonly applied: readonly number[];
  /** The time of the caller's latest request, on the caller's wall clock. */
  readonly at: number;
  /** The entity's revision after the last applied request, or 0 if that was undone. */
  readonly revision: number;
  /** The outcome of that request, if it was an event. */
  readonly outcome?: StoredOutcome | undefined;
  /** The number of the caller's latest request, if its step was undone. A further try would repeat its actions. */
  readonly undone?: number | undefined;
}

/** The last request of an instance, or the message with a key, whose failure is in the history. */
export type FailedRequest = readonly [caller: string, sequence: number, at: number];

/** The fields that one migration has dropped from one context: either `fields`, or the id of a `row` with them. */
export interface DroppedRecord {
  readonly owner: string;
  readonly version: number;
  readonly until: number;
  readonly fields?: unknown;
  readonly row?: string;
}

/** The event of `synod entities resume --event`. It waits in the row of a parked entity until an owner loads that. */
export interface Correction {
  readonly event: Uint8Array;
  readonly by: Uint8Array;
  /** The version of the machine for which the event is written. */
  readonly version: number;
  /** How often an owner has begun to deliver it. */
  readonly tries: number;
}

export interface MigrationsRecord {
  /** The highest version that has run. */
  readonly version: number;
  /** The versions from which a migration has converted anything, and those from which it has converted messages. */
  readonly from: readonly number[];
  readonly ofMessages?: readonly number[];
}

export type RevisionRange = readonly [first: number, last: number];

/**
 * A row holds an entity, the remains of a deleted one, or the content of a side row. A side row never has an `actor`,
 * and has at most one of `droppedFields`, `kept`, `scan`, `stranded`, `migrations` and `page`.
 */
export interface EntityState {
  readonly format: number;
  /** Counts the steps, and never falls: an undo and a deletion raise it too. Several steps may share one write. */
  readonly revision: number;
  /** The revisions between which the entity has only refused events. They hold if they end at `revision`. */
  readonly sameRevisions?: readonly RevisionRange[] | undefined;
  /** Null: the entity does not exist, and the row only has its receipts and last messages. */
  readonly actor: ActorRecord | null;
  /** Whether the machine has a running promise, callback or observable. False without an `actor`. */
  readonly isBusy: boolean;
  /** Why the entity is parked. Null without an `actor`. */
  readonly error: string | null;
  /** The redacted causes of `error`. Set only with it. */
  readonly errorCause?: string | undefined;
  /** Why the last stored correction has not resumed the entity. Set only with `error`. */
  readonly refusedCorrection?: string | undefined;
  /** Empty in an owner's copy, whose messages are in an `Outbox`. The messages outlast a deletion. */
  readonly outbox: readonly OutboxMessage[];
  /** The latest receipts. They outlast a deletion. */
  readonly receipts: readonly KeyReceipt[];
  /** They outlast a deletion too. The first write after `until` removes them. */
  readonly importedKeys?: ImportedKeys | undefined;
  /** Whether older receipts may have rows of their own. It stays set for as long as the row exists. */
  readonly hasSpilled: boolean;
  /** One record for each instance. The caller of the latest request is last. */
  readonly callers: readonly CallerRecord[];
  /** The highest `at` among the removed caller records. Requests up to this time count as expired. */
  readonly forgottenAt: number;
  /** When a row without an actor may be deleted. It means nothing while there is one. */
  readonly expiresAt: number;
  /** The revision of the last deletion. Messages and receipts up to it belong to an earlier entity with this id. */
  readonly deletedAt?: number;
  /** The revision of the last erasure. Earlier snapshots in an owner's memory have the erased values. */
  readonly erasedAt?: number;
  /** Keeps `getOrCreate` from using the id of an expired entity. It holds only after the deletion that it names. */
  readonly reservation?: { readonly deletedAt: number; readonly until: number } | undefined;
  /** The `deletedAt` for which the id counts as imported, or 0. Read it with `isImported`. */
  readonly importedAfter?: number | undefined;
  /** The version that has parked the entity without migrating it. An older version resumes it. */
  readonly parkedBy?: number | undefined;
  /** Set only while the entity is parked. The row is then due. */
  readonly correction?: Correction | undefined;
  /** It holds only for the version that it names, because an operator's migration does not renew it. */
  readonly readable?: ReadableRange;
  readonly failures?: PromiseFailures | undefined;
  /** Set only with an `actor`. The `id` of each loop names one of `failures`, unless newer ones have displaced it. */
  readonly loops?: readonly RetryLoop[] | undefined;
  readonly attempts?: AttemptsRecord | undefined;
  /** When the present entity was created. Unset without one, and if an old row does not tell. */
  readonly createdAt?: number | undefined;
  /** When the entity last changed. Like `enteredAt`, it is unset in an old row until its next write. */
  readonly updatedAt?: number | undefined;
  /** When the entity entered each of the states of `statePathsOf`, in that order. */
  readonly enteredAt?: readonly number[] | undefined;
  readonly history?: HistoryMark;
  readonly failedRequests?: readonly FailedRequest[];
  /** The unfinished promises of `actor`. A promise that an old row has no run for gets one when it starts again. */
  readonly runs?: readonly RunRecord[] | undefined;
  /** The messages of the outbox that are about to be kept. Their sender no longer gets a report. */
  readonly unclaimed?: readonly (readonly [key: string, code: string])[] | undefined;
  /** Set while a message waits for the kind `name`, which is not open or lacks a version or migration. */
  readonly failuresToSend?: { readonly name: string; readonly since: number } | undefined;
  /** The key of the message whose `input` has created the entity, unless that was empty. */
  readonly createdBy?: string | undefined;
  /** The number of kinds that the app opens at its start. The entity's promises wait for that many. */
  readonly kinds?: number | undefined;
  /** Set only with an `actor`, and never empty. */
  readonly dropped?: readonly DroppedRecord[] | undefined;
  /** Set in a row that holds the `fields` of a `DroppedRecord`. */
  readonly droppedFields?: unknown;
  readonly kept?: KeptRecord;
  readonly scan?: ScanRecord;
  readonly stranded?: StrandedRecord;
  readonly migrations?: MigrationsRecord;
  /** Set in a row that holds unsent messages of the row `of`. */
  readonly page?: { readonly of: string; readonly messages: readonly OutboxMessage[] };
}

/** A new state before it is stored. */
export type EntityDraft = { -readonly [Field in keyof EntityState]: EntityState[Field] };

export interface RowContent extends EntityState {
  /** The pages with the messages before those of `outbox`. */
  readonly pages?: readonly PageReference[];
  /** Earlier snapshots for callers that may repeat requests. The first patch applies to the snapshot at `revision`. */
  readonly answers?: readonly Uint8Array[];
}

export const ABSENT_ENTITY: EntityState = {
  format: FORMAT,
  revision: 0,
  actor: null,
  isBusy: false,
  error: null,
  outbox: [],
  receipts: [],
  hasSpilled: false,
  callers: [],
  forgottenAt: -1,
  expiresAt: 0,
};

/** @throws SynodError `ENTITY_UNREADABLE`. */
export function stateOfRow(row: Pick<EntityRow, 'data'> | undefined, label: string): RowContent {
  try {
    const state = row ? (unpackBytes(row.data) as RowContent) : ABSENT_ENTITY;
    const { format, actor, outbox, receipts, callers } = state;
    if (!(Number.isInteger(format) && format >= 1 && format <= FORMAT))
      throw new Error(`its format is ${format}, and this release reads 1 to ${FORMAT}`);
    const hasActor = actor === null || (actor.snapshot.value != null && Array.isArray(actor.timers));
    if (!hasActor || ![outbox, receipts, callers].every(Array.isArray)) throw new Error('it lacks a field');
    return format > LAST_OLD_FORMAT ? state : ({ ...upgradeRow(state), format: FORMAT } as RowContent);
  } catch (error) {
    throw entityUnreadableError(label, error);
  }
}

export function stateIfReadable(row: Pick<EntityRow, 'data'> | undefined): RowContent | undefined {
  try {
    return stateOfRow(row, '');
  } catch {
    return undefined;
  }
}

/** The receipt for a key, if it is in this row. The keys of apps begin with "k". */
export function receiptIn({ receipts, importedKeys }: EntityState, key: string): KeyReceipt | undefined {
  const receipt = receipts.find((each) => each.key === key);
  const use = !receipt && importedKeys && key.startsWith('k') && findKey(importedKeys, key.slice(1));
  if (!use) return receipt;
  const { fingerprint, outcome } = use;
  const compared = fingerprint && { fingerprint: [fingerprint, importedKeys.version] as const };
  return { key, outcome: outcome.taken || outcome.guards, ...compared };
}

/** The version of the machine that has stored a record, or 0 without one. */
export const versionOf = (actor: ActorRecord | null): number => (actor ? (actor.machineVersion ?? 1) : 0);

export const entityStatusOf = ({ actor, error }: EntityState): EntityStatus | null =>
  actor && (error !== null ? 'parked' : actor.snapshot.status === 'active' ? 'active' : 'done');

/** Whether an entity was imported under this id, and `delete` has not been called since. */
export const isImported = ({ importedAfter, deletedAt = 0 }: EntityState): boolean => importedAfter === deletedAt;

/** Whether the entity was parked because it did not fit its machine. */
export const isParkedAsUnfit = ({ error }: EntityState): boolean => isMismatch(error);

/** When a row with `unsent` messages has work, in the form of the column `wakeAt`. */
export function wakeTimeOf(state: EntityState, unsent: number): number | null {
  const { actor, isBusy, expiresAt, error, parkedBy } = state;
  // Another deployment may be able to run such a parked entity, so its row stays due.
  const mayRun = error === null || parkedBy !== undefined || isParkedAsUnfit(state);
  const isActive = actor?.snapshot.status === 'active' && mayRun;
  if ((isActive && isBusy) || unsent > 0 || state.correction) return 0;
  const time = isActive ? firstTimerOf(state) : actor ? Infinity : expiresAt;
  return time > Number.MAX_SAFE_INTEGER ? null : Math.max(1, Math.ceil(time));
}

/** The column `states`. */
export const statePathsOf = ({ actor }: EntityState): string[] => pathsOfValue(actor?.snapshot.value ?? {});

export function pathsOfValue(value: StateValue): string[] {
  if (typeof value === 'string' && !value.includes('.')) return [value];
  const states = new Set<string>();
  for (const path of leafPathsOf(value)) {
    for (let end = path.indexOf('.'); end > 0; end = path.indexOf('.', end + 1)) states.add(path.slice(0, end));
    states.add(path);
  }
  return [...states];
}
