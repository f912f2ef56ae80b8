import { type Address, replacing, Sequence } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { Map as immutableMap } from 'immutable';
import {
  applyEntries,
  type KeyValueCommand,
  keyValue,
  type ReplicatedState,
  type StateMachine,
  saveReplicatedState,
} from '../../_shared/replicated/index.ts';
import { latestConfiguration, majorityValue } from '../configuration.ts';
import type { RaftContext } from '../context.ts';
import { endOfLease } from '../extensions/leases.ts';
import { answerRead } from '../extensions/reads.ts';
import { withoutAppliedCommands } from '../extensions/retries.ts';
import { isUpToDate, lastIndex } from '../log.ts';
import { act, guard, isCurrentTerm } from '../rules.ts';
import { commitTo, LINEARIZABILITY, SAFETY_PROPERTIES } from './mutants.ts';
import { ONE_WAY_PARTITION_GOAL, PROGRESS_GOAL } from './simulation.ts';

// Mutants that change one extension of figure 2.

/** A snapshot of `replicated` that claims to include the entries up to `index`. */
const snapshotOf = ({ log }: RaftContext, replicated: ReplicatedState, index: number) => ({
  change: {
    snapshot: Sequence.from(saveReplicatedState(keyValue as unknown as StateMachine, replicated) ?? []),
    lastIncludedIndex: index,
    log: log.drop(index - 1),
    sinceSnapshot: 0,
    garbage: 0,
  },
});

/** Answers all reads that wait. */
const answerAtOnce = act((server) => ({
  change: { reads: [] },
  send: server.reads.map((read) => answerRead(keyValue as unknown as StateMachine, server, read)),
}));

/** The sessions without their cached responses. */
const withoutResponses = ({ state, sessions }: ReplicatedState): ReplicatedState => ({
  state,
  sessions: sessions.map(() => ({ answeredBelow: 0, responses: immutableMap() })),
});

export const extensionMutants: readonly Mutant[] = [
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
    violates: SAFETY_PROPERTIES,
    check: { model: 'pre-vote', nodes: 3 },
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
        return commitTo(server, majorityValue(latestConfiguration(server), has));
      }),
    }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY],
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
        const { voters, learners } = latestConfiguration(server);
        const has = (each: Address) => (each === self ? lastIndex(log) : (matchIndex[each] ?? 0));
        return commitTo(server, majorityValue({ voters, learners }, has));
      }),
    }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY],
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
        (server, reply) => isCurrentTerm(server, reply) && reply.voteGranted && server.peers.includes(reply.from),
      ),
      isPreVote: guard('PreVoteReply', (_, reply) => reply.voteGranted),
      replyPreVote: act('PreVote', ({ currentTerm: term, log }, { nextTerm, lastLogIndex, lastLogTerm }) => {
        const voteGranted = isUpToDate(log, lastLogIndex, lastLogTerm);
        return { reply: { type: 'PreVoteReply', term, nextTerm, voteGranted } };
      }),
      grantsVote: guard(
        'RequestVote',
        (server, vote) =>
          isCurrentTerm(server, vote) &&
          (server.votedFor ?? vote.from) === vote.from &&
          isUpToDate(server.log, vote.lastLogIndex, vote.lastLogTerm),
      ),
    }),
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY],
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
    violates: [ONE_WAY_PARTITION_GOAL],
    simulate: { simulation: 'deaf-leader', nodes: 3, faults: ['partition'], seeds: 10, seconds: 5 },
  },
  {
    name: 'hands-over-for-ever',
    mistake: 'A leader whose successor does not take over goes on to refuse requests.',
    source: 'dissertation §3.10: if the transfer does not complete after an election timeout, the leader resumes',
    role: 'server',
    mutate: replacing({ endTransfer: act(() => ({})) }),
    violates: [PROGRESS_GOAL],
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
    violates: [...SAFETY_PROPERTIES, LINEARIZABILITY, PROGRESS_GOAL],
    simulate: { simulation: 'snapshots', nodes: 3, faults: ['crash:high', 'drop'], seeds: 100, seconds: 30 },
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
        const pending = withoutAppliedCommands(server.pending, server.log.slice(index - 1, index));
        return { change: { ...change, lastApplied: index, pending }, send };
      }),
    }),
    violates: [LINEARIZABILITY],
    simulate: { simulation: 'store', nodes: 3, faults: ['drop:high', 'delay:high'], seeds: 50, seconds: 30 },
  },
];
