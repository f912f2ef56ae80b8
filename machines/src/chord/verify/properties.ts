import { type Address, inRole, type NodeView } from '@synod/protocol';
import type { StateProperty } from '@synod/protocol/internal/define';
import { canonical } from '@synod/protocol/internal/values';
import { describeFirst, listOf } from '../../_shared/evidence.ts';
import type { ChordContext } from '../context.ts';
import { idealFingers, idealNeighbours, sortClockwise } from '../ideal.ts';
import { type ChordPeer, isBetween } from '../identifiers.ts';
import { foreignEntries } from '../keys.ts';
import type { Item } from '../messages.ts';

type Members = ReadonlyMap<Address, ChordContext>;

/** The nodes that are up, have joined, and have not left. */
export const ringMembers = (nodes: readonly NodeView[]): Members =>
  new Map(
    inRole<ChordContext>(nodes, 'node')
      .filter(({ up, context }) => up && context.isMember)
      .map(({ actor, context }) => [actor, context]),
  );

/** The first live node of a member's list. */
function bestSuccessor(members: Members, member: ChordContext): ChordContext | undefined {
  const best = member.successors.find(({ address }) => members.has(address));
  return members.size === 1 ? member : best && members.get(best.address);
}

/** The members visited from `start` by repeatedly following the first live successor, in order. */
function reachedFrom(members: Members, start: ChordContext): readonly ChordContext[] {
  const reached: ChordContext[] = [];
  for (let at = bestSuccessor(members, start); at && !reached.includes(at); at = bestSuccessor(members, at))
    reached.push(at);
  return reached;
}

const ringOf = (members: Members) => [...members.values()].filter((each) => reachedFrom(members, each).includes(each));

const skips = ({ self, successors }: ChordContext, { id }: ChordPeer): boolean =>
  successors.some((next, at) => isBetween((successors[at - 1] ?? self).id, id, next.id));

const successorsOf = ({ successors }: ChordContext): string => listOf(successors.map(({ address }) => address));

const blameDeadEnd = (member: ChordContext, members: Members) =>
  !bestSuccessor(members, member) &&
  `${member.self.address} has no live successor: it knows only ${successorsOf(member)}.`;

function blameSkip(member: ChordContext, members: Members): string | false {
  const skipped = [...members.values()].flatMap(({ self }) => (skips(member, self) ? self.address : []));
  return skipped.length > 0 && `The successor list of ${member.self.address} skips ${listOf(skipped)}.`;
}

const always = (
  name: string,
  about: string,
  source: string,
  holds: (all: ChordContext[], members: Members) => boolean,
  blame: (member: ChordContext, members: Members) => string | false,
): StateProperty => ({
  name,
  about,
  source,
  kind: 'always',
  holds: (nodes) => {
    const members = ringMembers(nodes);
    return holds([...members.values()], members);
  },
  evidence: (nodes) => {
    const members = ringMembers(nodes);
    const summary = describeFirst(members.values(), (member) => blame(member, members));
    const facts = nodes.map(({ actor, up }) => {
      const member = members.get(actor);
      if (!member) return up ? { actor, label: 'in the ring', value: 'no' } : { actor, label: 'state', value: 'down' };
      return { actor, label: 'successors', value: successorsOf(member), isWrong: blame(member, members) !== false };
    });
    return { summary: summary ?? `The ring has ${members.size} members.`, facts };
  },
});

/** Zave's inductive invariant. */
export const ringInvariant = [
  always(
    'One Live Successor',
    'Every member of the ring has a live member in its list of successors.',
    "Zave's invariant: each member has a live node in its successor list",
    (all, members) => all.every((member) => bestSuccessor(members, member)),
    blameDeadEnd,
  ),
  always(
    'Sufficient Principals',
    'The members that no successor list skips outnumber the entries of one list.',
    "Zave's invariant: at least r + 1 members are skipped by no successor list",
    (all) => {
      const principals = all.filter(({ self }) => !all.some((member) => skips(member, self)));
      return all.every(({ listLength }) => principals.length > listLength);
    },
    blameSkip,
  ),
];

