import {
  assign,
  createMachine,
  enqueueActions,
  fromCallback,
  fromObservable,
  fromPromise,
  raise,
  sendParent,
  sendTo,
  spawnChild,
} from 'xstate';

const worker = createMachine({
  id: 'worker',
  initial: 'busy',
  states: { busy: { after: { 5: 'done' } }, done: { type: 'final', entry: sendParent({ type: 'COUNT' }) } },
});

const lock = createMachine(
  { initial: 'shut', states: { shut: { on: { UNLOCK: { guard: 'fits', target: 'open' } } }, open: {} } },
  { guards: { fits: ({ event }) => event.password === 'hunter2' } },
);

const ticks = fromObservable<number, unknown>(() => ({
  subscribe(observer) {
    if (typeof observer === 'object') queueMicrotask(() => observer.next?.(7));
    return { unsubscribe() {} };
  },
}));

/** A machine with everything that a copied test must replay exactly once. */
export const machine = createMachine({
  id: 'busy',
  context: ({ input }) => ({ count: input as number, data: null as unknown }),
  invoke: [
    { id: 'lock', src: lock },
    { id: 'socket', src: fromCallback(({ sendBack }) => sendBack({ type: 'COUNT' })) },
    { src: ticks, onSnapshot: { actions: assign({ data: ({ event }) => event.snapshot.context }) } },
  ],
  on: {
    COUNT: { actions: assign({ count: ({ context }) => context.count + 1 }) },
    KEEP: { actions: assign({ data: ({ event }) => event.data }) },
    STAMP: { actions: assign({ data: () => [Date.now(), new Date(), crypto.randomUUID()] }) },
    SELF: { actions: [sendTo(({ self }) => self, { type: 'COUNT' }), ({ self }) => self.send({ type: 'COUNT' })] },
    LATER: { actions: [raise({ type: 'COUNT' }, { delay: 3 }), raise({ type: 'COUNT' }, { delay: 1 })] },
    HIRE: { actions: enqueueActions(({ enqueue }) => [1, 2].map(() => enqueue(spawnChild(worker)))) },
    THROW: { actions: () => JSON.parse('') },
  },
  initial: 'idle',
  states: {
    idle: { on: { LOAD: { guard: 'isAllowed', target: 'loading' } } },
    loading: {
      invoke: {
        src: fromPromise(() => Promise.reject(new RangeError('too far'))),
        onError: [{ guard: ({ event }) => event.error instanceof RangeError, target: 'failed' }, 'idle'],
      },
    },
    failed: {},
  },
});
