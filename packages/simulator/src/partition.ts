import type { PartitionShape } from './faults.ts';

/**
 * Whether a partition blocks messages from one node to another. It is a function because there are too many pairs to
 * list.
 */
export type LinkCut = (from: number, to: number) => boolean;

type Nodes = ReadonlySet<number>;

/** Blocks both directions between two sets of nodes. */
const between =
  (left: Nodes, right: Nodes): LinkCut =>
  (from, to) =>
    (left.has(from) && right.has(to)) || (right.has(from) && left.has(to));

/** A partition in terms of node indices: separate groups, a ring in which only neighbours connect, or a one-way cut. */
export type ResolvedPartition =
  | { readonly groups: readonly (readonly number[])[] }
  | { readonly ring: readonly number[] }
  | { readonly from: readonly number[]; readonly to: readonly number[] };

/**
 * Resolves a partition's node names with `index`. Only the `movable` nodes are affected; the others reach every node.
 */
export function resolvePartition(
  shape: PartitionShape,
  index: (node: string) => number,
  movable: readonly number[],
): ResolvedPartition {
  const indices = (nodes: readonly string[]): number[] =>
    [...new Set(nodes.map(index))].filter((node) => movable.includes(node));
  const others = (node: number): number[] => movable.filter((each) => each !== node);
  switch (shape.shape) {
    case 'isolate':
      return { groups: [indices([shape.node]), others(index(shape.node))] };
    case 'groups':
      return { groups: shape.groups.map(indices) };
    case 'bridge': {
      const bridge = index(shape.bridge);
      return { groups: [shape.left, shape.right].map((side) => indices(side).filter((node) => node !== bridge)) };
    }
    case 'ring':
      return { ring: indices(shape.order) };
    case 'oneWay': {
      const to = indices(shape.to);
      // A node is never cut off from itself.
      return { from: indices(shape.from).filter((node) => to.length > 1 || node !== to[0]), to };
    }
    case 'majorityWithoutLeader': {
      // The leader and the nodes that it still reaches are one short of a majority.
      const kept = Math.max(0, Math.floor(movable.length / 2) - 1);
      return { groups: [indices([shape.leader]), others(index(shape.leader)).slice(kept)] };
    }
  }
}

/** Returns the predicate for the links that a partition blocks. */
export function blockedLinksOf(partition: ResolvedPartition): LinkCut {
  if ('ring' in partition) return ring(partition.ring);
  if ('from' in partition) {
    const from = new Set(partition.from);
    const to = new Set(partition.to);
    return (source, target) => from.has(source) && to.has(target);
  }
  const groups = partition.groups.map((group): Nodes => new Set(group));
  const cuts = groups.flatMap((group, at) => groups.slice(at + 1).map((other) => between(group, other)));
  return (from, to) => cuts.some((cut) => cut(from, to));
}

/** Blocks all pairs that are not neighbours in the ring. */
function ring(order: readonly number[]): LinkCut {
  const places = new Map(order.map((node, place) => [node, place]));
  const last = order.length - 1;
  return (from, to) => {
    const a = places.get(from);
    const b = places.get(to);
    if (a === undefined || b === undefined) return false;
    const distance = Math.abs(a - b);
    return distance !== 1 && distance !== last;
  };
}