/** The structural properties that follow from the invariant. */
export const ringStructure = [
  always(
    'One Ordered Ring',
    'The first live successors form exactly one ring, in the order of identifiers.',
    'Zave: the first live successors form exactly one ring, in the order of identifiers',
    (_, members) => {
      const ring = ringOf(members);
      const skipsNone = (member: ChordContext) => {
        const next = bestSuccessor(members, member) as ChordContext;
        return !ring.some(({ self }) => isBetween(member.self.id, self.id, next.self.id));
      };
      return ring.length > 0 && ring.every(skipsNone);
    },
    (member, members) => blameDeadEnd(member, members) || blameSkip(member, members),
  ),
  always(
    'Connected Appendages',
    'Every member reaches the ring by following live successors.',
    'Zave: each member reaches the ring',
    (all, members) => {
      const ring = ringOf(members);
      return all.every((member) => reachedFrom(members, member).some((each) => ring.includes(each)));
    },
    blameDeadEnd,
  ),
];

export const noKeyLost = (items: readonly Item[]): StateProperty => ({
  name: 'No Key Lost',
  about: 'Every key is stored on some node at all times.',
  source: 'Stoica et al.: while keys move, each is on the disk of some node',
  kind: 'always',
  holds: (nodes) => {
    const held = new Set(
      inRole<ChordContext>(nodes, 'node').flatMap(({ context }) => context.entries.map(({ key }) => key)),
    );
    return items.every(({ key }) => held.has(key));
  },
  evidence: (nodes) => {
    const held = inRole<ChordContext>(nodes, 'node').flatMap(({ context }) => context.entries.map(({ key }) => key));
    return describeFirst(items, ({ key }) => !held.includes(key) && `No node stores the key ${key}.`);
  },
});

function allMembers(nodes: readonly NodeView[], holds: (member: ChordContext, ring: readonly ChordPeer[]) => boolean) {
  const all = [...ringMembers(nodes).values()];
  const ring = sortClockwise(all.map(({ self }) => self));
  return all.every((member) => holds(member, ring));
}

export const idealRing: StateProperty = {
  name: 'Ideal',
  about: 'In the end, every member has the right predecessor, successors and keys.',
  source: 'Zave: all successor lists and predecessors become correct; each key reaches its successor',
  kind: 'eventually',
  holds: (nodes) =>
    !nodes.some(({ up, value }) => up && (value === 'joining' || value === 'leaving')) &&
    allMembers(nodes, (member, ring) => {
      const { self, predecessor, successors, listLength } = member;
      const isInPlace =
        canonical({ predecessor, successors }) === canonical(idealNeighbours(ring, self.id, listLength));
      return isInPlace && foreignEntries(member).length === 0;
    }),
  evidence: (nodes) => {
    const all = [...ringMembers(nodes).values()];
    const ring = sortClockwise(all.map(({ self }) => self));
    return describeFirst(all, (member) => {
      const actor = member.self.address;
      const [actual, ideal] = [member, idealNeighbours(ring, member.self.id, member.listLength)].map(
        ({ predecessor, successors }) =>
          `predecessor ${predecessor?.address ?? 'none'}, successors ${listOf(successors.map(({ address }) => address))}`,
      );
      const facts = [
        { actor, label: 'has', value: actual, isWrong: true },
        { actor, label: 'should have', value: ideal },
      ];
      return actual !== ideal && { summary: `${actor} is left with wrong neighbours: ${actual}.`, facts };
    });
  },
};

export const hasIdealFingers = (nodes: readonly NodeView[]): boolean =>
  allMembers(
    nodes,
    ({ self, fingers, bits }, ring) => canonical(fingers) === canonical(idealFingers(ring, self.id, bits)),
  );
