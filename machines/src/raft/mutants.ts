import { type Address, forgetting, type Mutant, replacing, Sequence } from '@synod/protocol';
import { Map as immutableMap } from 'immutable';
import {
  applyEntries,
  type KeyValueCommand,
  keyValue,
  type Replicated,
  type StateMachine,
  save,
} from '../_shared/replicated/index.ts';
import { agreedIn, configurationOf } from './configuration.ts';
import type { RaftContext } from './context.ts';
import { endOfLease } from './extensions/leases.ts';
import { answerTo } from './extensions/reads.ts';
import { isUpToDate, lastIndex } from './log.ts';
import { act, appendEntries, appended, guard, isCurrent, seesHigherTerm } from './rules.ts';
import { PROGRESS, PROGRESS_WHILE_DEAF } from './simulation.ts';

// Mistakes of which the paper warns and that real systems made, each in one guard, one action or one list of fields.

/** How far `count` servers agree with the leader. */
const agreed = ({ log, matchIndex }: RaftContext, count: number): number =>
  [lastIndex(log), ...Object.values(matchIndex)].sort((a, b) => b - a)[count - 1] ?? 0;

/** Commits up to `index`, if that is an entry of the leader's term. */
const commitTo = ({ log, currentTerm, commitIndex }: RaftContext, index: number) =>
  index > commitIndex && log.at(index - 1)?.term === currentTerm ? { change: { commitIndex: index } } : {};

/** A snapshot of `replicated` that claims to include the entries up to `index`. */
const snapshotOf = ({ log }: RaftContext, replicated: Replicated, index: number) => ({
  change: {
    snapshot: Sequence.from(save(keyValue as unknown as StateMachine, replicated) ?? []),
    lastIncludedIndex: index,
    log: log.drop(index - 1),
    sinceSnapshot: 0,
  },
});

/** Answers all reads that wait. */
const answerAtOnce = act((server) => ({
  change: { reads: [] },
  send: server.reads.map((read) => answerTo(keyValue as unknown as StateMachine, server, read)),
}));

const half = ({ peers }: RaftContext): number => Math.floor((peers.length + 1) / 2);

/** The sessions without a memory of what was answered. */
const withoutResponses = ({ state, sessions }: Replicated): Replicated => ({
  state,
  sessions: sessions.map(() => ({ answeredBelow: 0, responses: immutableMap() })),
});

const SAFETY = ['Election Safety', 'Leader Append-Only', 'Log Matching', 'Leader Completeness', 'State Machine Safety'];

