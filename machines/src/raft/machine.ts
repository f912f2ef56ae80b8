import { setup } from 'xstate';
import type { StateMachine } from '../_shared/replicated/index.ts';
import { clientActions, clientGuards } from './clients.ts';
import { initialContext } from './context.ts';
import { batchActions, batchGuards } from './extensions/batches.ts';
import { diskActions, diskGuards } from './extensions/full-disks.ts';
import { recognitionActions, recognitionGuards } from './extensions/identities.ts';
import { leaseActions, leaseGuards } from './extensions/leases.ts';
import { membershipActions, membershipGuards } from './extensions/members.ts';
import { parallelActions, parallelGuards } from './extensions/parallel-writes.ts';
import { connectionActions, connectionGuards } from './extensions/pre-vote.ts';
import { readActions, readGuards } from './extensions/reads.ts';
import { snapshotActions, snapshotGuards } from './extensions/snapshots.ts';
import { transferActions, transferGuards } from './extensions/transfer.ts';
import * as more from './extensions.ts';
import { leaderActions, leaderGuards } from './leader.ts';
import { actions, delays, guards, types } from './rules.ts';

/**
 * A server of a Raft cluster that replicates `stateMachine`: figure 2, "Rules for Servers", as a statechart.
 * Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm (Extended Version)* (2014).
 */
export const raftMachine = (stateMachine: StateMachine) =>
  setup({
    types,
    delays,
    guards: {
      ...guards,
      ...connectionGuards,
      ...clientGuards,
      ...batchGuards(stateMachine),
      ...diskGuards(stateMachine),
      ...leaderGuards,
      ...parallelGuards,
      ...membershipGuards(),
      ...recognitionGuards,
      ...readGuards(stateMachine),
      ...leaseGuards(stateMachine),
      ...transferGuards,
      ...snapshotGuards(stateMachine),
    },
    actions: {
      ...actions,
      ...connectionActions,
      ...diskActions,
      ...leaderActions(stateMachine),
      ...parallelActions,
      ...membershipActions(stateMachine),
      ...recognitionActions,
      ...clientActions(stateMachine),
      ...batchActions(stateMachine),
      ...readActions(stateMachine),
      ...leaseActions,
      ...transferActions,
      ...snapshotActions(stateMachine),
    },
  }).createMachine({
    id: 'raft',
    context: ({ input }) => initialContext(stateMachine, input),

    // All servers.
    entry: 'honourLease',
    always: [
      {
        guard: 'commitIndexIsAhead',
        actions: 'applyCommitted',
        description: 'If commitIndex > lastApplied: apply log[lastApplied] to the state machine (§5.3)',
      },
      ...more.always,
    ],
    on: {
      ...more.on,
      '*': {
        guard: 'seesHigherTerm',
        target: '.follower',
        actions: ['adoptTerm', 'handleAgain'],
        description: 'A higher term: set currentTerm = T, convert to follower (§5.1)',
      },
      RequestVote: {
        guard: 'seesNoHigherTerm',
        actions: ['refuseVote', 'noteCandidate'],
        description: 'Refused: the term is over, the vote is given, or the log is behind (§5.1, §5.2, §5.4.1)',
      },
      AppendEntries: {
        guard: 'isStale',
        actions: 'refuseStale',
        description: 'Reply false if term < currentTerm (§5.1)',
      },
      RegisterClient: { actions: 'redirect' },
      ClientRequest: { actions: 'redirect', description: 'Only a leader serves clients (§8)' },
    },

    initial: 'follower',
    states: {
      follower: {
        description: 'Answers, and waits for a leader',
        entry: 'drawElectionTimeout',
        after: {
          electionTimeout: [
            ...more.follower.electionTimeout,
            {
              target: 'candidate',
              description: 'No word of a leader and no vote granted for an election timeout: start an election (§5.2)',
            },
          ],
        },
        on: {
          ...more.follower.on,
          // A new term alone does not reset the election timer.
          '*': { guard: 'seesHigherTerm', actions: ['adoptTerm', 'handleAgain'] },
          RequestVote: [
            more.disregard,
            {
              guard: 'grantsVote',
              target: 'follower',
              reenter: true,
              actions: 'grantVote',
              description:
                'votedFor is null or the candidate, whose log is at least as up-to-date: grant vote (§5.2, §5.4)',
            },
          ],
          AppendEntries: [
            {
              guard: 'agreesAtPrev',
              target: 'follower',
              reenter: true,
              actions: ['followSender', 'grantLease', 'appendEntries'],
              description: 'Delete what conflicts, append what is new, advance commitIndex (§5.3)',
            },
            {
              guard: 'isCurrent',
              target: 'follower',
              reenter: true,
              actions: ['followSender', 'grantLease', 'replyConflict'],
              description: 'No entry at prevLogIndex whose term matches prevLogTerm: reply false (§5.3)',
            },
          ],
        },
      },

      preCandidate: more.preCandidate,

      candidate: {
        description: 'Asks for votes',
        entry: ['startElection', 'drawElectionTimeout', 'requestVotes'],
        always: {
          guard: 'hasMajority',
          target: 'leader',
          description: 'Votes received from a majority of servers: become leader (§5.2)',
        },
        after: {
          electionTimeout: [
            ...more.candidate.electionTimeout,
            {
              target: 'candidate',
              reenter: true,
              description: 'Election timeout elapses: start a new election (§5.2)',
            },
          ],
        },
        on: {
          ...more.candidate.on,
          RequestVoteReply: { guard: 'isVote', actions: ['noteIdentity', 'countVote'] },
          AppendEntries: {
            guard: 'isCurrent',
            target: 'follower',
            actions: 'handleAgain',
            description: 'AppendEntries received from the new leader: convert to follower (§5.2)',
          },
        },
      },

      leader: {
        description: 'Replicates the log',
        entry: ['becomeLeader', 'replicate', 'advanceCommitIndex', 'awaitMajority'],
        exit: ['redirectWaiting', 'endTransfer', 'leaveLeadership'],
        always: more.leader.always,
        on: {
          ...more.leader.on,
          RequestVote: more.disregard,
          // Entries sent to all followers also serve as a heartbeat, so `idle` restarts.
          RegisterClient: [
            ...more.leader.registrations,
            { target: '.idle', actions: ['appendRequest', 'replicate', 'advanceCommitIndex'] },
          ],
          ClientRequest: [
            ...more.leader.requests,
            {
              target: '.idle',
              actions: ['appendRequest', 'renewLease', 'replicate', 'advanceCommitIndex'],
              description: 'Append entry to local log, respond after entry applied to state machine (§5.3)',
            },
          ],
          AppendEntriesReply: [
            ...more.leader.replies,
            {
              guard: 'isSuccess',
              actions: [
                ...more.leader.heard,
                'recordMatch',
                'noteFollowersDisk',
                'advanceCommitIndex',
                'replicateToSender',
              ],
              description: 'If successful: update nextIndex and matchIndex for follower (§5.3, §5.4)',
            },
            {
              guard: 'isConflict',
              actions: [...more.leader.heard, 'goBack'],
              description: 'If it fails because of log inconsistency: decrement nextIndex and retry (§5.3)',
            },
            ...more.leader.ownReplies,
          ],
          AppendEntries: { guard: 'isCurrent', actions: 'refuseSecondLeader' },
        },
        initial: 'idle',
        states: {
          idle: {
            after: {
              heartbeatInterval: {
                target: 'idle',
                reenter: true,
                actions: ['renewLease', 'replicate'],
                description: 'Heartbeat during idle periods to prevent election timeouts (§5.2)',
              },
            },
          },
        },
      },
    },
  });
