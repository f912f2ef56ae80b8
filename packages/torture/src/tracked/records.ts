import * as v from 'valibot';

// History records about the tracked keys. Two rules let a key and a value identify a change: no value is put twice on a
// key, and a key that is deleted is put only once.

export const timeSchema = v.pipe(v.number(), v.minValue(0));
export const countSchema = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

const key = v.string();
/** Null for a delete. */
const value = v.nullable(v.string());
const request = { client: v.string(), invokedAt: timeSchema, returnedAt: timeSchema };
/** `failed`: the error was definite. `error` is its code. */
const result = { outcome: v.picklist(['done', 'failed', 'unknown']), error: v.exactOptional(v.string()) };

const write = v.strictObject({
  type: v.literal('write'),
  by: v.picklist(['put', 'delete', 'transact', 'deletePrefix', 'revokeLease']),
  ...request,
  ...result,
  /** The requested changes, with their revisions if the response had them. */
  changes: v.array(v.strictObject({ key, value, revision: v.exactOptional(countSchema) })),
});

/** A read that must show all keys in its range at one moment. */
const snapshot = v.strictObject({
  type: v.literal('snapshot'),
  by: v.picklist(['get', 'list', 'backup']),
  ...request,
  prefix: key,
  /** A page covers only the keys above `after`, up to and including `next`. */
  after: v.exactOptional(key),
  next: v.exactOptional(key),
  entries: v.array(v.strictTuple([key, v.string(), countSchema])),
});

/** Key, value, revision, and time of arrival. */
const deliveries = v.array(v.strictTuple([key, value, countSchema, timeSchema]));

const watch = v.strictObject({
  type: v.literal('watch'),
  client: v.string(),
  filter: v.union([v.strictObject({ key }), v.strictObject({ prefix: key })]),
  /** The watch starts now, or after the position or revision that `read` returned. */
  from: v.picklist(['now', 'position', 'revision']),
  read: v.exactOptional(snapshot),
  invokedAt: timeSchema,
  /** When the client last subscribed again, from its position. */
  resumedAt: v.exactOptional(timeSchema),
  endedAt: timeSchema,
  /** `closed`: the client unsubscribed. `silent`: the final writes did not arrive. */
  outcome: v.picklist(['closed', 'silent', 'error']),
  error: v.exactOptional(v.string()),
  changes: deliveries,
  /** After `KV_COMPACTED`: the nodes that continued the watch without an error when asked directly. */
  probes: v.exactOptional(v.array(v.strictObject({ node: v.string(), changes: deliveries }))),
});

/** The times and the outcome are those of the grant. */
const lease = v.strictObject({
  type: v.literal('lease'),
  ...request,
  ...result,
  ttlMs: countSchema,
  keys: v.array(key),
  renewals: countSchema,
  /** The grant and the renewals guarantee that the lease does not expire before this time. */
  validUntil: timeSchema,
  /** The time at which the store first reported that the lease had ended, before any revocation. */
  goneAt: v.exactOptional(timeSchema),
  /** The time at which the store listed the lease although its grant had failed. */
  listedAt: v.exactOptional(timeSchema),
});

export const trackedRecords = [write, snapshot, watch, lease] as const;

export type WriteRecord = v.InferOutput<typeof write>;
export type TrackedSnapshot = v.InferOutput<typeof snapshot>;
export type WatchRecord = v.InferOutput<typeof watch>;
export type TrackedLease = v.InferOutput<typeof lease>;
export type BackupRequest = Pick<TrackedSnapshot, 'client' | 'invokedAt' | 'returnedAt'>;

export const matchesFilter = (filter: WatchRecord['filter'], name: string): boolean =>
  'key' in filter ? name === filter.key : name.startsWith(filter.prefix);

export const formatSeconds = (ms: number): string => `${(ms / 1_000).toFixed(3)} s`;
