import * as v from 'valibot';

const count = v.pipe(v.number(), v.safeInteger(), v.minValue(0));

const beat = { id: v.string(), heartbeat: count };
const owner = { owner: v.nullable(v.string()), token: count, version: count };
const grant = v.object({ shard: count, token: count });
const assignment = v.object({ shard: count, ...owner });
/** An abstract entity: the number of its steps under each token. */
const entity = { revision: count, steps: v.record(v.string(), count) };
const member = {
  ...beat,
  node: v.string(),
  url: v.nullable(v.string()),
  version: count,
  chart: v.exactOptional(v.string()),
  leaseMs: v.number(),
  isLeaving: v.boolean(),
};

/** Update: instance → store (lease). A heartbeat, with evictions and assignments. */
export const update = v.object({
  type: v.literal('Update'),
  member: v.object(member),
  evict: v.pipe(v.array(v.object(beat)), v.readonly()),
  assign: v.pipe(v.array(assignment), v.readonly()),
});

/** Table: store → instance (lease). The table after that update. Unchanged `shards` may be omitted. */
export const table = v.object({
  type: v.literal('Table'),
  id: v.string(),
  heartbeat: count,
  members: v.pipe(v.array(v.object(member)), v.readonly()),
  shards: v.optional(v.pipe(v.array(v.object(owner)), v.readonly())),
});

/** Acquire: instance → its server (hand-over). Serve these shards. */
export const acquire = v.object({ type: v.literal('Acquire'), grants: v.pipe(v.array(grant), v.readonly()) });

/** Drain: instance → its server (hand-over). Finish their commits, then stop. */
export const drain = v.object({ type: v.literal('Drain'), grants: v.pipe(v.array(grant), v.readonly()) });

/** Drained: server → its instance (hand-over). They have stopped. */
export const drained = v.object({ type: v.literal('Drained'), grants: v.pipe(v.array(grant), v.readonly()) });

/** Lose: instance → its server (lease). Stop them at once. */
export const lose = v.object({ type: v.literal('Lose'), grants: v.pipe(v.array(grant), v.readonly()) });

/** Load: server → store (workload). The wake-up scan of an acquired shard. */
export const load = v.object({ type: v.literal('Load'), shard: count, token: count });

/** Commit: server → store (workload). The entity after one more step. */
export const commit = v.object({
  type: v.literal('Commit'),
  shard: count,
  token: count,
  entity: v.object(entity),
});

/** Stored: store → server (workload). The stored entity, and whether the token of the request is out of date. */
export const stored = v.object({
  type: v.literal('Stored'),
  shard: count,
  token: count,
  entity: v.object(entity),
  isFenced: v.boolean(),
});

export type AbstractEntity = v.InferOutput<typeof commit>['entity'];
export type WorkloadRequest = v.InferOutput<typeof load | typeof commit>;
export type StoredMessage = v.InferOutput<typeof stored>;
/** A shard, with the fencing token under which an instance owns it. */
export type ShardGrant = v.InferOutput<typeof grant>;
export type UpdateMessage = v.InferOutput<typeof update>;
export type TableMessage = v.InferOutput<typeof table>;
export type DrainedMessage = v.InferOutput<typeof drained>;
export type ShardCommand = v.InferOutput<typeof acquire | typeof drain | typeof lose>;
