import { type Address, defineProtocol, type HostInput, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { type Acquire, acquire, type Granted, type Release, release } from './messages.js';

export interface ServerContext {
  /** The queue of clients. The first one holds the resource. */
  readonly queue: readonly { readonly client: Address; readonly request: number }[];
}

const { types, guard, act } = rulesFor<{
  context: ServerContext;
  event: Received<Acquire | Release>;
  input: HostInput<ServerContext>;
  message: Granted;
  emitted: never;
}>();

const machine = setup({
  types,
  guards: {
    isWanted: guard(({ queue }) => queue.length > 0),
    isHolder: guard(
      'Release',
      ({ queue: [first] }, { from, request }) => first?.client === from && first.request === request,
    ),
  },
  actions: {
    enqueue: act('Acquire', ({ queue }, { from, request }) => {
      const isKnown = queue.some((each) => each.client === from && each.request === request);
      return isKnown ? {} : { change: { queue: [...queue, { client: from, request }] } };
    }),
    grant: act(({ queue: [first] }) =>
      first ? { send: { to: first.client, message: { type: 'Granted', request: first.request } } } : {},
    ),
    takeBack: act(({ queue: [, ...others] }) => ({ change: { queue: others } })),
  },
}).createMachine({
  id: 'server',
  context: ({ input }) => ({ queue: input.recovered?.queue ?? [] }),
  on: { Acquire: { actions: 'enqueue' } },
  initial: 'free',
  states: {
    free: { always: { guard: 'isWanted', target: 'granted', actions: 'grant' } },
    granted: {
      on: { Release: { guard: 'isHolder', target: 'free', actions: 'takeBack' } },
    },
  },
});

/** Grants one resource to one client after the other. */
export const server = defineProtocol({
  name: 'my-protocol-server',
  channels: 'lossy',
  machine,
  messages: { Acquire: acquire, Release: release },
  durable: ['queue'],
});
