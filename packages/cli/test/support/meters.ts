import { address, defineProtocol, defineSpecification, type Lesson, upTo } from '@synod/protocol';
import { assign, setup } from 'xstate';

/** Keeps the level that it is told, and fails on a negative one. */
const meter = defineProtocol({
  name: 'meter',
  messages: {},
  view: {
    facts: { level: 'level' },
    curve: { label: 'level', value: ({ level }) => level, thresholds: () => ({ full: 8 }) },
  },
  machine: setup({
    types: { context: {} as { level: number }, events: {} as { type: 'set'; level: number } },
  }).createMachine({
    context: { level: 0 },
    initial: 'measuring',
    states: {
      measuring: {
        on: {
          set: {
            actions: assign(({ event: { level } }) => {
              if (level < 0) throw new Error('The level is <b>negative</b>.');
              return { level };
            }),
          },
        },
      },
    },
  }),
});

const membersOf = (count: number) => upTo(count).map((n) => ({ address: address('meter', `m${n}`), role: 'meter' }));

export const meterLesson = (count: number): Lesson => ({
  members: membersOf(count),
  requests: membersOf(count).map(({ address: to }) => ({
    to,
    label: 'Set',
    event: { type: 'set', level: 3 },
    editable: 'level',
    times: 'always',
  })),
});

/** A user's protocol that has no lesson. */
export const specification = defineSpecification({
  name: 'meters',
  roles: { meter },
  properties: [],
  models: [
    {
      name: 'twice',
      configure: () => ({
        members: membersOf(2),
        requests: upTo(2).map((level) => ({ to: address('meter', 'm1'), event: { type: 'set', level } })),
      }),
    },
  ],
});
