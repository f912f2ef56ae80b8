import * as v from 'valibot';
import { kvListedSchema, kvResult } from '../commands.ts';
import { comparisonSchema } from '../compare/comparison.ts';
import { countSchema, leaseId, lifetimeFields, ttlMs } from '../schemas.ts';

// The JSON of the API's answers, for the routes and the client.
// The client ignores fields that it does not know, since a later version may add some.

const key = v.string();
const open = <E extends v.ObjectEntries>({ entries }: { readonly entries: E }) => v.object(entries);
const [got, put, deleted] = kvResult.options;
const entry = v.object({ value: v.string(), revision: countSchema, ...lifetimeFields });
const lease = v.object({ id: leaseId, ttlMs });

export const responseSchemas = {
  entry: v.object({ key, ...entry.entries }),
  put: v.object({ key, revision: countSchema, created: v.boolean() }),
  delete: v.object({ key, revision: v.nullable(countSchema), deleted: v.boolean() }),
  page: v.object({
    entries: v.array(open(kvListedSchema)),
    next: v.nullable(key),
    count: countSchema,
    position: v.string(),
  }),
  deletePrefix: v.object({ deleted: countSchema, more: v.boolean() }),
  transaction: v.object({
    succeeded: v.boolean(),
    results: v.array(
      v.variant('type', [v.object({ ...got.entries, entry: v.nullable(entry) }), open(put), open(deleted)]),
    ),
  }),
  lease,
  leaseState: v.object({
    ...lease.entries,
    remainingMs: countSchema,
    keys: v.array(key),
    owner: v.exactOptional(v.string()),
  }),
  leases: v.object({ leases: v.array(lease) }),
  revoked: v.object({ id: leaseId }),
  session: v.object({ clientId: countSchema }),
  status: v.looseObject({
    node: v.string(),
    role: v.string(),
    term: countSchema,
    leader: v.nullable(v.string()),
    commitIndex: countSchema,
    lastApplied: countSchema,
    lastLogIndex: countSchema,
    peers: v.array(v.string()),
    members: v.object({ voters: v.array(v.string()), learners: v.array(v.string()) }),
    disk: v.variant('state', [
      v.object({ state: v.literal('ready') }),
      v.object({ state: v.literal('full'), where: v.string(), room: countSchema }),
      v.object({ state: v.literal('failed'), where: v.string(), reason: v.string() }),
    ]),
    matchIndex: v.exactOptional(v.record(v.string(), countSchema)),
    keys: countSchema,
    leases: countSchema,
    storedBytes: countSchema,
    quotaBytes: v.nullable(countSchema),
    comparisons: v.exactOptional(v.pipe(v.array(comparisonSchema), v.readonly())),
  }),
  /** RFC 9457. */
  problem: v.object({
    type: v.optional(v.string()),
    title: v.optional(v.string()),
    status: v.optional(countSchema),
    detail: v.string(),
    code: v.string(),
    definite: v.boolean(),
    details: v.optional(v.record(v.string(), v.unknown()), {}),
    docs: v.optional(v.string()),
  }),
};
