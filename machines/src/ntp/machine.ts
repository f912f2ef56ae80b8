import { defineProtocol } from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { associationActions, associationGuards, latestOffset } from './association.ts';
import { initialContext, types } from './context.ts';
import { disciplineActions, disciplineGuards } from './discipline.ts';
import { figure } from './figure.ts';
import * as messages from './messages.ts';
import { story } from './story.ts';

/**
 * A clock that follows servers, and is a server itself: Mills, Martin, Burbank and Kasch, *Network Time Protocol
 * Version 4* (RFC 5905, 2010). The states are those of the clock discipline (§12).
 */
const machine = setup({
  types,
  guards: { ...associationGuards, ...disciplineGuards },
  actions: { ...associationActions, ...disciplineActions },
}).createMachine({
  id: 'ntp',
  context: ({ input }) => initialContext(input),
  entry: 'start',
  on: {
    poll: { actions: 'poll', description: 'Ask the servers (§13)' },
    Request: { actions: 'answer', description: 'Say what time it is (§9.2)' },
    Response: [
      { guard: 'isBogus', description: 'Nobody asked for it: it may be forged, or a copy (§8)' },
      { guard: 'isKiss', actions: 'obey', description: "Kiss-o'-death: ask less often, or not at all (§7.4)" },
      { actions: 'measure', description: 'Filter, select, cluster and combine (§10, §11.2)' },
    ],
  },
  initial: 'NSET',
  states: {
    NSET: {
      description: 'Not set by any server',
      always: { guard: 'isTuned', target: 'FSET' },
      on: { update: { target: 'FREQ', actions: ['noteFirst', 'step'], description: 'The clock is set', ...usual } },
    },
    FSET: {
      description: 'Knows its rate, not the time',
      on: {
        update: {
          target: 'SYNC',
          actions: 'step',
          description: 'The clock is set, and its frequency is known',
          ...usual,
        },
      },
    },
    FREQ: {
      description: 'Measures its rate',
      on: {
        update: [
          { guard: 'isEarlySpike', actions: 'suspect' },
          { guard: 'isEarly', actions: 'slewFast', description: 'The frequency is measured for 900 s' },
          { guard: 'isSpike', target: 'SYNC', actions: ['tuneByMeasurement', 'step'] },
          { target: 'SYNC', actions: ['tuneByMeasurement', 'slew'], ...usual },
        ],
      },
    },
    SYNC: {
      description: 'Follows a server',
      on: {
        update: [
          {
            guard: 'isSpike',
            target: 'SPIK',
            actions: ['noteSpike', 'suspect'],
            description: 'Above 128 ms: wait and see',
            ...usual,
          },
          { actions: ['tuneByLoop', 'slew'] },
        ],
      },
    },
    SPIK: {
      description: 'Doubts a large offset',
      on: {
        update: [
          { guard: 'isEarlySpike', actions: 'suspect' },
          { guard: 'isSpike', target: 'SYNC', actions: 'step', description: 'It has lasted 900 s: it is no spike' },
          { target: 'SYNC', actions: ['tuneByLoop', 'slew'], description: 'It is over', ...usual },
        ],
      },
    },
  },
});

/** A clock that is synchronised by NTP. */
export const ntp = defineProtocol({
  name: 'ntp',
  channels: 'lossy',
  machine,
  messages: { Request: messages.request, Response: messages.response },
  view: {
    facts: {
      stratum: 'system.stratum',
      'round trip (ms)': 'system.rootDelay',
      'last set to (ms)': 'clock.time',
      'at host time': 'clock.at',
    },
    badge: '',
    curve: { label: 'offset (ms)', value: latestOffset },
    story,
    ...figure,
  },
});
