import { type Address, address, type CheckConfiguration, type Member, type NodeView } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import { type ChordContext, successorOf } from '../context.ts';
import { foreignEntries } from '../keys.ts';
import type { Item } from '../messages.ts';
import { successorListOf } from '../ring.ts';
import { idealRing, noKeyLost, ringInvariant, ringMembers, ringStructure } from './properties.ts';

/** Whether stabilize would change anything. Zave's proof of progress also counts only such steps. */
function isEffective(node: ChordContext, successor: ChordContext | undefined): boolean {
  if (!successor) return true;
  if (successor.predecessor.id !== node.self.id) return successor.notifier === null;
  return (
    successorListOf(node, [successor.self, ...successor.successors]) !== node.successors ||
    foreignEntries(successor).length > 0
  );
}

/** The node whose answer a timeout waits for. */
function awaited(node: ChordContext, timer: string): Address | null | undefined {
  if (timer.startsWith('lookup.')) return node.lookups[0]?.next[0]?.to;
  if (timer.endsWith('.checking')) return node.predecessor.address;
  return timer.endsWith('.leaving') ? successorOf(node).address : node.asked;
}

/**
 * Restricts timers to Zave's assumption that a live node is never considered dead. The ring must stay correct without
 * finger repair and merging.
 */
const timerMayFire: NonNullable<CheckConfiguration['timerMayFire']> = ({ actor, id }, nodes, network) => {
  if (id.endsWith('.waiting')) return false;
  const node = nodes.find((each) => each.actor === actor)?.context as ChordContext;
  if (id.endsWith('.joining')) return node.lookups.length === 0;
  const memberAt = (other: Address) => ringMembers(nodes.filter((each) => each.actor === other)).get(other);
  const isQuietWith = (other: Address) =>
    !network.inFlight.some(({ from, to }) => (from === actor && to === other) || (from === other && to === actor));
  if (id.endsWith('.idle')) {
    const { address: successor } = successorOf(node);
    return isEffective(node, memberAt(successor)) && isQuietWith(successor);
  }
  const other = awaited(node, id) as Address;
  return !memberAt(other) && isQuietWith(other);
};

/**
 * Nodes on the circle of 64 identifiers in the paper's figures: n8 has the identifier 8.
 * The first ones are the founders.
 */
function modelConfiguration(identifiers: readonly number[], founderCount: number, itemsOf32: readonly Item[] = []) {
  const ids = Object.fromEntries(identifiers.map((id) => [`n${id}`, id]));
  const founders = Object.keys(ids).slice(0, founderCount);
  const input = { founders, contacts: founders.slice(0, 2), ids, bits: 6, listLength: 2 };
  const members = Object.keys(ids).map(
    (node): Member => ({
      address: address('chord', node),
      role: 'node',
      input: node === 'n32' ? { ...input, items: itemsOf32 } : input,
    }),
  );
  return { members, network: { order: 'fifo' }, timerMayFire } as const;
}

/** The key has the identifier 24, as in the paper. */
const ITEMS = [{ key: 'key-12', value: 'value', version: 1 }];

export const models: readonly Model[] = [
  {
    name: 'join-and-crash',
    about: 'Four founders with two successors each. The other nodes join, and any one node may crash for good.',
    nodes: { default: 5, min: 5, max: 6 },
    configure: (count) => ({
      ...modelConfiguration([21, 8, 32, 48, 26, 29].slice(0, count), 4),
      faults: { crashes: 1, restarts: false },
      properties: [...ringInvariant, ...ringStructure, idealRing],
    }),
    expected: [
      { nodes: 5, distinct: 6_927, depth: 29 },
      { nodes: 6, distinct: 449_934, depth: 50 },
    ],
  },
  {
    name: 'join-and-leave',
    about: 'Three founders. The other nodes join, and one of them leaves at any time; a key moves to it and back.',
    nodes: { default: 4, min: 4, max: 5 },
    configure: (count) => ({
      ...modelConfiguration([21, 8, 32, 26, 29].slice(0, count), 3, ITEMS),
      network: { order: 'unordered' },
      requests: [{ to: 'chord@n26', event: { type: 'chord.leave' } }],
      properties: [
        ...ringInvariant,
        ...ringStructure,
        noKeyLost(ITEMS),
        {
          ...idealRing,
          holds: (nodes: readonly NodeView[]) => nodes.some(({ value }) => value === 'left') && idealRing.holds(nodes),
        },
      ],
    }),
    expected: [
      { nodes: 4, distinct: 3_313, depth: 32 },
      { nodes: 5, distinct: 393_265, depth: 54 },
    ],
  },
];
