// The ownership table, which the store of the entities keeps.
// It needs no clock: instances time each other's heartbeats.

/** A process that can own shards. */
export interface OwnershipMember {
  /** Differs for each start of a process. */
  readonly id: string;
  readonly node: string;
  /** Where its transport listens, if that has URLs. */
  readonly url: string | null;
  /** The version of its entities' machine. */
  readonly version: number;
  /** A fingerprint of that machine's chart. The protocol only passes it on. */
  readonly chart?: string;
  /** The others may evict it once its heartbeat has not changed for this many milliseconds. */
  readonly leaseMs: number;
  /** Increases with each of its updates. */
  readonly heartbeat: number;
  /** Whether it is handing its shards over, and takes no more. */
  readonly isLeaving: boolean;
}

export interface ShardOwner {
  /** The id of a member. The shard is free if no member has this id. */
  readonly owner: string | null;
  /** The fencing token. It increases with each assignment, and a commit must name the current one. */
  readonly token: number;
  /** The highest machine version of all its owners so far. Older machines may be unable to read its entities. */
  readonly version: number;
}

/** The members, and the owner of each shard. A store keeps one for each table of entities. */
export interface OwnershipTable {
  /** In the order of their ids. */
  readonly members: readonly OwnershipMember[];
  readonly shards: readonly ShardOwner[];
}

/**
 * A member's heartbeat, with the changes that it asks for.
 * Each change is a compare-and-set, so late and repeated updates are harmless.
 */
export interface OwnershipUpdate {
  /** Added or replaced, unless the table has it with the same or a later heartbeat. */
  readonly member: OwnershipMember;
  /** Members to remove if they still have this heartbeat. A member that leaves names itself. */
  readonly evict: readonly Pick<OwnershipMember, 'id' | 'heartbeat'>[];
  /** New owners for shards that still have this `token`, at most one for each shard. */
  readonly assign: readonly (ShardOwner & { readonly shard: number })[];
}

/** The table that a store starts with: it has no members, and all shards are free. */
export const emptyOwnershipTable = (shards: number): OwnershipTable => ({
  members: [],
  shards: Array.from({ length: shards }, () => ({ owner: null, token: 0, version: 0 })),
});

/** Returns the table after an update. A store must read, update and write the table atomically. */
export function updateOwnership(table: OwnershipTable, { member, evict, assign }: OwnershipUpdate): OwnershipTable {
  const newest = table.members.find(({ id, heartbeat }) => id === member.id && heartbeat >= member.heartbeat) ?? member;
  const members = [...table.members.filter(({ id }) => id !== member.id), newest]
    .filter(({ id, heartbeat }) => !evict.some((each) => each.id === id && each.heartbeat === heartbeat))
    .sort((a, b) => (a.id < b.id ? -1 : 1));
  if (assign.length === 0) return { members, shards: table.shards };
  const shards = [...table.shards];
  for (const { shard, owner, token, version } of assign) {
    const before = shards[shard];
    if (before?.token === token)
      shards[shard] = { owner, token: token + 1, version: Math.max(before.version, version) };
  }
  return { members, shards };
}
