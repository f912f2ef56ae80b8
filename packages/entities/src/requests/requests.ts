import { SynodError } from '@synod/protocol';
import { isBytes } from '@synod/statechart/internal';
import type { ValueTraits } from '@synod/statechart/internal/host';
import * as v from 'valibot';
import type { StateValue } from 'xstate';
import type { EntityWaiting } from '../api/snapshot-types.ts';
import type { EntityStatus } from '../contract/store.ts';
import { resultOrLast } from '../releases/hosts.ts';
import { isEntityId } from '../values/ids.ts';
import { countSchema, textSchema } from '../values/schemas.ts';
import { MAX_VALUE_BYTES, packBytes, packTransient, unpackBytes } from '../values/values.ts';

// The requests that an instance sends to the owner of an entity, and their results.

/** Maximum number of requests in a batch, and of requests that an entity handles together. */
export const MAX_BATCH_REQUESTS = 64;

/** How long an owner holds a `poll` before it answers that nothing has changed, in milliseconds. */
export const LONG_POLL_MS = 5_000;

/**
 * The most entities that streams may follow on one instance. They stay in memory, so they must leave room for others.
 */
export const maxServedOf = ({ maxActive }: { readonly maxActive: number }): number => Math.ceil(maxActive / 2);

const bytes = v.custom<Uint8Array>((value) => isBytes(value));

const operation = v.object({
  /** `watch` is a `read` after which the owner keeps the snapshots for `poll`. */
  type: v.picklist(['create', 'createFrom', 'getOrCreate', 'send', 'read', 'watch', 'poll', 'resume', 'delete']),
  event: v.exactOptional(bytes),
  /** For a `poll`, its `ProgressCursor`. A `resume` with any input discards the kept results. */
  input: v.exactOptional(bytes),
  /** For a `createFrom`, the result of `packImport`. */
  snapshot: v.exactOptional(bytes),
  /** The caller, packed like an input. */
  by: v.exactOptional(bytes),
  key: v.exactOptional(textSchema),
  /** Another spelling of `key`. A use of either counts for both. An owner of 0.4.0 ignores it. */
  alias: v.exactOptional(textSchema),
  /** The name and id of the entity whose outbox holds the event. */
  sender: v.exactOptional(v.tuple([textSchema, textSchema])),
  /** The version of the receiver's machine on the instance that stored the message. */
  version: v.exactOptional(countSchema),
  /** When the app's SQL sent the message, by the database's clock. An owner of 0.6.0 ignores it. */
  sentAt: v.exactOptional(v.number()),
  /** The weight of the sender's unsent messages. */
  backlog: v.exactOptional(countSchema),
  /** Whether the sender may have tried the message before. */
  isRepeat: v.exactOptional(v.boolean()),
  /** Whether the message is rejected if it takes no transition. Senders of older releases would not understand that. */
  mustBeTaken: v.exactOptional(v.boolean()),
  /** The only epoch of the receiver's store in which the message may be taken. */
  epoch: v.exactOptional(textSchema),
  /** Makes a `read` store the migrated entity. */
  isMigration: v.exactOptional(v.boolean()),
  /**
   * The last revision that a `poll` has seen, or the only one at which a `send` may happen.
   * Relays of 0.4.0 would drop a new field.
   */
  after: v.exactOptional(countSchema),
  /** Whether a `poll` serves a stream of `serveEntities`. These have their own limit. */
  isServed: v.exactOptional(v.boolean()),
  /** The caller's span, if it is sampled. */
  traceparent: v.exactOptional(textSchema),
});
export type EntityOperation = v.InferOutput<typeof operation>;

/** The option has no field of its own, because a relay of 0.6.0 would drop that. */
export const discardsResults = ({ type, input }: EntityOperation): boolean => type === 'resume' && !!input;

export const isCorrection = ({ type, event }: EntityOperation): boolean => type === 'resume' && !!event;

/** Whether a request fails if its entity exists. */
export const needsFreeId = ({ type }: EntityOperation): boolean => type === 'create' || type === 'createFrom';

export const keysOf = ({ key, alias }: EntityOperation): string[] => [key, alias].filter((each) => each !== undefined);

export const argumentBytesOf = ({ event, input, snapshot, by }: EntityOperation): number =>
  (event?.length ?? 0) + (input?.length ?? 0) + (snapshot?.length ?? 0) + (by?.length ?? 0);

