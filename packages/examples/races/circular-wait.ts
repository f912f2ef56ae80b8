// A store defers writes until the running query ends, and the query waits for a write of its own. The fix writes at
// once.
// Report: https://github.com/gatsbyjs/gatsby/pull/26808
import { assign, fromPromise, sendParent, sendTo, setup } from 'xstate';

const query = setup({
  types: { events: {} as { type: 'WRITTEN' } },
  actors: { findImage: fromPromise(async (): Promise<{ isStored: boolean }> => ({ isStored: true })) },
}).createMachine({
  id: 'query',
  initial: 'resolving',
  states: {
    resolving: {
      invoke: {
        src: 'findImage',
        onDone: [{ guard: ({ event }) => event.output.isStored, target: 'done' }, { target: 'writing' }],
        onError: 'done',
      },
    },
    writing: { entry: sendParent({ type: 'WRITE' }), on: { WRITTEN: 'done' } },
    done: { type: 'final' },
  },
});

const createStore = (isFixed: boolean) =>
  setup({
    types: { context: {} as { deferred: number }, events: {} as { type: 'QUERY' } | { type: 'WRITE' } },
    actors: { query },
    actions: {
      write: sendTo('query', { type: 'WRITTEN' }),
      defer: assign({ deferred: ({ context }) => context.deferred + 1 }),
      flush: assign({ deferred: 0 }),
    },
  }).createMachine({
    id: 'store',
    context: { deferred: 0 },
    initial: 'idle',
    states: {
      idle: { entry: 'flush', on: { QUERY: 'querying' } },
      querying: {
        invoke: { id: 'query', src: 'query', onDone: 'idle' },
        on: { WRITE: { actions: isFixed ? 'write' : 'defer' } },
      },
    },
  });

export const racy = createStore(false);
export const fixed = createStore(true);
