import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { coordinatorContext } from './context.ts';
import { actions, delays, guards, types } from './coordinator-rules.ts';
import { abortUnstarted, forgetWhenAllFinished, forgotten } from './forgetting.ts';

/**
 * The coordinator of two-phase commit with presumed abort: Mohan, Lindsay and Obermarck, *Transaction Management in the
 * R\* Distributed Database Management System* (1986).
 */
export const coordinatorMachine = setup({ types, delays, guards, actions }).createMachine({
  id: 'coordinator',
  context: ({ input }) => coordinatorContext(input),
  initial: 'initial',
  states: {
    initial: {
      // After a crash, the log determines the state.
      always: [
        { guard: 'hasEnded', target: 'ended', actions: 'tellCommit' },
        { guard: 'hasCommitted', target: 'committing', actions: 'tellCommit' },
        { guard: 'hasAborted', target: 'aborted' },
      ],
      on: {
        'coordinator.commit': {
          target: 'preparing',
          actions: 'sendPrepare',
          description: 'Phase 1: ask all participants to prepare; no record is written',
          ...usual,
        },
        DecisionRequest: {
          target: 'aborted',
          actions: 'replyAbort',
          description: 'No record of the transaction, of which it may have forgotten all in a crash: presume abort',
        },
        FinishedRequest: abortUnstarted('aborted'),
      },
    },

    preparing: {
      always: {
        guard: 'haveAllVoted',
        target: 'committing',
        actions: ['forgetVotes', 'logCommit', 'tellCommit'],
        description: 'Phase 2: all votes are yes, force a commit record',
        ...usual,
      },
      after: {
        voteTimeout: {
          target: 'aborted',
          actions: ['forgetVotes', 'sendAbort'],
          description: 'A vote is missing: abort',
        },
      },
      on: {
        Vote: [
          {
            guard: 'isYesInTurn',
            target: 'preparing',
            reenter: true,
            actions: ['countVote', 'sendPrepare'],
            description: 'Ordered: ask the next participant, with a new timeout',
          },
          { guard: 'isYes', actions: 'countVote' },
          { target: 'aborted', actions: ['forgetVotes', 'sendAbort'], description: 'A vote is no: abort', ...usual },
        ],
      },
    },

    committing: {
      entry: 'sendCommit',
      always: {
        guard: 'haveAllAcked',
        target: 'ended',
        description: 'All have acknowledged: write an end record',
        ...usual,
      },
      after: {
        ackTimeout: {
          target: 'committing',
          reenter: true,
          description: 'Tell those again that have not acknowledged',
        },
      },
      on: {
        Ack: { actions: 'countAck' },
        DecisionRequest: { actions: 'replyCommit' },
      },
    },

    ended: {
      entry: 'logEnd',
      on: {
        DecisionRequest: {
          actions: 'replyAbort',
          description: 'It has forgotten all: presume abort. A question that was overtaken: who asked has acknowledged',
        },
        ...forgetWhenAllFinished,
      },
    },
    aborted: {
      entry: ['logAbort', 'tellAbort'],
      on: {
        DecisionRequest: { actions: 'replyAbort', description: 'An abort needs no acknowledgement' },
        ...forgetWhenAllFinished,
      },
    },

    forgotten: forgotten({ DecisionRequest: { actions: 'replyAbort' } }),
  },
});
