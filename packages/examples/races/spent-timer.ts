// A retry timer fires while the user is still typing. Its transition has `reenter` but no target, so the timer does not
// start again and the new value is never applied. The fix names the target.
// Report: https://github.com/portabletext/editor/commit/02213d1b792664488d6a75019170f3599e906be2
import type { MachineProperty } from '@synod/testgen';
import { assign, fromPromise, setup } from 'xstate';

interface Context {
  isTyping: boolean;
}

const createValueSync = (isFixed: boolean) =>
  setup({
    types: { context: {} as Context, events: {} as { type: 'NEW_VALUE' } | { type: 'TYPE' } | { type: 'PAUSE' } },
    actors: { applyValue: fromPromise(async () => {}) },
    guards: { isTyping: ({ context }) => context.isTyping },
  }).createMachine({
    id: 'valueSync',
    context: { isTyping: false },
    on: { TYPE: { actions: assign({ isTyping: true }) }, PAUSE: { actions: assign({ isTyping: false }) } },
    initial: 'idle',
    states: {
      idle: { on: { NEW_VALUE: [{ guard: 'isTyping', target: 'busy' }, { target: 'applying' }] } },
      busy: {
        after: {
          1000: [{ guard: 'isTyping', reenter: true, ...(isFixed && { target: 'busy' }) }, { target: 'applying' }],
        },
      },
      applying: { invoke: { src: 'applyValue', onDone: 'idle', onError: 'idle' } },
    },
  });

export const racy = createValueSync(false);
export const fixed = createValueSync(true);

export const properties: MachineProperty<Context>[] = [
  {
    name: 'A waiting value is applied unless the user types again',
    about: 'A value that arrives while the user types is applied once the typing stops.',
    kind: 'leadsTo',
    when: ({ value }) => value === 'busy',
    holds: ({ value, context }) => value === 'applying' || context.isTyping,
  },
];
