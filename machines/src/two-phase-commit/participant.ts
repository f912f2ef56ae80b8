import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { participantContext } from './context.ts';
import { abortUnstarted, forgetWhenAllFinished, forgotten } from './forgetting.ts';
import { actions, delays, guards, types } from './participant-rules.ts';

/**
 * A participant of two-phase commit with presumed abort: Mohan, Lindsay and Obermarck (1986); with the cooperative
 * termination protocol of Bernstein, Hadzilacos and Goodman, *Concurrency Control and Recovery in Database Systems*
 * (1987), §7.4.
 */
export const participantMachine = setup({ types, delays, guards, actions }).createMachine({
  id: 'participant',
  context: ({ input }) => participantContext(input),
  initial: 'initial',
  states: {
    initial: {
      // After a crash, the log determines the state.
      always: [
        { guard: 'hasCommitted', target: 'committing', actions: 'tellCommit' },
        { guard: 'hasAborted', target: 'aborting', actions: 'tellAbort' },
        { guard: 'isPrepared', target: 'prepared.asking' },
      ],
      after: {
        prepareTimeout: { target: 'aborting', actions: 'tellAbort', description: 'Nobody asked: abort by itself' },
      },
      on: {
        Prepare: { target: 'locking', ...usual },
        Abort: { target: 'aborting', actions: 'tellAbort' },
        DecisionRequest: {
          target: 'aborting',
          actions: ['tellAbort', 'replyAbort'],
          description: 'It has not voted, so nobody can have committed: abort, and say so',
        },
        FinishedRequest: { ...abortUnstarted('aborting'), actions: ['tellAbort', 'replyFinished'] },
      },
    },

    locking: {
      entry: 'requestLocks',
      after: { resourceTimeout: { target: 'locking', reenter: true } },
      on: {
        Locked: {
          target: 'prepared',
          actions: 'voteYes',
          description: 'Force a prepare record, vote yes: from now on it is in doubt',
          ...usual,
        },
        Refused: { target: 'aborting', actions: ['tellAbort', 'voteNo'], description: 'Vote no and abort', ...usual },
        Abort: { target: 'aborting', actions: 'tellAbort' },
        DecisionRequest: { target: 'aborting', actions: ['tellAbort', 'replyAbort'] },
      },
    },

    prepared: {
      on: {
        Commit: { target: 'committing', actions: 'tellCommit', ...usual },
        Abort: { target: 'aborting', actions: 'tellAbort', ...usual },
        DecisionRequest: { actions: 'replyUncertain', description: 'It cannot tell either' },
      },
      initial: 'waiting',
      states: {
        waiting: {
          after: {
            decisionTimeout: { target: 'asking', description: 'In doubt: ask for the decision' },
          },
        },
        asking: {
          entry: 'askDecision',
          exit: 'forgetUncertain',
          after: {
            decisionRequestInterval: {
              target: 'blocked',
              actions: 'askDecision',
              description: 'Nobody that answers knows the decision: ask again',
            },
          },
          on: {
            Uncertain: [
              {
                guard: 'isBlocked',
                target: 'blocked',
                description: 'All others are in doubt as well: only the coordinator can tell',
              },
              { actions: 'noteUncertain' },
            ],
          },
        },
        blocked: {
          entry: 'tellBlocked',
          after: { decisionRequestInterval: { target: 'asking', description: 'Ask again' } },
        },
      },
    },

    committing: {
      entry: 'commit',
      after: { resourceTimeout: { target: 'committing', reenter: true } },
      on: {
        Done: { target: 'committed', actions: 'sendAck', description: 'Done, locks released: acknowledge', ...usual },
        DecisionRequest: { actions: 'replyCommit' },
      },
    },
    committed: {
      on: {
        Commit: { actions: 'sendAck', description: 'Its Ack was lost' },
        DecisionRequest: { actions: 'replyCommit' },
        ...forgetWhenAllFinished,
      },
    },

    aborting: {
      entry: 'abort',
      after: { resourceTimeout: { target: 'aborting', reenter: true } },
      on: {
        Done: { target: 'aborted', ...usual },
        Prepare: { actions: 'voteNo' },
        DecisionRequest: { actions: 'replyAbort' },
      },
    },
    aborted: {
      on: {
        Prepare: { actions: 'voteNo' },
        DecisionRequest: { actions: 'replyAbort' },
        ...forgetWhenAllFinished,
      },
    },

    forgotten: forgotten({ Prepare: { actions: 'voteNo' }, DecisionRequest: { actions: 'replyAbort' } }),
  },
});
