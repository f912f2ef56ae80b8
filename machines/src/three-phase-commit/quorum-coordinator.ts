import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { abortUnstarted, forgetWhenAllFinished, forgotten } from '../two-phase-commit/forgetting.ts';
import { coordinatorContext } from './context.ts';
import { actions, delays, guards, types } from './coordinator-rules.ts';

/**
 * The coordinator of three-phase commit by quorums: Skeen, *A Quorum-Based Commit Protocol* (1982). It has a vote in
 * the quorums only with `votesByNode`. Once it has sent PreCommit it never decides on a timeout: it needs a commit
 * quorum of acknowledgements, or another process's decision.
 */
export const quorumCoordinatorMachine = setup({ types, delays, guards, actions }).createMachine({
  id: 'quorumCoordinator',
  context: ({ input }) => coordinatorContext(input),
  initial: 'init',
  states: {
    init: {
      // After a crash, the log determines the state.
      always: [
        { guard: 'hasCommitted', target: 'commit', actions: 'sendCommit' },
        { guard: 'hasAborted', target: 'abort', actions: 'sendAbort' },
        { guard: 'isPreCommitted', target: 'preCommit' },
        { guard: 'hasStarted', target: 'abort', actions: 'sendAbort' },
      ],
      on: {
        'coordinator.commit': {
          target: 'wait',
          actions: 'requestVotes',
          description: 'Phase 1: ask all participants for their votes',
          ...usual,
        },
        FinishedRequest: abortUnstarted('abort'),
        StateRequest: {
          guard: 'hasVote',
          target: 'abort',
          actions: 'replyAbort',
          description: 'No record, so no PreCommit was sent: abort, and say so',
        },
      },
    },

    wait: {
      always: {
        guard: 'haveAllVoted',
        target: 'preCommit',
        description: 'Phase 2: all votes are yes',
        ...usual,
      },
      after: {
        voteTimeout: {
          target: 'abort',
          actions: 'sendAbort',
          description: 'Nobody was told to prepare to commit, and nobody will be: abort',
        },
      },
      on: {
        Vote: [
          {
            guard: 'isYesInTurn',
            target: 'wait',
            reenter: true,
            actions: ['countVote', 'requestVotes'],
            description: 'Ordered: ask the next participant, with a new timeout',
          },
          { guard: 'isYes', actions: 'countVote' },
          { target: 'abort', actions: 'sendAbort', description: 'A vote is no: abort', ...usual },
        ],
        StateRequest: {
          guard: 'hasVote',
          target: 'abort',
          actions: 'sendAbort',
          description: 'A participant has stopped waiting, and no PreCommit was sent: abort',
        },
      },
    },

    preCommit: {
      entry: 'sendPreCommit',
      always: {
        guard: 'hasCommitQuorum',
        target: 'commit',
        actions: 'sendCommit',
        description: 'Phase 3: a commit quorum is prepared to commit',
        ...usual,
      },
      after: {
        ackTimeout: {
          target: 'preCommit',
          reenter: true,
          description: 'No commit quorum yet: ask all again, since any may have learnt a decision',
        },
      },
      on: {
        Ack: { actions: 'countAck' },
        StateRequest: { guard: 'hasVote', actions: 'replyPreCommitted' },
        Commit: { target: 'commit', description: 'The termination protocol has decided' },
        Abort: { target: 'abort', description: 'The termination protocol has decided' },
      },
    },

    commit: {
      entry: ['logCommit', 'tellCommit'],
      on: { StateRequest: { actions: 'replyCommit' }, ...forgetWhenAllFinished },
    },
    abort: {
      entry: ['logAbort', 'tellAbort'],
      on: { StateRequest: { actions: 'replyAbort' }, ...forgetWhenAllFinished },
    },

    forgotten: forgotten({ StateRequest: { actions: 'replyAbort' } }),
  },
});
