// A sign-out arrives before the page has sent its configuration, and leads past the state that accepts it. The fix
// returns to that state.
// Report: https://github.com/aws-amplify/amplify-ui/pull/7083
import type { MachineProperty } from '@synod/testgen';
import { assign, fromPromise, setup } from 'xstate';

interface Context {
  title: string | null;
}

const createLoginForm = (isFixed: boolean) =>
  setup({
    types: { context: {} as Context, events: {} as { type: 'INIT'; title: string } | { type: 'SIGN_OUT' } },
    actors: { signOut: fromPromise(async () => {}) },
  }).createMachine({
    id: 'loginForm',
    context: { title: null },
    on: { SIGN_OUT: '.signingOut' },
    initial: 'setup',
    states: {
      setup: { on: { INIT: { target: 'shown', actions: assign({ title: ({ event }) => event.title }) } } },
      signingOut: { invoke: { src: 'signOut', onDone: 'signedOut', onError: 'signedOut' } },
      signedOut: {
        always: [{ guard: ({ context }) => isFixed && context.title === null, target: 'setup' }, { target: 'shown' }],
      },
      shown: {},
    },
  });

export const racy = createLoginForm(false);
export const fixed = createLoginForm(true);

export const properties: MachineProperty<Context>[] = [
  {
    name: 'The form is configured before it is shown',
    about: 'The form never appears without the title from its configuration.',
    kind: 'always',
    holds: ({ value, context }) => value !== 'shown' || context.title !== null,
  },
];