/** An instance has one batch in flight per entity. It has given up on all requests numbered below the first one. */
export const entityBatchSchema = v.object({
  id: v.custom<string>(isEntityId),
  /** The id of the calling instance. */
  caller: textSchema,
  /** The number of the caller's oldest open request to any entity. It needs no answers to earlier ones. */
  oldestOpen: v.exactOptional(countSchema),
  /** `at`: the caller's wall-clock time at the first try. `isFirst`: no earlier try can have taken effect. */
  requests: v.pipe(
    v.array(v.object({ operation, sequence: countSchema, at: v.number(), isFirst: v.exactOptional(v.boolean()) })),
    v.maxLength(MAX_BATCH_REQUESTS),
  ),
});
export type EntityBatch = v.InferOutput<typeof entityBatchSchema>;

/** A request of an instance, with the `floor` of its batch. */
export interface NumberedRequest {
  readonly operation: EntityOperation;
  readonly caller: string;
  readonly floor: number;
  readonly sequence: number;
  readonly at: number;
  readonly isFirst: boolean | undefined;
}

/** True if an event was taken, or else the guards that refused it. */
export type StoredOutcome = true | readonly string[];

/**
 * The version of the machine that has made a snapshot, and the oldest one whose states and context have the same form.
 * `added` has one item for each still older version that can read it, newest first: the paths that the migration from
 * that version adds. Release 0.7.0 passes `added` on without reading it, and so refuses such a snapshot.
 */
export type ReadableRange = readonly [version: number, sameFormFrom: number, added?: readonly (readonly string[])[]];

/** A snapshot with its values in their stored form. An owner may omit all of the optional fields. */
export interface StoredSnapshot extends Partial<EntityWaiting> {
  readonly value: StateValue;
  readonly context: unknown;
  readonly output: unknown;
  /** The traits of `{ context, output }`, such as shared references. */
  readonly traits?: ValueTraits | undefined;
  readonly status: EntityStatus;
  readonly error: string | undefined;
  readonly revision: number;
  readonly updatedAt?: number | undefined;
  /** For each unfinished promise, the ids of its run and of its actor. */
  readonly runs?: readonly (readonly [run: string, actor: string])[] | undefined;
  readonly outcome?: StoredOutcome | undefined;
  readonly readable?: ReadableRange;
  /** Whether an earlier call has used the request's key. */
  readonly isRepeated?: boolean | undefined;
}

interface PolledProgress {
  /** The answer to the cursor of a `poll`: a `ProgressChange[]` as JSON. */
  readonly progress?: string;
}

/** Null: the entity does not exist. Only a `poll` has more or fewer than one snapshot. */
export type StoredSnapshots = readonly (StoredSnapshot | null)[] & PolledProgress;

/**
 * The caller should find the owner and try again, for the reason in `retry`.
 * With `definite`, this try has had no effect.
 */
export interface RetryResult {
  readonly retry: string;
  readonly definite: boolean;
}

export type EntityResult =
  | ({ readonly snapshots: StoredSnapshots } & PolledProgress)
  | { readonly error: SynodError }
  | RetryResult;

/** Gets one result for each request of a batch. It is called once, maybe at once. */
export type SettleBatch = (results: EntityResult[]) => void;

/** Encodes results. If their snapshots exceed the size of a message, the caller must ask again for the later ones. */
export function packResults(results: readonly EntityResult[]): Uint8Array {
  const plain = results.map((result) => {
    if (!('error' in result)) return result;
    const { code, message, definite } = result.error;
    return { error: { code, message: message.slice(0, 4_000), definite } };
  });
  const packed = packBytes([plain]);
  if (packed.length <= MAX_VALUE_BYTES) return packed;
  let bytes = 0;
  const fits = (snapshot: StoredSnapshot | null): boolean => {
    const isFirst = bytes === 0;
    if (bytes <= MAX_VALUE_BYTES) bytes += packTransient(snapshot).length;
    return isFirst || bytes <= MAX_VALUE_BYTES;
  };
  const shortened = plain.map((each) => {
    if (!('snapshots' in each) || !each.snapshots[0]) return each;
    const snapshots = each.snapshots.filter(fits);
    return snapshots.length > 0
      ? { ...each, snapshots }
      : { retry: 'its answer is waiting behind large ones.', definite: false };
  });
  return packBytes([shortened]);
}

export function unpackResults(packed: Uint8Array): EntityResult[] {
  const [results, last] = unpackBytes(packed) as [(EntityResult | null)[], StoredSnapshot];
  return results.map((result) => {
    if (!result || !('error' in result)) return resultOrLast(result, last);
    const { code, message, definite } = result.error;
    return { error: new SynodError(code, message, { definite }) };
  });
}
