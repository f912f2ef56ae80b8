import { hashRing, ownerOf } from '@synod/quorum';

// Assigns keys to shards and shards to nodes. Stored data depends on `shardsOfKeys`, so its results must never
// change.

export const MAX_SHARDS = 256;

/** The function from a key to its shard: the shards are the nodes of a ring of consistent hashing. */
export function shardsOfKeys(count: number): (key: string) => number {
  const ring = hashRing(numbersBelow(count).map(String), { virtualNodes: 512 });
  return (key) => Number(ownerOf(ring, key));
}

export const numbersBelow = (count: number): number[] => Array.from({ length: count }, (_, at) => at);

export const withoutNodes = (nodes: readonly string[], others: readonly string[]): string[] =>
  nodes.filter((node) => !others.includes(node));

export const sortedUnion = (...lists: readonly (readonly string[])[]): string[] => [...new Set(lists.flat())].sort();

/** Counts replicas or leaderships per node. */
class Loads {
  readonly #loads = new Map<string, number>();

  of(node: string): number {
    return this.#loads.get(node) ?? 0;
  }

  add(node: string, count = 1): string {
    this.#loads.set(node, this.of(node) + count);
    return node;
  }

  /** The least loaded node; the first one on a tie. */
  least(nodes: readonly string[]): string {
    return nodes.reduce((best, node) => (this.of(node) < this.of(best) ? node : best));
  }

  most(nodes: readonly string[]): string {
    return nodes.reduce((best, node) => (this.of(node) > this.of(best) ? node : best));
  }
}

/**
 * Assigns each shard to `replicas` of the `nodes`, so that shard counts per node differ by at most one. Existing
 * replicas stay in place where possible. A hash ring would be uneven for as few as eight shards.
 */
export function placeReplicas(
  before: readonly (readonly string[])[],
  nodes: readonly string[],
  replicas: number,
): string[][] {
  const loads = new Loads();
  const shards = before.map((held) => held.filter((node) => nodes.includes(node)).map((node) => loads.add(node)));
  for (const held of shards)
    while (held.length < Math.min(replicas, nodes.length)) held.push(loads.add(loads.least(withoutNodes(nodes, held))));
  for (;;) {
    const from = loads.most(nodes);
    const to = loads.least(nodes);
    if (loads.of(from) - loads.of(to) <= 1) return shards.map((held) => held.sort());
    // `from` has more shards than `to`, so one can move. Prefer the shard that has lost the fewest of its replicas.
    const kept = (held: string[]) => held.filter((node) => before[shards.indexOf(held)]?.includes(node)).length;
    const movable = shards.filter((held) => held.includes(from) && !held.includes(to));
    const held = movable.reduce((best, each) => (kept(each) > kept(best) ? each : best));
    held[held.indexOf(loads.add(from, -1))] = loads.add(to);
  }
}

/** For each shard, the node that should lead it, so that all nodes lead about as many. */
export function preferredLeaders(shards: readonly (readonly string[])[]): string[] {
  const loads = new Loads();
  const leaders = shards.map((nodes) => loads.add(loads.least(nodes)));
  // A second pass corrects choices that were made before the later ones were known.
  return shards.map((nodes, shard) => loads.add(loads.least([loads.add(leaders[shard] as string, -1), ...nodes])));
}
