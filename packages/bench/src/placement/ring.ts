import { upTo } from '@synod/protocol';
import { type HashRing, hashRing, ownerOf, replicasOf, withNode, withoutNode } from '@synod/quorum';
import TheirRing from 'hashring';
import { max, mean, median, quantile } from 'simple-statistics';
import { formatBenchTable, formatNumber } from '../membership/table.ts';
import type { PlacementBenchOptions } from './part.ts';

const named = (what: string, count: number, seed: number) => upTo(count).map((index) => `${what}-${seed}-${index}`);

/** Keys per node with and without virtual nodes, at the size used in the paper on Chord. */
export function measureBalance({ seed, quick, progress }: PlacementBenchOptions) {
  const nodes = named('node', quick ? 300 : 10_000, seed);
  const keys = named('key', 100 * nodes.length, seed);
  const figures = [1, 2, 5, 10, 20, 160].map((virtualNodes) => {
    progress(`balance: ${virtualNodes} virtual nodes`);
    const ring = hashRing(nodes, { virtualNodes });
    const owned = new Map(nodes.map((node) => [node, 0]));
    for (const owner of keys.map((key) => ownerOf(ring, key))) owned.set(owner, (owned.get(owner) as number) + 1);
    const counts = [...owned.values()];
    return { virtualNodes, p1: quantile(counts, 0.01), p99: quantile(counts, 0.99), most: max(counts) };
  });
  const rows = figures.map((row) => Object.values(row).map((count) => count.toFixed(0)));
  const head = ['virtual nodes', '1st percentile', '99th percentile', 'most'];
  return {
    figures,
    text: `Keys per node: ${keys.length} keys on ${nodes.length} nodes\n${formatBenchTable(head, rows)}`,
  };
}

/** How many keys change their owner when one node comes or goes. */
export function measureKeyMovement({ seed, quick, progress }: PlacementBenchOptions) {
  const keys = named('key', quick ? 2_000 : 100_000, seed);
  const figures = (quick ? [10] : [10, 100, 1_000]).flatMap((count) => {
    progress(`movement: ${count} nodes`);
    const nodes = named('node', count, seed);
    const ring = hashRing(nodes);
    const before = keys.map((key) => ownerOf(ring, key));
    const row = (
      change: string,
      among: number,
      changing: string[],
      apply: (ring: HashRing, node: string) => HashRing,
    ) => {
      let betweenOthers = 0;
      const moved = changing.map((node) => {
        const after = apply(ring, node);
        const moves = keys.map((key, at) => [before[at], ownerOf(after, key)]).filter(([from, to]) => from !== to);
        betweenOthers += moves.filter((move) => !move.includes(node)).length;
        return moves.length;
      });
      return { change, nodes: count, moved: mean(moved), expected: keys.length / among, betweenOthers };
    };
    return [
      row('comes', count + 1, named('new', 8, seed), withNode),
      row('goes', count, nodes.slice(0, 8), withoutNode),
    ];
  });
  const rows = figures.map((row) => [
    row.change,
    `${row.nodes}`,
    formatNumber(row.moved),
    formatNumber(row.expected),
    `${row.betweenOthers}`,
  ]);
  const head = ['a node', 'nodes before', 'keys that move', 'K/N', 'between other nodes'];
  return { figures, text: `Keys that move, of ${keys.length}: mean of 8 changes\n${formatBenchTable(head, rows)}` };
}

function perSecond(keys: readonly string[], lookUp: (key: string) => unknown): number {
  const start = performance.now();
  for (const key of keys) lookUp(key);
  return (1000 * keys.length) / (performance.now() - start);
}

/**
 * Lookups per second compared with npm's `hashring`. Both have 160 points for each node, and are measured
 * alternately.
 */
export function measureLookups({ seed, quick, progress }: PlacementBenchOptions) {
  const nodes = named('node', quick ? 10 : 100, seed);
  const distinct = named('key', quick ? 1_000 : 200_000, seed);
  const ours = hashRing(nodes);
  const theirs = new TheirRing(nodes);
  const owner = [(key: string) => ownerOf(ours, key), (key: string) => theirs.get(key)] as const;
  const cases = [
    ['owner, distinct keys', distinct, ...owner],
    // These fit into the cache of `hashring`.
    ['owner, the same 1000 keys', distinct.map((_, at) => distinct[at % 1_000] as string), ...owner],
    ['3 replicas', distinct, (key: string) => replicasOf(ours, key, 3), (key: string) => theirs.range(key, 3)],
  ] as const;
  const figures = cases.map(([lookup, keys, synod, hashring]) => {
    progress(`lookups: ${lookup}`);
    const rounds = upTo(5).map(() => [perSecond(keys, synod), perSecond(keys, hashring)] as const);
    return { lookup, synod: median(rounds.map(([rate]) => rate)), hashring: median(rounds.map(([, rate]) => rate)) };
  });
  const rows = figures.map(({ lookup, synod, hashring }) => [
    lookup,
    ...[synod, hashring, synod / hashring].map(formatNumber),
  ]);
  const head = ['lookup', 'Synod', 'hashring', 'ratio'];
  return {
    figures,
    text: `Lookups per second among ${nodes.length} nodes: median of 5 rounds\n${formatBenchTable(head, rows)}`,
  };
}
