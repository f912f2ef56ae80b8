// A sign-out arrives during start-up, and is forwarded to a child that does not exist yet. XState v4 looped, and v5
// throws. The fix forwards only if the child exists.
// Report: https://github.com/aws-amplify/amplify-ui/pull/1863
import { assign, forwardTo, fromPromise, setup } from 'xstate';

const session = setup({ types: { events: {} as { type: 'SIGN_OUT' } } }).createMachine({
  id: 'session',
  initial: 'open',
  states: { open: { on: { SIGN_OUT: 'closed' } }, closed: { type: 'final' } },
});

const createAuthenticator = (isFixed: boolean) =>
  setup({
    types: { context: {} as { hasSession: boolean }, events: {} as { type: 'SIGN_OUT' } },
    actors: { session, restore: fromPromise(async () => {}) },
  }).createMachine({
    id: 'authenticator',
    context: { hasSession: false },
    on: { SIGN_OUT: { guard: ({ context }) => !isFixed || context.hasSession, actions: forwardTo('session') } },
    initial: 'starting',
    states: {
      starting: { invoke: { src: 'restore', onDone: 'signedIn', onError: 'signedOut' } },
      signedIn: { entry: assign({ hasSession: true }), invoke: { id: 'session', src: 'session', onDone: 'signedOut' } },
      signedOut: { type: 'final' },
    },
  });

export const racy = createAuthenticator(false);
export const fixed = createAuthenticator(true);
