import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { forgetWhenAllFinished, forgotten } from '../two-phase-commit/forgetting.ts';
import { participantContext } from './context.ts';
import { adoptDecision, transitionsBeforeVote } from './participant-transitions.ts';
import { actions, delays, guards, types } from './quorum-rules.ts';

const participant = setup({ types, delays, guards, actions });

/** Checks the types of a state. XState has this method only from 5.21 on. */
const state: typeof participant.createStateConfig = (config) => config;

// A participant that has voted yes follows any coordinator, or becomes one itself.
// Several coordinators at once are safe.

const following = state({
  entry: 'forgetReports',
  after: {
    standTimeout: { target: 'collecting', description: 'No decision for a while: stand for surrogate coordinator' },
  },
});

const collecting = state({
  entry: 'requestOthers',
  always: { guard: 'haveOthersReported', target: 'judging' },
  after: {
    stateReportTimeout: { target: 'judging', description: 'Go by those that reported' },
  },
  on: { StateReport: { actions: 'countReport' } },
});

const isAnyAborted = {
  guard: 'isAnyAborted',
  target: '#quorumParticipant.abort',
  actions: 'sendAbort',
  description: 'Some process has aborted: abort',
} as const;
const isAnyCommitted = {
  guard: 'isAnyCommitted',
  target: '#quorumParticipant.commit',
  actions: 'sendCommit',
  description: 'Some process has committed: commit',
} as const;
const blocked = {
  target: 'following',
  actions: ['tellBlocked', 'askCoordinator'],
  description: 'Neither quorum can be had: ask the first coordinator, and try again later',
} as const;

const preparing = state({
  after: { ackTimeout: { target: 'following', description: 'No quorum: try again later' } },
  on: { Ack: { guard: 'isAckOfOurs', actions: 'countAck' } },
});

/**
 * A participant of three-phase commit by quorums, with the termination protocol of Skeen, *A Quorum-Based Commit
 * Protocol* (1982). A participant that is prepared for an outcome stays so until a decision, and after a crash it
 * resumes from its log.
 */
export const quorumParticipantMachine = participant.createMachine({
  id: 'quorumParticipant',
  context: ({ input }) => participantContext(input),
  initial: 'init',
  states: {
    init: {
      always: [
        { guard: 'hasCommitted', target: 'commit' },
        { guard: 'hasAborted', target: 'abort' },
        { guard: 'isPreCommitted', target: 'preCommit' },
        { guard: 'isPreAborted', target: 'preAbort' },
        { guard: 'hasVoted', target: 'wait' },
      ],
      ...transitionsBeforeVote,
    },

    wait: {
      on: {
        PreCommit: {
          target: 'preCommit',
          actions: 'ackPreCommit',
          description: 'All have voted yes: prepare to commit',
          ...usual,
        },
        PreAbort: {
          target: 'preAbort',
          actions: 'ackPreAbort',
          description: 'An abort quorum may be had: prepare to abort',
          ...usual,
        },
        StateRequest: { actions: 'replyState' },
        ...adoptDecision,
        Abort: { target: 'abort', ...usual },
      },
      initial: 'following',
      states: {
        following,
        collecting,
        judging: {
          always: [
            isAnyAborted,
            isAnyCommitted,
            {
              guard: 'mayPrepareCommit',
              target: '#quorumParticipant.preCommit.preparing',
              actions: 'preCommitUncertain',
              description: 'One is prepared to commit, and a commit quorum can be: PRE-COMMIT',
            },
            {
              guard: 'mayPrepareAbort',
              target: '#quorumParticipant.preAbort.preparing',
              actions: 'preAbortUncertain',
              description: 'An abort quorum can be prepared to abort: PRE-ABORT',
            },
            blocked,
          ],
        },
      },
    },

    preCommit: {
      on: {
        PreCommit: { actions: 'ackPreCommit' },
        StateRequest: { actions: 'replyState' },
        ...adoptDecision,
        Commit: { target: 'commit', ...usual },
      },
      initial: 'following',
      states: {
        following,
        collecting,
        judging: {
          always: [
            isAnyAborted,
            isAnyCommitted,
            {
              guard: 'mayPrepareCommit',
              target: 'preparing',
              actions: 'preCommitUncertain',
              description: 'A commit quorum can be prepared to commit: PRE-COMMIT',
            },
            blocked,
          ],
        },
        preparing: {
          ...preparing,
          always: {
            guard: 'isCommitQuorumPrepared',
            target: '#quorumParticipant.commit',
            actions: 'sendCommit',
            description: 'A commit quorum is prepared to commit: commit',
          },
        },
      },
    },

    preAbort: {
      on: {
        PreAbort: { actions: 'ackPreAbort' },
        StateRequest: { actions: 'replyState' },
        ...adoptDecision,
        Abort: { target: 'abort', ...usual },
      },
      initial: 'following',
      states: {
        following,
        collecting,
        judging: {
          always: [
            isAnyAborted,
            isAnyCommitted,
            {
              guard: 'mayPrepareAbort',
              target: 'preparing',
              actions: 'preAbortUncertain',
              description: 'An abort quorum can be prepared to abort: PRE-ABORT',
            },
            blocked,
          ],
        },
        preparing: {
          ...preparing,
          always: {
            guard: 'isAbortQuorumPrepared',
            target: '#quorumParticipant.abort',
            actions: 'sendAbort',
            description: 'An abort quorum is prepared to abort: abort',
          },
        },
      },
    },

    // A decided participant answers all undecided ones.
    commit: {
      entry: ['logCommit', 'tellCommit'],
      on: {
        StateRequest: { actions: 'replyState' },
        PreCommit: { actions: 'replyCommit' },
        PreAbort: { actions: 'replyCommit' },
        ...forgetWhenAllFinished,
      },
    },
    abort: {
      entry: ['logAbort', 'tellAbort'],
      on: {
        VoteRequest: { actions: 'voteNo' },
        StateRequest: { actions: 'replyState' },
        PreCommit: { actions: 'replyAbort' },
        PreAbort: { actions: 'replyAbort' },
        ...forgetWhenAllFinished,
      },
    },

    forgotten: forgotten({ VoteRequest: { actions: 'voteNo' }, StateRequest: { actions: 'replyAbort' } }),
  },
});
