import { forgetting, replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import type { RaftContext } from '../context.ts';
import { isUpToDate, lastIndex } from '../log.ts';
import { act, appendEntries, guard, isCurrentTerm, seesHigherTerm, successReply } from '../rules.ts';
import { PROGRESS_GOAL } from './simulation.ts';

// Mistakes in figure 2 of which the paper warns and that real systems made, each in one guard, one action or one list
// of fields.

/** The highest index up to which `count` servers match the leader. */
const agreed = ({ log, matchIndex }: RaftContext, count: number): number =>
  [lastIndex(log), ...Object.values(matchIndex)].sort((a, b) => b - a)[count - 1] ?? 0;

/** Commits up to `index`, if that is an entry of the leader's term. */
export const commitTo = ({ log, currentTerm, commitIndex }: RaftContext, index: number) =>
  index > commitIndex && log.at(index - 1)?.term === currentTerm ? { change: { commitIndex: index } } : {};

const half = ({ peers }: RaftContext): number => Math.floor((peers.length + 1) / 2);

export const SAFETY_PROPERTIES = [
  'Election Safety',
  'Leader Append-Only',
  'Log Matching',
  'Leader Completeness',
  'State Machine Safety',
];

/** The property name under which the simulator reports a non-linearizable history. */
export const LINEARIZABILITY = 'Linearizability';

const crashing = { simulation: 'store', nodes: 3, faults: ['crash:high', 'drop', 'delay'], seeds: 100, seconds: 30 };
const troubled = {
  simulation: 'small-parts',
  nodes: 3,
  faults: ['partition:high', 'crash:high', 'drop:high', 'delay:high', 'reorder', 'duplicate'],
  seeds: 200,
  seconds: 30,
};

export const raftMutants: readonly Mutant[] = [
  {
    name: 'forgets-vote',
    mistake: 'A server loses votedFor in a crash, and can vote twice in a term.',
    source: 'figure 2: persistent state on all servers',
    role: 'server',
    mutate: forgetting('votedFor'),
    violates: SAFETY_PROPERTIES,
    check: { model: 'crashes', nodes: 3 },
  },
  {
    name: 'forgets-term',
    mistake: 'A server loses currentTerm in a crash, and can vote again in an earlier term.',
    source: 'figure 2: persistent state on all servers',
    role: 'server',
    mutate: forgetting('currentTerm'),
    violates: SAFETY_PROPERTIES,
    check: { model: 'crashes', nodes: 3 },
  },
  {
    name: 'acknowledges-before-durable',
    mistake: 'A server replies before its log is on disk, so a crash loses acknowledged entries.',
    source: 'figure 2: updated on stable storage before responding to RPCs',
    role: 'server',
    mutate: forgetting('log'),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY],
    check: { model: 'crashes', nodes: 3 },
    simulate: crashing,
  },
  {
    name: 'grants-without-up-to-date-check',
    mistake: 'A server votes for any candidate, even if its log lacks committed entries.',
    source: '§5.4.1',
    role: 'server',
    mutate: replacing({
      grantsVote: guard(
        'RequestVote',
        (server, vote) => isCurrentTerm(server, vote) && (server.votedFor ?? vote.from) === vote.from,
      ),
    }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY],
    check: { model: 'election', nodes: 3 },
    simulate: troubled,
  },
  {
    name: 'votes-by-length-alone',
    mistake: 'A longer log counts as more up-to-date, regardless of the term of its last entry.',
    source: '§5.4.1',
    role: 'server',
    mutate: replacing({
      grantsVote: guard(
        'RequestVote',
        (server, vote) =>
          isCurrentTerm(server, vote) &&
          (server.votedFor ?? vote.from) === vote.from &&
          (vote.lastLogIndex >= lastIndex(server.log) || isUpToDate(server.log, vote.lastLogIndex, vote.lastLogTerm)),
      ),
    }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY, 'Reads Are Confirmed'],
    check: { model: 'figure-8', nodes: 3 },
    simulate: { simulation: 'swarm', faults: ['all'], seeds: 200, seconds: 5 },
  },
  {
    name: 'commits-old-terms',
    mistake: 'A leader commits an entry of an earlier term by counting replicas.',
    source: '§5.4.2 and figure 8',
    role: 'server',
    mutate: replacing({
      advanceCommitIndex: act((server) => {
        const index = agreed(server, half(server) + 1);
        return index > server.commitIndex ? { change: { commitIndex: index } } : {};
      }),
    }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY],
    check: { model: 'figure-8', nodes: 3 },
  },
  {
    name: 'commits-by-half',
    mistake: 'A leader commits an entry that only half of the servers have.',
    source: '§5.3: a majority of the servers',
    role: 'server',
    mutate: replacing({
      advanceCommitIndex: act((server) => commitTo(server, agreed(server, half(server)))),
    }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY],
    check: { model: 'election', nodes: 3 },
    simulate: troubled,
  },
  {
    name: 'leads-by-half',
    mistake: 'A candidate becomes the leader with the votes of only half of the servers.',
    source: '§5.2: votes from a majority of the servers',
    role: 'server',
    mutate: replacing({ hasMajority: guard((server) => server.votesGranted.length >= half(server)) }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY],
    check: { model: 'election', nodes: 3 },
    simulate: troubled,
  },
  {
    name: 'counts-late-votes',
    mistake: 'A candidate counts votes from an earlier term.',
    source: '§5.2: votes in the same term',
    role: 'server',
    mutate: replacing({
      isVote: guard('RequestVoteReply', ({ peers }, reply) => reply.voteGranted && peers.includes(reply.from)),
    }),
    violates: SAFETY_PROPERTIES,
    check: { model: 'election', nodes: 3 },
  },
  {
    name: 'truncates-always',
    mistake: 'A follower truncates its log at prevLogIndex on each AppendEntries, even without a conflict.',
    source: 'figure 2, AppendEntries RPC, receiver, rule 3: only if an existing entry conflicts',
    role: 'server',
    mutate: replacing({
      appendEntries: act('AppendEntries', (server, event) => {
        const { prevLogIndex, entries, leaderCommit } = event;
        const commitIndex = Math.max(server.commitIndex, Math.min(leaderCommit, prevLogIndex + entries.length));
        const log = server.log.take(prevLogIndex).append(entries);
        return { change: { log, commitIndex }, reply: successReply(server, event) };
      }),
    }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY, PROGRESS_GOAL],
    simulate: troubled,
  },
  {
    name: 'commits-what-it-lacks',
    mistake: 'A follower copies leaderCommit without checking whether it has those entries.',
    source: 'figure 2, AppendEntries RPC, receiver, rule 5: min(leaderCommit, index of last new entry)',
    role: 'server',
    mutate: replacing({
      appendEntries: act('AppendEntries', (server, event) => {
        const commitIndex = Math.max(server.commitIndex, event.leaderCommit);
        return { change: { ...appendEntries(server, event), commitIndex }, reply: successReply(server, event) };
      }),
    }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY],
    check: { model: 'replication', nodes: 3 },
    simulate: troubled,
  },
  {
    name: 'forgets-to-step-down',
    mistake: 'A leader ignores messages with a higher term instead of stepping down.',
    source: '§5.1: a leader that discovers that its term is out of date reverts to follower',
    role: 'server',
    mutate: replacing({
      seesHigherTerm: guard((server, event) => server.leader !== server.self && seesHigherTerm(server, event)),
    }),
    violates: [PROGRESS_GOAL],
    simulate: { simulation: 'small-parts', nodes: 3, faults: ['partition:high'], seeds: 20, seconds: 30 },
  },
];
