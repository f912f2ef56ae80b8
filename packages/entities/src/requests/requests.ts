import { type Address, SynodError } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import { isBytes } from '@synod/statechart/internal';
import type { ValueTraits } from '@synod/statechart/internal/host';
import * as v from 'valibot';
import type { StateValue } from 'xstate';
import type { EntityWaiting } from '../api/snapshot-types.ts';
import type { EntityStatus } from '../contract/store.ts';
import { cursorSchema } from '../progress/cursor.ts';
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

// An owner ignores a field that it does not know, and refuses an operation whose type it does not know. So a later
// release may add a hint as a field. A change of meaning, such as a further precondition, needs a new type.

const bytes = v.custom<Uint8Array>((value) => isBytes(value));

const operationOf = <Type extends string, Fields extends v.ObjectEntries>(type: Type, fields: Fields) =>
  v.object({
    type: v.literal(type),
    /** The caller's span, if it is sampled. */
    traceparent: v.exactOptional(textSchema),
    ...fields,
  });

/** The caller, packed like an input. */
const by = v.exactOptional(bytes);

const write = {
  by,
  key: v.exactOptional(textSchema),
  /** Another spelling of `key`. A use of either counts for both. */
  alias: v.exactOptional(textSchema),
  /** A `RequestFingerprint`. With it, a used key of the app refuses another request. */
  fingerprint: v.exactOptional(v.pipe(v.tuple([textSchema, countSchema]), v.readonly())),
};

/** The fields of a write that delivers a stored message. */
const message = {
  /** The name and id of the entity whose outbox holds the event. */
  sender: v.exactOptional(v.tuple([textSchema, textSchema])),
  /** The version of the receiver's machine on the instance that stored the message. */
  version: v.exactOptional(countSchema),
  /** When the app's SQL sent the message, by the database's clock. */
  sentAt: v.exactOptional(v.number()),
  /** The weight of the sender's unsent messages. */
  backlog: v.exactOptional(countSchema),
  /** Whether the sender may have tried the message before. */
  isRepeat: v.exactOptional(v.boolean()),
  /** Whether the message is rejected if it takes no transition. */
  mustBeTaken: v.exactOptional(v.boolean()),
  /** The only epoch of the receiver's store in which the message may be taken. */
  epoch: v.exactOptional(textSchema),
};

const operationSchema = v.variant('type', [
  operationOf('send', {
    ...write,
    ...message,
    event: bytes,
    /** The input with which a message creates a missing receiver. */
    input: v.exactOptional(bytes),
    /** The event is refused if the entity has changed since this revision. */
    ifRevision: v.exactOptional(countSchema),
    /** Whether that refusal is the current snapshot with `isChanged`, in place of the error `ENTITY_CHANGED`. */
    showsChange: v.exactOptional(v.boolean()),
    /** Whether Synod has made the key, for its own repetitions. It is then used even by an event without an effect. */
    isOwnKey: v.exactOptional(v.boolean()),
  }),
  /** The `event` of a message is only a label for operators. */
  operationOf('create', { ...write, ...message, input: v.exactOptional(bytes), event: v.exactOptional(bytes) }),
  operationOf('getOrCreate', { ...write, input: bytes }),
  /** `snapshot` is the result of `packImport`. */
  operationOf('createFrom', { ...write, snapshot: bytes }),
  /** An event that was sent to a reference or to the address of an entity that had left memory. */
  operationOf('late', {
    key: textSchema,
    event: bytes,
    /** Whether the event cannot be stored, so that `event` has only its type. */
    isCut: v.boolean(),
    /** For a reference: the result of `identityOf`, and the ids of its actor from the entity's root. */
    identity: v.exactOptional(textSchema),
    path: v.exactOptional(v.pipe(v.array(textSchema), v.readonly())),
    /** For the entity's address: that of the sender. */
    from: v.exactOptional(v.custom<Address>(isAddress)),
  }),
  operationOf('resume', { ...write, event: v.exactOptional(bytes), discardResults: v.exactOptional(v.boolean()) }),
  operationOf('delete', write),
  operationOf('read', {
    by,
    /** Whether the owner stores the migrated entity, or only the time at which its gained timers wake it. */
    isMigration: v.exactOptional(v.boolean()),
    storesWakeTime: v.exactOptional(v.boolean()),
    /** Whether the owner only stores the row's fields again, if its option `fields` gives other ones. */
    renewsFields: v.exactOptional(v.boolean()),
    /** Tells the owner of shard 0 that entities may have ceased to be stranded. */
    recountsStranded: v.exactOptional(v.boolean()),
  }),
  /** A `read` after which the owner keeps the snapshots for `poll`. */
  operationOf('watch', {}),
  operationOf('poll', {
    /** The last revision that the watcher has seen. */
    after: countSchema,
    /** Set if the watcher follows the progress of promises. */
    cursor: v.exactOptional(cursorSchema),
    /** Whether it serves a stream of `serveEntities`. These have their own limit. */
    isServed: v.exactOptional(v.boolean()),
  }),
]);

