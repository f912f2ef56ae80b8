import { type HashRing, hashRing, ownerOf } from '@synod/quorum';
import type { ShardGrant } from './messages.ts';
import type { OwnershipMember, OwnershipTable } from './table.ts';

/** Instances that computed different owners would pass a shard back and forth, so no release may change this key. */
export const ringOwnerOf = (ring: HashRing, shard: number): string => ownerOf(ring, `shard ${shard}`);

/** The id of the member that should own each shard, or null if all members are leaving. */
export function wantedOwners({ members, shards }: OwnershipTable): readonly (string | null)[] {
  const staying = members.filter(({ isLeaving }) => !isLeaving);
  const newest = Math.max(...staying.map(({ version }) => version));
  const rings = new Map<number, HashRing>();
  return shards.map(({ owner, version }, shard) => {
    const capable = staying.filter((member) => member.version >= Math.min(version, newest));
    if (capable.length <= 1) return capable[0]?.id ?? null;
    const ring = rings.get(version) ?? hashRing(capable.map(({ node }) => node));
    rings.set(version, ring);
    const node = ringOwnerOf(ring, shard);
    // A late update can bring back an earlier member of a node. It must not displace the current owner.
    const ids = capable.filter((member) => member.node === node).map(({ id }) => id);
    return ids.find((id) => id === owner) ?? (ids[0] as string);
  });
}

/** A request needs at least this version for a shard. The demand ends with the shard's token. */
export interface VersionDemand extends ShardGrant {
  readonly version: number;
}

/** The demands that are still open and that a member can meet, and the wanted owners under them. */
export function placeWithDemands({ members, shards }: OwnershipTable, all: readonly VersionDemand[]) {
  const demands = all.filter(({ shard, token, version }) => {
    const capable = members.filter((member) => member.version >= version);
    const isOpen = shards[shard]?.token === token && !capable.some(({ id }) => id === shards[shard]?.owner);
    return isOpen && capable.some(({ isLeaving }) => !isLeaving);
  });
  const raised = [...shards];
  for (const { shard, version } of demands) {
    const before = raised[shard];
    if (before && before.version < version) raised[shard] = { ...before, version };
  }
  return { demands, wanted: wantedOwners({ members, shards: raised }) };
}

/**
 * Whether no shard was assigned between two reads. A store that went back in time can give a token to a second owner.
 */
export const haveSameTokens = (a: OwnershipTable['shards'], b: OwnershipTable['shards']): boolean =>
  a === b ||
  (a.length === b.length &&
    a.every(({ token, owner }, shard) => token === b[shard]?.token && owner === b[shard].owner));

/** Whether two lists of members differ at most in their heartbeats. */
export const areSameMembers = (a: readonly OwnershipMember[], b: readonly OwnershipMember[]) =>
  a.length === b.length &&
  a.every(({ id, isLeaving }, index) => id === b[index]?.id && isLeaving === b[index].isLeaving);