/** What the simulator calls a history that no single object could have. */
const LINEARIZABILITY = 'Linearizability';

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
    violates: SAFETY,
    check: { model: 'crashes', nodes: 3 },
  },
  {
    name: 'forgets-term',
    mistake: 'A server loses currentTerm in a crash, and can vote again in an earlier term.',
    source: 'figure 2: persistent state on all servers',
    role: 'server',
    mutate: forgetting('currentTerm'),
    violates: SAFETY,
    check: { model: 'crashes', nodes: 3 },
  },
  {
    name: 'acknowledges-before-durable',
    mistake: 'A server replies before its log is on disk, so a crash loses acknowledged entries.',
    source: 'figure 2: updated on stable storage before responding to RPCs',
    role: 'server',
    mutate: forgetting('log'),
    violates: [...SAFETY, LINEARIZABILITY],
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
        (server, vote) => isCurrent(server, vote) && (server.votedFor ?? vote.from) === vote.from,
      ),
    }),
    violates: [...SAFETY, LINEARIZABILITY],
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
          isCurrent(server, vote) &&
          (server.votedFor ?? vote.from) === vote.from &&
          (vote.lastLogIndex >= lastIndex(server.log) || isUpToDate(server.log, vote.lastLogIndex, vote.lastLogTerm)),
      ),
    }),
    violates: [...SAFETY, LINEARIZABILITY],
    check: { model: 'figure-8', nodes: 3 },
    simulate: troubled,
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
    violates: [...SAFETY, LINEARIZABILITY],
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
    violates: [...SAFETY, LINEARIZABILITY],
    check: { model: 'election', nodes: 3 },
    simulate: troubled,
  },
  {
    name: 'leads-by-half',
    mistake: 'A candidate becomes the leader with the votes of only half of the servers.',
    source: '§5.2: votes from a majority of the servers',
    role: 'server',
    mutate: replacing({ hasMajority: guard((server) => server.votesGranted.length >= half(server)) }),
    violates: [...SAFETY, LINEARIZABILITY],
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
    violates: SAFETY,
    check: { model: 'election', nodes: 3 },
  },
  {
    name: 'counts-pre-votes',
    mistake: 'A candidate counts the servers that said they would vote for it as votes.',
    source: 'dissertation §9.6: a pre-vote is no vote',
    role: 'server',
    mutate: replacing({
      startElection: act(({ self, currentTerm }) => ({
        change: { currentTerm: currentTerm + 1, votedFor: self, leader: null },
      })),
    }),
    violates: SAFETY,
    check: { model: 'pre-vote', nodes: 3 },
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
        return { change: { log, commitIndex }, reply: appended(server, event) };
      }),
    }),
    violates: [...SAFETY, LINEARIZABILITY, PROGRESS],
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
        return { change: { ...appendEntries(server, event), commitIndex }, reply: appended(server, event) };
      }),
    }),
    violates: [...SAFETY, LINEARIZABILITY],
    check: { model: 'replication', nodes: 3 },
    simulate: troubled,
  },
  {
    name: 'counts-unwritten-entries',
    mistake: 'A leader that sends entries while it writes them counts itself before they are on its disk.',
    source: 'dissertation §10.2.1: the leader may count itself only once it has written the entry',
    role: 'server',
    mutate: replacing({
      advanceCommitIndex: act((server) => {
        const { self, log, matchIndex } = server;
        const has = (each: Address) => (each === self ? lastIndex(log) : (matchIndex[each] ?? 0));
        return commitTo(server, agreedIn(configurationOf(server), has));
      }),
    }),
    violates: [...SAFETY, LINEARIZABILITY],
    check: { model: 'parallel-writes', nodes: 3 },
  },
  {
    name: 'counts-new-members-alone',
    mistake: 'While two configurations are joint, an entry is committed by a majority of the new one.',
    source: '§6: separate majorities from both the old and new configurations',
    role: 'server',
    mutate: replacing({
      advanceCommitIndex: act((server) => {
        const { self, log, matchIndex } = server;
        const { voters, learners } = configurationOf(server);
        const has = (each: Address) => (each === self ? lastIndex(log) : (matchIndex[each] ?? 0));
        return commitTo(server, agreedIn({ voters, learners }, has));
      }),
    }),
    violates: [...SAFETY, LINEARIZABILITY],
    check: { model: 'membership', nodes: 3 },
  },
  {
    name: 'counts-lost-disks',
    mistake: 'A server that has lost its disk, and with it committed entries, votes at once, and its vote counts.',
    source: 'figure 2: persistent state on all servers',
    role: 'server',
    mutate: replacing({
      isVote: guard(
        'RequestVoteReply',
        (server, reply) => isCurrent(server, reply) && reply.voteGranted && server.peers.includes(reply.from),
      ),
      isPreVote: guard('PreVoteReply', (_, reply) => reply.voteGranted),
      replyPreVote: act('PreVote', ({ currentTerm: term, log }, { nextTerm, lastLogIndex, lastLogTerm }) => {
        const voteGranted = isUpToDate(log, lastLogIndex, lastLogTerm);
        return { reply: { type: 'PreVoteReply', term, nextTerm, voteGranted } };
      }),
      grantsVote: guard(
        'RequestVote',
        (server, vote) =>
          isCurrent(server, vote) &&
          (server.votedFor ?? vote.from) === vote.from &&
          isUpToDate(server.log, vote.lastLogIndex, vote.lastLogTerm),
      ),
    }),
    violates: [...SAFETY, LINEARIZABILITY],
    check: { model: 'lost-disk', nodes: 3 },
    simulate: {
      simulation: 'new-disks',
      nodes: 3,
      faults: ['disk:high', 'crash:high', 'partition:high'],
      seeds: 300,
      seconds: 30,
    },
  },
  {
    name: 'never-steps-down',
    mistake:
      'A leader goes on although it hears no majority, and its heartbeats keep the others from electing another one.',
    source: 'dissertation §6.2',
    role: 'server',
    mutate: replacing({ heardMajority: guard(() => true) }),
    violates: [PROGRESS_WHILE_DEAF],
    simulate: { simulation: 'deaf-leader', nodes: 3, faults: ['partition'], seeds: 10, seconds: 5 },
  },
  {
    name: 'hands-over-for-ever',
    mistake: 'A leader whose successor does not take over goes on to refuse requests.',
    source: 'dissertation §3.10: if the transfer does not complete after an election timeout, the leader resumes',
    role: 'server',
    mutate: replacing({ endTransfer: act(() => ({})) }),
    violates: [PROGRESS],
    simulate: { simulation: 'transfers', nodes: 3, faults: ['drop:high', 'partition'], seeds: 50, seconds: 25 },
  },
  {
    name: 'reads-unconfirmed',
    mistake: 'A leader answers reads without asking whether it still leads.',
    source: 'dissertation §6.4: a new leader may have committed newer writes',
    role: 'server',
    mutate: replacing({ canAnswerReads: guard(({ reads }) => reads.length > 0), answerReads: answerAtOnce }),
    violates: ['Reads Are Current', LINEARIZABILITY],
    check: { model: 'reads', nodes: 3 },
    simulate: { simulation: 'store', nodes: 3, faults: ['pause:high', 'partition:high'], seeds: 100, seconds: 30 },
  },
  {
    name: 'follower-reads-unconfirmed',
    mistake: 'A follower answers reads without asking the leader what is committed.',
    source: 'dissertation §6.4: a follower asks for the read index, and waits until it has applied that much',
    role: 'server',
    mutate: replacing({
      askReadIndex: act('ReadRequest', ({ lastApplied: index }) => ({
        reply: { type: 'ReadReply', status: 'OK', index },
      })),
    }),
    violates: ['Reads Are Current'],
    check: { model: 'follower-reads', nodes: 3 },
  },
  {
    name: 'outlives-its-lease',
    mistake: 'A leader counts on its lease for longer than an election timeout.',
    source: 'dissertation §6.4.1: by then, the others may have elected another leader',
    role: 'server',
    mutate: replacing({
      hasLease: guard(
        'ClientRequest',
        (server, { command, at }) =>
          endOfLease(server) > 0 && at < endOfLease(server) + 2_000 && (command as KeyValueCommand).type === 'read',
      ),
    }),
    violates: [LINEARIZABILITY],
    simulate: { simulation: 'leases', nodes: 3, faults: ['pause:high', 'partition:high'], seeds: 100, seconds: 30 },
  },
  {
    name: 'snapshots-without-sessions',
    mistake: 'A snapshot leaves out the sessions, so a command that is retried after a restart is applied again.',
    source: '§8 and dissertation §6.3: the sessions are part of the replicated state',
    role: 'server',
    mutate: replacing({
      takeSnapshot: act((server) => snapshotOf(server, withoutResponses(server.replicated), server.lastApplied)),
    }),
    violates: [LINEARIZABILITY],
    simulate: { simulation: 'snapshots', nodes: 3, faults: ['crash:high', 'drop:high'], seeds: 100, seconds: 30 },
  },
  {
    name: 'snapshots-too-much',
    mistake: 'A snapshot claims to include entries that are not applied yet.',
    source: '§7: the last included index is the last entry that the state machine had applied',
    role: 'server',
    mutate: replacing({
      takeSnapshot: act((server) => snapshotOf(server, server.replicated, lastIndex(server.log))),
    }),
    violates: [...SAFETY, LINEARIZABILITY, PROGRESS],
    simulate: { simulation: 'snapshots', nodes: 3, faults: ['crash:high', 'drop'], seeds: 100, seconds: 30 },
  },
  {
    name: 'forgets-to-step-down',
    mistake: 'A leader ignores messages with a higher term instead of stepping down.',
    source: '§5.1: a leader that discovers that its term is out of date reverts to follower',
    role: 'server',
    mutate: replacing({
      seesHigherTerm: guard((server, event) => server.leader !== server.self && seesHigherTerm(server, event)),
    }),
    violates: [PROGRESS],
    simulate: { simulation: 'small-parts', nodes: 3, faults: ['partition:high'], seeds: 20, seconds: 30 },
  },
  {
    name: 'applies-twice',
    mistake: 'A command that a client retries is applied again, because the sessions are not checked.',
    source: '§8 and dissertation §6.3: linearizable semantics need sessions',
    role: 'server',
    mutate: replacing({
      applyCommitted: act((server) => {
        const index = server.lastApplied + 1;
        const given = { ...server, replicated: withoutResponses(server.replicated) };
        const { change, send } = applyEntries(
          keyValue as unknown as StateMachine,
          given,
          server.log.slice(index - 1, index),
          index,
        );
        return { change: { ...change, lastApplied: index }, send };
      }),
    }),
    violates: [LINEARIZABILITY],
    simulate: { simulation: 'store', nodes: 3, faults: ['drop:high', 'delay:high'], seeds: 50, seconds: 30 },
  },
];
