// The notification of a sign-in overtakes the response to the request that caused it. The machine ignores it, and then
// waits for it forever. The fix keeps the notification until the machine is ready.
// Report: https://github.com/aws-amplify/amplify-ui/pull/2760
import type { MachineProperty } from '@synod/testgen';
import { assign, fromPromise, sendParent, setup, spawnChild } from 'xstate';

/** The authentication library, which signs in by itself and reports the result once. */
const hub = setup({ actors: { signIn: fromPromise(async () => {}) } }).createMachine({
  id: 'hub',
  initial: 'signingIn',
  states: {
    signingIn: {
      invoke: {
        src: 'signIn',
        onDone: { target: 'done', actions: sendParent({ type: 'SIGNED_IN' }) },
        onError: { target: 'done', actions: sendParent({ type: 'REFUSED' }) },
      },
    },
    done: { type: 'final' },
  },
});

const createSignUp = (isFixed: boolean) =>
  setup({
    types: {
      context: {} as { isNotified: boolean },
      events: {} as { type: 'CONFIRM' } | { type: 'SIGNED_IN' } | { type: 'REFUSED' },
    },
    actors: { hub, confirm: fromPromise(async () => {}) },
  }).createMachine({
    id: 'signUp',
    context: { isNotified: false },
    on: { REFUSED: '.failed' },
    initial: 'editing',
    states: {
      editing: { on: { CONFIRM: 'confirming' } },
      confirming: {
        entry: spawnChild('hub', { id: 'hub' }),
        invoke: { src: 'confirm', onDone: 'waiting', onError: 'failed' },
        on: isFixed ? { SIGNED_IN: { actions: assign({ isNotified: true }) } } : {},
      },
      waiting: {
        always: { guard: ({ context }) => context.isNotified, target: 'signedIn' },
        on: { SIGNED_IN: 'signedIn' },
      },
      signedIn: { type: 'final' },
      failed: { type: 'final' },
    },
  });

export const racy = createSignUp(false);
export const fixed = createSignUp(true);

export const properties: MachineProperty[] = [
  {
    name: 'A confirmed sign-up ends',
    about: 'After the user confirms, the sign-up finishes without further input.',
    kind: 'leadsTo',
    when: ({ value }) => value === 'confirming',
    holds: ({ status }) => status === 'done',
    evidence: ({ value }) => `The sign-up stays in the state ${value}.`,
  },
];
