import { type Address, defineProtocol, type HostInput, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { type Acquire, type Granted, granted, type Release } from './messages.js';

export interface ClientContext {
  readonly server: Address;
  /** The number of the client's last request. */
  readonly request: number;
}

const { types, guard, act } = rulesFor<{
  context: ClientContext;
  event: Received<Granted> | { readonly type: 'acquire' | 'release' };
  input: HostInput<ClientContext> & { readonly server: Address };
  message: Acquire | Release;
  emitted: never;
}>();

const machine = setup({
  types,
  guards: {
    isAnswer: guard('Granted', (client, { request }) => request === client.request),
  },
  actions: {
    ask: act(({ server, request }) => ({
      change: { request: request + 1 },
      send: { to: server, message: { type: 'Acquire', request: request + 1 } },
    })),
    giveBack: act(({ server, request }) => ({ send: { to: server, message: { type: 'Release', request } } })),
  },
}).createMachine({
  id: 'client',
  context: ({ input }) => ({ server: input.server, request: input.recovered?.request ?? 0 }),
  initial: 'idle',
  states: {
    idle: { on: { acquire: { target: 'waiting', actions: 'ask' } } },
    waiting: { on: { Granted: { guard: 'isAnswer', target: 'holding' } } },
    holding: { on: { release: { target: 'idle', actions: 'giveBack' } } },
  },
});

/** Uses the resource while it is `holding`. */
export const client = defineProtocol({
  name: 'my-protocol-client',
  channels: 'lossy',
  machine,
  messages: { Granted: granted },
  durable: ['request'],
});