type Operation = v.InferOutput<typeof operationSchema>;
type FieldOf<Union> = Union extends unknown ? keyof Union : never;

/** Declares the fields of the other types as absent, so that any operation can be asked for any field. */
type WithAbsent<Union, Field extends PropertyKey> = Union extends unknown
  ? Union & { readonly [Other in Exclude<Field, keyof Union>]?: never }
  : never;

export type EntityOperation = WithAbsent<Operation, FieldOf<Operation>>;
export type OperationOf<Type extends Operation['type']> = Extract<EntityOperation, { type: Type }>;

/** Whether an operation gives an event to a machine that is not parked. */
export const isEvent = ({ type }: EntityOperation): boolean => type === 'send' || type === 'late';

/** Whether a request fails if its entity exists. */
export const needsFreeId = ({ type }: EntityOperation): boolean => type === 'create' || type === 'createFrom';

export const keysOf = ({ key, alias }: EntityOperation): string[] => [key, alias].filter((each) => each !== undefined);

export const argumentBytesOf = ({ event, input, snapshot, by }: EntityOperation): number =>
  (event?.length ?? 0) + (input?.length ?? 0) + (snapshot?.length ?? 0) + (by?.length ?? 0);

/** A batch as it travels. Only its owner looks into the operations, so a relay passes on what it does not know. */
export const sentBatchSchema = v.looseObject({
  id: v.custom<string>(isEntityId),
  caller: textSchema,
  oldestOpen: v.exactOptional(countSchema),
  requests: v.pipe(
    v.array(
      v.looseObject({
        operation: v.looseObject({ type: textSchema }),
        sequence: countSchema,
        at: v.number(),
        isFirst: v.exactOptional(v.boolean()),
      }),
    ),
    v.maxLength(MAX_BATCH_REQUESTS),
  ),
});

/** An instance has one batch in flight per entity. It has given up on all requests numbered below the first one. */
export interface EntityBatch<Sent = EntityOperation> {
  readonly id: string;
  /** The id of the calling instance. */
  readonly caller: string;
  /** The number of the caller's oldest open request to any entity. It needs no answers to earlier ones. */
  readonly oldestOpen?: number;
  /** `at`: the caller's wall-clock time at the first try. `isFirst`: no earlier try can have taken effect. */
  readonly requests: readonly { operation: Sent; sequence: number; at: number; isFirst?: boolean }[];
}
export type SentBatch = EntityBatch<{ readonly type: string }>;

/** Returns a batch without the unknown fields of its operations, or the type of one that this release cannot read. */
export function readBatch(batch: SentBatch): EntityBatch | string {
  const requests: EntityBatch['requests'][number][] = [];
  for (const request of batch.requests) {
    const { success, output } = v.safeParse(operationSchema, request.operation);
    if (!success) return request.operation.type;
    requests.push({ ...request, operation: output });
  }
  return { ...batch, requests };
}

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
 * that version adds.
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
  /** The id of the shape that the context fits. */
  readonly shape?: string | undefined;
  /** The root's entries in the record's `outlines` and `initialFields`. */
  readonly outline?: readonly string[] | undefined;
  readonly initialFields?: readonly string[] | undefined;
  /** Whether an earlier call has used the request's key. */
  readonly isRepeated?: boolean | undefined;
  /** In the answer to `showsChange`: the event was not sent, because the entity is not at the required revision. */
  readonly isChanged?: boolean | undefined;
  /** In the answer to a migration: whether the row is stored without fields. */
  readonly lacksFields?: boolean | undefined;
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
  ({ readonly snapshots: StoredSnapshots } & PolledProgress) | { readonly error: SynodError } | RetryResult;

/** Gets one result for each request of a batch. It is called once, maybe at once. */
export type SettleBatch = (results: EntityResult[]) => void;

/** Encodes results. If their snapshots exceed the size of a message, the caller must ask again for the later ones. */
export function packResults(results: readonly EntityResult[]): Uint8Array {
  const plain = results.map((result) => {
    if (!('error' in result)) return result;
    const { code, message, definite, details } = result.error;
    return { error: { code, message: message.slice(0, 4_000), definite, ...(code === 'KEY_REUSED' && { details }) } };
  });
  const packed = packBytes(plain);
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
  return packBytes(shortened);
}

export function unpackResults(packed: Uint8Array): EntityResult[] {
  return (unpackBytes(packed) as EntityResult[]).map((result) => {
    if (!('error' in result)) return result;
    const { code, message, definite, details } = result.error;
    return { error: new SynodError(code, message, { definite, details }) };
  });
}
