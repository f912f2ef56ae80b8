import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { initialContext } from './context.ts';
import { actions, delays, guards, types } from './rules.ts';

/**
 * A failure detector for one process: Hayashibara, Défago, Yared and Katayama, *The φ Accrual Failure Detector* (2004).
 * φ grows continuously during a silence; two thresholds turn it into the states of the chart.
 * Each heartbeat determines when φ will reach a threshold, so the machine needs timers but no clock.
 */
export const phiMachine = setup({ types, delays, guards, actions }).createMachine({
  id: 'phi',
  context: ({ input }) => initialContext(input),
  on: { 'detector.query': { actions: 'answer', description: 'Report the current φ' } },
  initial: 'alive',
  states: {
    alive: {
      description: 'Trusts the watched process',
      on: {
        Heartbeat: {
          guard: 'isFresh',
          target: 'alive',
          reenter: true,
          actions: 'sample',
          description: 'The interval enters the window',
        },
      },
      after: {
        threshold: [
          {
            guard: 'stoodStill',
            target: 'alive',
            reenter: true,
            actions: 'countAnew',
            description: 'The timer is late: this process was paused, and its own silence is no evidence',
          },
          { target: 'suspected', actions: 'suspect', description: 'φ has reached the threshold', ...usual },
        ],
      },
    },
    suspected: {
      description: 'Doubts the watched process',
      on: { Heartbeat: { guard: 'isFresh', target: 'alive', actions: ['sample', 'announceTrusted'], ...usual } },
      after: {
        failThreshold: [
          { guard: 'stoodStill', target: 'suspected', reenter: true, actions: 'countAnew' },
          { target: 'failed', actions: 'fail', description: 'φ has reached the higher threshold' },
        ],
      },
    },
    failed: {
      description: 'Takes the process for dead',
      on: { Heartbeat: { guard: 'isFresh', target: 'alive', actions: ['sample', 'announceTrusted'] } },
    },
  },
});
