import { setup } from 'xstate';
import type { StateMachine } from '../_shared/replicated/index.ts';
import { usual } from '../_shared/usual.ts';
import { clientActions } from './clients.ts';
import { initialContext } from './context.ts';
import { leaderActions, leaderGuards } from './leader.ts';
import { actions, delays, guards, types } from './rules.ts';
import { FIGURE_2_SETTINGS } from './settings.ts';

/** The guards and actions that the chart names. */
export const figure2Rules = (stateMachine: StateMachine) => ({
  guards: { ...guards, ...leaderGuards },
  actions: { ...actions, ...leaderActions(stateMachine), ...clientActions(stateMachine) },
});

/**
 * Figure 2, "Rules for Servers", as a statechart: a complete server that replicates `stateMachine`.
 * A client registers before its first command (§8).
 * Ongaro and Ousterhout, *In Search of an Understandable Consensus Algorithm (Extended Version)* (2014).
 */
export const figure2Machine = (stateMachine: StateMachine) =>
  setup({ types, delays, ...figure2Rules(stateMachine) }).createMachine({
    id: 'figure2',
    context: ({ input: { safeguards: _, ...input } }) =>
      initialContext(stateMachine, { ...input, ...FIGURE_2_SETTINGS }),

    // Rules for all servers.
    always: {
      guard: 'commitIndexIsAhead',
      actions: 'applyCommitted',
      description: 'If commitIndex > lastApplied: apply log[lastApplied] to the state machine (§5.3)',
    },
    on: {
      '*': {
        guard: 'seesHigherTerm',
        target: '.follower',
        actions: ['adoptTerm', 'handleAgain'],
        description: 'A higher term: set currentTerm = T, convert to follower (§5.1)',
        ...usual,
      },
      RequestVote: {
        guard: 'seesNoHigherTerm',
        actions: 'refuseVote',
        description: 'Refused: the term is over, the vote is given, or the log is behind (§5.1, §5.2, §5.4.1)',
      },
      AppendEntries: {
        guard: 'isStale',
        actions: 'refuseStale',
        description: 'Reply false if term < currentTerm (§5.1)',
      },
      RegisterClient: { actions: 'redirect' },
      ClientRequest: { actions: 'redirect', description: 'Only a leader serves clients (§8)' },
      'apply.due': { actions: 'applyMore' },
    },

    initial: 'follower',
    states: {
      follower: {
        description: 'Answers, and waits for a leader',
        entry: 'drawElectionTimeout',
        after: {
          electionTimeout: {
            target: 'candidate',
            description:
              'No message from a leader and no vote granted for an election timeout: start an election (§5.2)',
            ...usual,
          },
        },
        on: {
          // A new term alone does not reset the election timer.
          '*': { guard: 'seesHigherTerm', actions: ['adoptTerm', 'handleAgain'] },
          RequestVote: {
            guard: 'grantsVote',
            target: 'follower',
            reenter: true,
            actions: 'grantVote',
            description:
              'votedFor is null or the candidate, whose log is at least as up-to-date: grant vote (§5.2, §5.4)',
          },
          AppendEntries: [
            {
              guard: 'agreesAtPrev',
              target: 'follower',
              reenter: true,
              actions: ['followSender', 'appendEntries'],
              description: 'Delete what conflicts, append what is new, advance commitIndex (§5.3)',
            },
            {
              guard: 'isCurrent',
              target: 'follower',
              reenter: true,
              actions: ['followSender', 'replyConflict'],
              description: 'No entry at prevLogIndex whose term matches prevLogTerm: reply false (§5.3)',
            },
          ],
        },
      },

      candidate: {
        description: 'Asks for votes',
        entry: ['startElection', 'drawElectionTimeout', 'requestVotes'],
        always: {
          guard: 'hasMajority',
          target: 'leader',
          description: 'Votes received from a majority of servers: become leader (§5.2)',
          ...usual,
        },
        after: {
          electionTimeout: {
            target: 'candidate',
            reenter: true,
            description: 'Election timeout elapses: start a new election (§5.2)',
            ...usual,
          },
        },
        on: {
          RequestVoteReply: { guard: 'isVote', actions: 'countVote' },
          AppendEntries: {
            guard: 'isCurrent',
            target: 'follower',
            actions: 'handleAgain',
            description: 'AppendEntries received from the new leader: convert to follower (§5.2)',
            ...usual,
          },
        },
      },

      leader: {
        description: 'Replicates the log',
        entry: ['becomeLeader', 'replicate', 'advanceCommitIndex'],
        exit: 'redirectWaiting',
        on: {
          // Entries sent to all followers also serve as a heartbeat, so `idle` restarts.
          RegisterClient: { target: '.idle', actions: ['appendRequest', 'replicate', 'advanceCommitIndex'] },
          ClientRequest: {
            target: '.idle',
            actions: ['appendRequest', 'replicate', 'advanceCommitIndex'],
            description: 'Append entry to local log, respond after entry applied to state machine (§5.3)',
          },
          AppendEntriesReply: [
            {
              guard: 'isSuccess',
              actions: ['recordMatch', 'advanceCommitIndex', 'replicateToSender'],
              description: 'If successful: update nextIndex and matchIndex for follower (§5.3, §5.4)',
            },
            {
              guard: 'isConflict',
              actions: 'goBack',
              description: 'If it fails because of log inconsistency: decrement nextIndex and retry (§5.3)',
            },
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
                actions: 'replicate',
                description: 'Heartbeat during idle periods to prevent election timeouts (§5.2)',
              },
            },
          },
        },
      },
    },
  });
