import { QuorumError } from './error.ts';
import { checkEnumerationLimit, isQuorum, MAX_ENUMERATED_MEMBERS, quorumsOf } from './quorum.ts';
import { membersOf, type Node, type QuorumSystem } from './system.ts';

/** Read quorums and write quorums. Every read quorum must intersect every write quorum. */
export interface ReadWrite {
  readonly read: QuorumSystem;
  readonly write: QuorumSystem;
}

/** A quorum of the first system and one of the second without a common member. */
export type DisjointQuorums = readonly [a: readonly Node[], b: readonly Node[]];

/**
 * Finds two quorums that do not intersect: the first such pair in the order of `quorumsOf`, or undefined when there is
 * none.
 * @throws QuorumError `QUORUM_TOO_LARGE` when the answer requires listing all quorums of more than 20 members.
 */
export function disjointQuorums(a: QuorumSystem, b: QuorumSystem): DisjointQuorums | undefined {
  const ours = counted(a);
  const theirs = counted(b);
  if (ours && theirs && meets(ours, theirs)) return undefined;
  checkEnumerationLimit(membersOf({ kind: 'joint', systems: [a, b] }));
  const all = membersOf(b);
  for (const quorum of quorumsOf(a)) {
    // Every superset of a quorum is a quorum, so it is enough to test all remaining members at once.
    const left = new Set(all.filter((node) => !quorum.includes(node)));
    if (isQuorum(b, left)) return [quorum, quorumsOf(b).find((each) => each.every((node) => left.has(node))) ?? []];
  }
  return undefined;
}

/** Whether every quorum of `a` intersects every quorum of `b`. Throws as `disjointQuorums` does. */
export function intersects(a: QuorumSystem, b: QuorumSystem): boolean {
  const ours = counted(a);
  const theirs = counted(b);
  return ours && theirs ? meets(ours, theirs) : disjointQuorums(a, b) === undefined;
}

/**
 * Combines read and write quorums, after checking that every read quorum intersects every write quorum.
 * For mutual exclusion or votes, where the quorums of one system must intersect each other, pass it for both.
 * @throws QuorumError `QUORUM_DISJOINT`, with two disjoint quorums in `details`. Also throws as `disjointQuorums` does.
 */
export function readWrite(read: QuorumSystem, write: QuorumSystem): ReadWrite {
  if (intersects(read, write)) return { read, write };
  const isSmall = membersOf({ kind: 'joint', systems: [read, write] }).length <= MAX_ENUMERATED_MEMBERS;
  const [a, b] = isSmall ? (disjointQuorums(read, write) ?? []) : [];
  throw new QuorumError(
    'QUORUM_DISJOINT',
    `${a && b ? `Read quorum {${a}} and write quorum {${b}} do` : 'Some read and write quorums do'} not intersect; require more members for one of them.`,
    { read: a, write: b },
  );
}

/** A quorum system in which any `need` members form a quorum. */
interface Counted {
  readonly members: readonly Node[];
  readonly need: number;
}

function counted(system: QuorumSystem): Counted | undefined {
  if (system.kind === 'majority') return { members: system.members, need: Math.floor(system.members.length / 2) + 1 };
  if (system.kind !== 'weighted') return undefined;
  const votes = Object.values(system.votes);
  const each = votes[0] ?? 0;
  return each > 0 && votes.every((count) => count === each)
    ? { members: Object.keys(system.votes), need: Math.ceil(system.need / each) }
    : undefined;
}

/**
 * Whether all quorums intersect. Each quorum first uses members that the other system lacks; they must overlap if too
 * few shared members remain for both.
 */
function meets(a: Counted, b: Counted): boolean {
  const theirs = new Set(b.members);
  const shared = a.members.filter((node) => theirs.has(node)).length;
  const beyond = ({ members, need }: Counted): number => Math.max(0, need - (members.length - shared));
  return beyond(a) + beyond(b) > shared;
}
