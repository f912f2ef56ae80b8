// The user signs out while the current user is being loaded, and the late response signs them in again. The fix cancels
// the request.
// Report: https://github.com/aws-amplify/amplify-ui/issues/7110
import type { MachineProperty } from '@synod/testgen';
import { assign, fromPromise, setup } from 'xstate';

interface Context {
  hasTokens: boolean;
}

const createAccount = (isFixed: boolean) =>
  setup({
    types: { context: {} as Context, events: {} as { type: 'SIGN_IN' } | { type: 'SIGN_OUT' } },
    actors: { loadUser: fromPromise(async () => {}) },
    actions: { clearTokens: assign({ hasTokens: false }) },
  }).createMachine({
    id: 'account',
    context: { hasTokens: true },
    initial: 'loading',
    states: {
      loading: {
        invoke: { src: 'loadUser', onDone: 'signedIn', onError: 'signedOut' },
        on: { SIGN_OUT: isFixed ? { actions: 'clearTokens', target: 'signedOut' } : { actions: 'clearTokens' } },
      },
      signedIn: { on: { SIGN_OUT: { actions: 'clearTokens', target: 'signedOut' } } },
      signedOut: { on: { SIGN_IN: { actions: assign({ hasTokens: true }), target: 'loading' } } },
    },
  });

export const racy = createAccount(false);
export const fixed = createAccount(true);

export const properties: MachineProperty<Context>[] = [
  {
    name: 'A signed-in user has tokens',
    about: 'The app never shows a user as signed in after their tokens are gone.',
    kind: 'always',
    holds: ({ value, context }) => value !== 'signedIn' || context.hasTokens,
  },
];
