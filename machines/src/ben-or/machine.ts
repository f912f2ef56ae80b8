import { defineProtocol } from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { initialContext } from './context.ts';
import { decision, proposal, reminder, report } from './messages.ts';
import { actions, delays, guards, types } from './rules.ts';
import { story } from './story.ts';

/** Ben-Or, *Another Advantage of Free Choice* (1983): protocol A, for crashes. */
const machine = setup({ types, guards, actions, delays }).createMachine({
  id: 'benOr',
  context: ({ input }) => initialContext(input),
  initial: 'undecided',
  states: {
    undecided: {
      on: {
        Report: { guard: 'isNeeded', actions: 'hear' },
        Proposal: { guard: 'isNeeded', actions: 'hear' },
        Decision: { guard: 'isFromPeer', target: 'decided', actions: 'learn' },
        Reminder: {
          guard: 'isBehind',
          target: '.reporting',
          actions: 'catchUp',
          description: 'Join the round of the sender, with its value',
        },
      },
      initial: 'idle',
      states: {
        idle: {
          description: 'Wait for the initial value; after a restart, go on as before',
          always: [
            { guard: 'hasDecided', target: '#benOr.decided' },
            { guard: 'hasProposed', target: 'proposing' },
            { guard: 'hasReported', target: 'reporting' },
          ],
          on: {
            'consensus.start': {
              guard: 'isBit',
              target: 'reporting',
              actions: 'start',
              description: 'Step 0: r := 1',
              ...usual,
            },
          },
        },
        reporting: {
          description: 'Step 1: send (1, r, x) to all',
          entry: 'sendReport',
          always: {
            guard: 'hasReports',
            target: 'proposing',
            actions: 'propose',
            description: 'Step 2: after N − t reports, propose the value that more than N/2 have, or else "?"',
            ...usual,
          },
          after: { remindInterval: { target: 'reporting', reenter: true, actions: 'remind' } },
        },
        proposing: {
          description: 'Step 2: send (2, r, v, D) or (2, r, ?) to all',
          entry: 'sendProposal',
          always: {
            guard: 'hasProposals',
            target: 'counting',
            description: 'Step 3: N − t proposals have arrived',
            ...usual,
          },
          after: { remindInterval: { target: 'proposing', reenter: true, actions: ['remind', 'sendReport'] } },
        },
        counting: {
          always: [
            {
              guard: 'moreThanTPropose',
              target: '#benOr.decided',
              actions: 'decide',
              description: 'Step 3 (b): decide v',
              ...usual,
            },
            {
              guard: 'oneProposes',
              target: 'reporting',
              actions: 'adopt',
              description: 'Steps 3 (a) and 4: x := v, next round',
              ...usual,
            },
            {
              guard: 'hasCoin',
              target: 'reporting',
              actions: 'toss',
              description: 'Steps 3 (c) and 4: x := the coin, next round',
            },
            { target: 'tossing', actions: 'askForCoin', ...usual },
          ],
        },
        tossing: {
          description: 'Step 3 (c) with the coin of the embedder',
          on: { 'coin.fall': { guard: 'isBit', target: 'reporting', actions: 'takeCoin', ...usual } },
        },
      },
    },
    decided: {
      entry: 'announce',
      on: { Reminder: { actions: 'answer', description: 'The sender has missed the decision' } },
    },
  },
});

/** Ben-Or's randomised consensus: a process that agrees with its peers on one bit. */
export const benOr = defineProtocol({
  name: 'ben-or',
  channels: 'lossy',
  machine,
  messages: { Report: report, Proposal: proposal, Decision: decision, Reminder: reminder },
  durable: ['initial', 'round', 'x', 'proposal', 'decision'],
  view: {
    facts: { round: 'round', x: 'x', proposal: 'proposal', decision: 'decision' },
    badge: 'round {round}',
    story,
    meanings: { undecided: 'waiting', decided: 'good' },
    arrows: {
      'undecided > decided': 'more than t propose one value',
    },
  },
});
