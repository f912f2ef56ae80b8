import * as v from 'valibot';
import { MAX_OPERATIONS, MAX_PAGE_KEYS } from './limits.ts';
import { countSchema, entry, key, leaseId, lifetimeFields, prefix, revision, ttlMs, value } from './schemas.ts';

// The commands of the store and their answers, as the log and the messages between nodes hold them.

const relation = v.exactOptional(v.picklist(['=', '!=', '<', '>']));

/** A key that does not exist has revision 0, and no compare of its value holds. `is` defaults to `=`. */
export const kvCompare = v.union(
  [
    v.strictObject({ key, revision: countSchema, is: relation }),
    v.strictObject({ key, value, is: relation }),
    v.strictObject({ key, exists: v.boolean() }),
  ],
  'a compare has a key and one of revision, value and exists; "is" is one of =, !=, < and >',
);
/** A condition of a transaction. */
export type KvCompare = v.InferOutput<typeof kvCompare>;

const get = v.strictObject({ type: v.literal('get'), key });
const put = v.strictObject({ type: v.literal('put'), key, value, ...lifetimeFields });
const remove = v.strictObject({ type: v.literal('delete'), key });

export const kvOperation = v.variant('type', [get, put, remove]);
/** An operation of a transaction. */
export type KvOperation = v.InferOutput<typeof kvOperation>;

const several = <S extends v.GenericSchema>(item: S) => v.pipe(v.array(item), v.maxLength(MAX_OPERATIONS));

/** If all compares hold, the operations of `success` are done in their order, otherwise those of `failure`. */
export const transaction = v.strictObject({
  compare: several(kvCompare),
  success: several(kvOperation),
  failure: several(kvOperation),
});
export type Transaction = v.InferOutput<typeof transaction>;

/** The revision the key must have for the write to be done; 0: it must not exist. */
const expected = v.exactOptional(countSchema);
const owner = v.exactOptional(v.string());

export const pageLimitSchema = v.pipe(countSchema, v.maxValue(MAX_PAGE_KEYS));

export const kvCommand = v.variant('type', [
  get,
  v.strictObject({ type: v.literal('put'), key, value, expected, ...lifetimeFields }),
  v.strictObject({ ...remove.entries, expected }),
  v.strictObject({ type: v.literal('list'), prefix, after: prefix, limit: pageLimitSchema, keysOnly: v.boolean() }),
  v.strictObject({ type: v.literal('deletePrefix'), prefix }),
  v.strictObject({ type: v.literal('transact'), ...transaction.entries }),
  /** Without an `id`, the index of the command is the id. */
  v.strictObject({ type: v.literal('lease.grant'), ttlMs, id: v.exactOptional(leaseId), owner }),
  v.strictObject({ type: v.literal('lease.renew'), id: leaseId }),
  /** With `expected`, only if the lease was not renewed after that revision. */
  v.strictObject({ type: v.literal('lease.revoke'), id: leaseId, expected }),
  v.strictObject({ type: v.literal('lease.get'), id: leaseId }),
  v.strictObject({ type: v.literal('lease.list'), after: countSchema, limit: pageLimitSchema, owner }),
]);
export type KvCommand = v.InferOutput<typeof kvCommand>;
export type CommandOf<Type extends KvCommand['type']> = Extract<KvCommand, { type: Type }>;

/**
 * The result of one operation in a transaction. `entry` and the revision of a delete are null if there was no such
 * key.
 */
export const kvResult = v.variant('type', [
  v.strictObject({ type: v.literal('get'), key: v.string(), entry: v.nullable(entry) }),
  v.strictObject({ type: v.literal('put'), key: v.string(), revision, created: v.boolean() }),
  v.strictObject({ type: v.literal('delete'), key: v.string(), revision: v.nullable(revision) }),
]);
/** The result of one operation of a transaction. */
export type KvResult = v.InferOutput<typeof kvResult>;

/** A key in a list. It has no value if only keys were asked for. */
export const kvListedSchema = v.strictObject({ key: v.string(), ...entry.entries, value: v.exactOptional(v.string()) });
/** An entry in a list of keys. */
export type KvListed = v.InferOutput<typeof kvListedSchema>;

const found = v.strictObject({ type: v.literal('value'), ...entry.entries });
/** The key to read or delete did not exist. */
const absent = v.strictObject({ type: v.literal('absent') });
/** `created`: there was no such key before. */
const written = v.strictObject({ type: v.literal('written'), revision, created: v.boolean() });
const deleted = v.strictObject({ type: v.literal('deleted'), revision });
/** Nothing was done; `revision` is the present one of the key or lease, 0 when it does not exist. */
const mismatch = v.strictObject({ type: v.literal('mismatch'), revision: countSchema });

const noLease = v.strictObject({ type: v.literal('noLease'), id: leaseId });
const leaseFull = v.strictObject({ type: v.literal('leaseFull'), id: leaseId });
const readsTooMuch = v.strictObject({ type: v.literal('readsTooMuch') });
/** The reasons for which the store refuses operations. */
export const operationRefusal = v.variant('type', [noLease, leaseFull, readsTooMuch]);
export type OperationRefusal = v.InferOutput<typeof operationRefusal>;

const keys = v.array(v.string());
const granted = v.strictObject({ type: v.literal('granted'), id: leaseId, ttlMs });
const more = v.boolean();

/** The answers to each kind of command. */
export const kvResponses = {
  get: v.variant('type', [found, absent]),
  put: v.variant('type', [written, mismatch, noLease, leaseFull]),
  delete: v.variant('type', [deleted, absent, mismatch]),
  /** `count` is the number of all keys with the prefix. `revision` identifies the state that was read. */
  list: v.strictObject({
    type: v.literal('page'),
    entries: v.array(kvListedSchema),
    more,
    count: countSchema,
    revision: countSchema,
  }),
  deletePrefix: v.strictObject({ type: v.literal('deletedKeys'), keys, more }),
  transact: v.variant('type', [
    v.strictObject({ type: v.literal('transacted'), succeeded: v.boolean(), results: v.array(kvResult) }),
    ...operationRefusal.options,
  ]),
  'lease.grant': granted,
  'lease.renew': v.variant('type', [granted, noLease]),
  'lease.revoke': v.variant('type', [
    v.strictObject({ type: v.literal('revoked'), id: leaseId, keys }),
    noLease,
    mismatch,
  ]),
  'lease.get': v.variant('type', [v.strictObject({ type: v.literal('lease'), ttlMs, owner, keys }), noLease]),
  'lease.list': v.strictObject({ type: v.literal('leases'), leases: v.array(v.strictObject({ id: leaseId, ttlMs })) }),
} as const;
export type ResponseTo<Type extends KvCommand['type']> = v.InferOutput<(typeof kvResponses)[Type]>;
export type KvResponse = ResponseTo<KvCommand['type']>;
