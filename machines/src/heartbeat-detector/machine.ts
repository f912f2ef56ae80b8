import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { initialContext } from './context.ts';
import { actions, delays, guards, types } from './rules.ts';

/**
 * A failure detector for one process: Chandra and Toueg, *Unreliable Failure Detectors for Reliable Distributed
 * Systems* (1996), with a third state for failures that several detectors have confirmed.
 */
export const detectorMachine = setup({ types, delays, guards, actions }).createMachine({
  id: 'detector',
  context: ({ input }) => initialContext(input),
  on: {
    Suspicion: { guard: 'concerns', actions: 'count' },
    Withdrawal: { guard: 'concerns', actions: 'discount' },
  },
  initial: 'alive',
  states: {
    alive: {
      description: 'Trusts the watched process',
      on: {
        Heartbeat: {
          guard: 'isFresh',
          target: 'alive',
          reenter: true,
          actions: 'hear',
          description: 'p is alive',
        },
        // The reply corrects the sender even if an earlier Withdrawal was lost.
        Suspicion: [
          { guard: 'concerns', actions: ['count', 'answerWithdrawal'] },
          { guard: 'isOutdated', actions: 'answerWithdrawal' },
        ],
      },
      after: {
        timeout: [
          {
            guard: 'stoodStill',
            target: 'alive',
            reenter: true,
            actions: 'countAnew',
            description: 'The timer is late: this process was paused, and its own silence is no evidence',
          },
          {
            target: 'suspected',
            actions: 'suspect',
            description: 'No heartbeat for Δ(p): suspect p',
            ...usual,
          },
        ],
      },
    },
    suspected: {
      description: 'Doubts the watched process',
      always: {
        guard: 'hasQuorum',
        target: 'failed',
        actions: 'announceFailed',
        description: 'Enough others suspect it too',
      },
      after: {
        suspicionInterval: {
          target: 'suspected',
          reenter: true,
          actions: 'suspectAgain',
          description: 'What was said may have been lost',
        },
      },
      on: {
        Heartbeat: [
          {
            guard: 'isFreshMistake',
            target: 'alive',
            actions: ['hear', 'learnFromMistake', 'trust'],
            description: 'It was a mistake: trust p again and increase Δ(p)',
            ...usual,
          },
          {
            guard: 'isBack',
            target: 'alive',
            actions: ['hear', 'trust'],
            description: 'p has started again',
          },
        ],
      },
    },
    failed: {
      description: 'Takes the process for dead',
      always: {
        guard: 'lacksQuorum',
        target: 'suspected',
        actions: 'announceSuspected',
        description: 'Others have withdrawn what confirmed it',
      },
      after: { suspicionInterval: { target: 'failed', reenter: true, actions: 'suspectAgain' } },
      on: {
        // ◇P may be temporarily wrong, even in several detectors at once, so a heartbeat always proves the process
        // alive.
        Heartbeat: [
          {
            guard: 'isFreshMistake',
            target: 'alive',
            actions: ['hear', 'learnFromMistake', 'trust'],
          },
          { guard: 'isBack', target: 'alive', actions: ['hear', 'trust'] },
        ],
      },
    },
  },
});
