import { type NodeView, type Property, restrictToRole, Sequence } from '@synod/protocol';
import { canonical, SequenceComparer } from '@synod/protocol/internal/values';
import { describeFirstPair } from '../../_shared/evidence.ts';
import type { RaftContext } from '../context.ts';
import { isInSnapshot, type Log, lastIndex, termAt } from '../log.ts';
import type { Entry } from '../messages.ts';

// Figure 3: what Raft guarantees at all times. A node that is down counts with its durable fields.

type Nodes = readonly NodeView<RaftContext>[];
type Server = NodeView<RaftContext>;

export const isLeader = ({ up, value }: NodeView<RaftContext>): boolean =>
  up && typeof value === 'object' && 'leader' in value;

/** Compares two entries. For the last entry of a snapshot, a server may know only the term. */
const sameEntry = (a: Entry | undefined, b: Entry | undefined): boolean =>
  a === b ||
  (a?.term === b?.term &&
    (isInSnapshot(a) || isInSnapshot(b) || (hasFieldsOf(a, b) && hasFieldsOf(b, a)) || canonical(a) === canonical(b)));

function hasFieldsOf(a: Entry | undefined, b: Entry | undefined): boolean {
  for (const field in b) if (!Object.is(a?.[field as keyof Entry], b[field as keyof Entry])) return false;
  return true;
}

/** Which entries two logs have in common, commands included. */
const logs = new SequenceComparer<Entry>(sameEntry);

/** Whether the first `length` entries of `a` are those of `b`. */
const isPrefix = (a: Log, b: Log, length: number): boolean =>
  length <= lastIndex(b) && new SequenceComparer<Entry>(sameEntry).agree([a, b], 0, 1, length);

/** Avoids `map`: once V8 optimises it, it returns another kind of array, and the callers are compiled again. */
function logsOf(nodes: Nodes): readonly Log[] {
  const all: Log[] = [];
  for (let at = 0; at < nodes.length; at++) all.push((nodes[at] as Server).context.log);
  return all;
}

const electionSafety = (nodes: Nodes): boolean => {
  const leaders = nodes.filter(isLeader);
  return leaders.length < 2 || new Set(leaders.map(({ context }) => context.currentTerm)).size === leaders.length;
};

/** The last index at which two logs have the same term. */
function lastSharedTerm(a: Log, b: Log): number {
  let index = Math.min(lastIndex(a), lastIndex(b));
  while (index > Math.max(a.start, b.start) && termAt(a, index) !== termAt(b, index)) index--;
  return index;
}

/** If two logs hold an entry with the same index and term, they are identical in all entries up through it. */
const logMatching = (nodes: Nodes): boolean => {
  const all = logsOf(nodes);
  return logs.everyPair(all, (one, other) => lastSharedTerm(all[one] as Log, all[other] as Log));
};

/**
 * A committed entry is in the logs of the leaders of all higher-numbered terms. What a node knows to be committed was
 * committed in its current term or before, so every leader of that term or a later one must have it.
 */
const leaderCompleteness = (nodes: Nodes): boolean => {
  if (!nodes.some(isLeader)) return true;
  const all = logsOf(nodes);
  return nodes.every((server, leader) => {
    if (!isLeader(server)) return true;
    const { currentTerm } = server.context;
    return nodes.every(
      ({ up, context }, index) =>
        !up || context.currentTerm > currentTerm || logs.agree(all, index, leader, context.commitIndex),
    );
  });
};

/** A crashed server has lost its applied state. */
const appliedBy = ({ up, context }: Server): number => (up ? context.lastApplied : 0);

/** No two servers apply different entries at the same index. */
const stateMachineSafety = (nodes: Nodes): boolean =>
  !nodes.some(appliedBy) ||
  logs.everyPair(logsOf(nodes), (one, other) =>
    Math.min(appliedBy(nodes[one] as Server), appliedBy(nodes[other] as Server)),
  );

/** As long as it leads a term, a leader never overwrites or deletes entries in its log; it only appends new entries. */
const leaderAppendOnly = (before: Server, after: Server): boolean =>
  !(isLeader(before) && isLeader(after) && before.context.currentTerm === after.context.currentTerm) ||
  // Skips the structure that the two logs share.
  Sequence.shared(before.context.log, after.context.log) === lastIndex(before.context.log) ||
  isPrefix(before.context.log, after.context.log, lastIndex(before.context.log));

/** Describes the first entry in which two logs differ, among the first `length` entries. */
const describeConflict = (
  nodes: Nodes,
  length: (one: Server, other: Server) => number,
  summarise: (one: string, other: string, index: number) => string,
) =>
  describeFirstPair(nodes, (one, other) => {
    const a = one.context.log;
    const b = other.context.log;
    for (let at = Math.max(a.start, b.start); at < length(one, other); at++) {
      if (sameEntry(a.at(at), b.at(at))) continue;
      const facts = [one, other].flatMap(({ actor, context }) => [
        { actor, label: 'term', value: context.currentTerm },
        { actor, label: `entry ${at + 1}`, value: context.log.at(at), isWrong: true },
      ]);
      return { summary: summarise(one.actor, other.actor, at + 1), facts };
    }
    return undefined;
  });

export const raftProperties: readonly Property<RaftContext>[] = [
  {
    name: 'Election Safety',
    about: 'At most one server is the leader of a term.',
    source: 'figure 3, §5.2',
    kind: 'always',
    holds: electionSafety,
    evidence: (nodes) =>
      describeFirstPair(
        nodes.filter(isLeader),
        (one, other) =>
          one.context.currentTerm === other.context.currentTerm &&
          `${one.actor} and ${other.actor} both lead term ${one.context.currentTerm}.`,
      ),
  },
  {
    name: 'Leader Append-Only',
    about: 'A leader never overwrites or deletes entries of its own log.',
    source: 'figure 3, §5.3',
    kind: 'step',
    holds: leaderAppendOnly,
  },
  {
    name: 'Log Matching',
    about: 'Two logs that have an entry of the same index and term are identical up to that entry.',
    source: 'figure 3, §5.3',
    kind: 'always',
    holds: logMatching,
    evidence: (nodes) =>
      describeConflict(
        nodes,
        (one, other) => lastSharedTerm(one.context.log, other.context.log),
        (one, other, index) =>
          `${one} and ${other} differ in entry ${index}, although their terms agree there or later.`,
      ),
  },
  {
    name: 'Leader Completeness',
    about: 'A committed entry is in the log of every later leader.',
    source: 'figure 3, §5.4',
    kind: 'always',
    holds: leaderCompleteness,
    evidence: (nodes) =>
      describeConflict(
        nodes,
        ({ up, context }, other) =>
          up && isLeader(other) && context.currentTerm <= other.context.currentTerm ? context.commitIndex : 0,
        (one, other, index) => `${one} has committed entry ${index}, but the leader ${other} does not have that entry.`,
      ),
  },
  {
    name: 'State Machine Safety',
    about: 'No two servers apply different entries at the same index.',
    source: 'figure 3, §5.4.3',
    kind: 'always',
    holds: stateMachineSafety,
    evidence: (nodes) =>
      describeConflict(
        nodes,
        (one, other) => (one.up && other.up ? Math.min(one.context.lastApplied, other.context.lastApplied) : 0),
        (one, other, index) => `${one} and ${other} have applied different entries at index ${index}.`,
      ),
  },
];

/** The same properties, for clusters that also have actors other than servers. */
export const serverProperties: readonly Property[] = raftProperties.map((property) =>
  restrictToRole('server', property),
);
