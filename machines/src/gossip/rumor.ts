import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { rumorContext } from './rumor-context.ts';
import { actions, delays, guards, types } from './rumor-rules.ts';

/**
 * The state of one rumor at one site: rumor mongering of Demers et al. (1987) §1.4.
 * The paper calls the state `infected` infective.
 */
export const rumorMachine = setup({ types, delays, guards, actions }).createMachine({
  id: 'rumor',
  context: ({ input }) => rumorContext(input),
  initial: 'susceptible',
  states: {
    susceptible: {
      on: {
        'rumor.start': [
          { guard: 'isTooLong', actions: 'refuse', description: 'Nobody would take it up' },
          { target: 'infected', actions: 'hear', description: 'The first to know' },
        ],
        Rumor: {
          target: 'infected',
          actions: ['hear', 'sayWasNews'],
          description: 'Hears the rumor: spreads it',
          ...usual,
        },
      },
      after: {
        cycle: { guard: 'pulls', target: 'susceptible', reenter: true, actions: 'ask' },
      },
    },
    infected: {
      on: {
        RumorRequest: { actions: 'answer', description: 'Pull: answer with the rumor' },
        RumorFeedback: { actions: 'takeFeedback' },
      },
      after: {
        cycle: { target: 'judging', description: 'A cycle is over', ...usual },
      },
      initial: 'fresh',
      states: {
        fresh: {
          on: {
            Rumor: { actions: 'sayWasNews', description: 'Heard twice in one cycle: news both times' },
          },
        },
        spreading: {
          on: {
            Rumor: { actions: 'sayWasKnown' },
          },
        },
      },
    },
    judging: {
      entry: 'judge',
      always: [
        {
          guard: 'hasLostInterest',
          target: 'removed',
          actions: ['rest', 'ask'],
          description: 'k contacts were for nothing, or the coin says so',
          ...usual,
        },
        {
          target: 'infected.spreading',
          actions: 'contact',
          description: 'Tells a random other (push), asks it (pull), or both',
          ...usual,
        },
      ],
    },
    removed: {
      on: {
        Rumor: { actions: 'sayWasKnown' },
      },
      after: {
        cycle: { guard: 'pulls', target: 'removed', reenter: true, actions: 'ask' },
      },
    },
  },
});
