import { type Address, nextRandom, nodeOf, peerAddresses, type RandomState } from '@synod/protocol';

/** The peers of an actor. The list may include the actor itself, so that all nodes can share one list. */
export interface GossipPeers {
  readonly all: readonly Address[];
  /** The actor's own index in the list, or −1. */
  readonly selfAt: number;
  /** Whether the list names all members. */
  readonly isComplete?: boolean;
}

export function peersOf(peers: readonly string[], self: Address): GossipPeers {
  const all = peerAddresses(peers, self, { withSelf: true });
  return { all, selfAt: all.indexOf(self) };
}

export const hasPeers = ({ all, selfAt }: GossipPeers): boolean => all.length > (selfAt < 0 ? 0 : 1);

/** Caches the nodes of each list of peers. */
const nodeSets = new WeakMap<GossipPeers['all'], ReadonlySet<string>>();

export function isPeer({ all }: GossipPeers, node: string): boolean {
  const nodes = nodeSets.get(all) ?? new Set(all.map(nodeOf));
  nodeSets.set(all, nodes);
  return nodes.has(node);
}

/** The context fields needed to draw peers. */
interface Drawing {
  readonly peers: GossipPeers;
  readonly random: RandomState;
}

/**
 * Draws `count` different peers, or all if there are fewer, and returns the generator's next state. If all peers are
 * selected, the generator does not advance, which keeps the checker's state space small.
 */
export function drawPeers({ peers, random }: Drawing, count: number): readonly [readonly Address[], RandomState] {
  const { all, selfAt } = peers;
  const size = selfAt < 0 ? all.length : all.length - 1;
  const at = (index: number): Address => all[selfAt >= 0 && index >= selfAt ? index + 1 : index] as Address;
  if (count >= size) return [Array.from({ length: size }, (_, index) => at(index)), random];
  // Floyd's sampling: `count` draws, however many peers there are.
  const drawn = new Set<number>();
  let state = random;
  for (let last = size - count; last < size; last++) {
    const [value, next] = nextRandom(state);
    state = next;
    const index = Math.floor(value * (last + 1));
    drawn.add(drawn.has(index) ? last : index);
  }
  return [[...drawn].map(at), state];
}
