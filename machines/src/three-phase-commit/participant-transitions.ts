import { usual } from '../_shared/usual.ts';
import { abortUnstarted } from '../two-phase-commit/forgetting.ts';

// The transitions that the participant and the quorum participant have in common.

/** Phase 1, in the state `init`. */
export const transitionsBeforeVote = {
  after: {
    voteRequestTimeout: { target: 'abort', description: 'The coordinator has failed before it asked: abort' },
  },
  on: {
    'participant.abort': { actions: 'refuse' },
    VoteRequest: [
      {
        guard: 'isWilling',
        target: 'wait',
        actions: 'voteYes',
        description: 'Write a yes record, vote yes: from now on it is uncertain',
        ...usual,
      },
      { target: 'abort', actions: 'voteNo', description: 'Vote no and abort', ...usual },
    ],
    Abort: { target: 'abort' },
    StateRequest: {
      target: 'abort',
      actions: ['logAbort', 'replyState'],
      description: 'It has not voted: it aborts, and says so',
    },
    FinishedRequest: abortUnstarted('abort'),
  },
} as const;

/** A participant that has voted yes adopts any decision that it hears. */
export const adoptDecision = { Commit: { target: 'commit' }, Abort: { target: 'abort' } } as const;
