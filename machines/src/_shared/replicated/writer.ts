import { type Address, defineProtocol, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import type { KeyValueCommand } from './key-value.ts';
import {
  type ClientReply,
  type ClientRequest,
  clientReply,
  type RegisterClient,
  type RegisterClientReply,
  registerClientReply,
} from './messages.ts';

export interface WriterInput {
  readonly servers: readonly Address[];
  /** How long the client waits for an answer before it tries the next server. */
  readonly patienceMs: number;
}

export interface WriterContext extends WriterInput {
  /** The leader, as far as known. */
  readonly server: Address;
  readonly clientId: number;
  readonly sequenceNum: number;
  /** The values to write. The first is in progress. */
  readonly queue: readonly number[];
  /** The last value whose write was confirmed. */
  readonly written: number | null;
}

const { types, guard, act, delay } = rulesFor<{
  context: WriterContext;
  event: Received<RegisterClientReply | ClientReply> | { readonly type: 'client.write'; readonly value: number };
  input: WriterInput;
  message: RegisterClient | ClientRequest<KeyValueCommand>;
  emitted: never;
}>();

const nextServer = ({ servers, server }: WriterContext) =>
  servers[(servers.indexOf(server) + 1) % servers.length] as Address;

const machine = setup({
  types,
  delays: { replyTimeout: delay(({ patienceMs }) => patienceMs) },
  guards: {
    hasValue: guard(({ queue }) => queue.length > 0),
    isRegistered: guard('RegisterClientReply', (_, { status }) => status === 'OK'),
    isWritten: guard(
      'ClientReply',
      (client, reply) => reply.status === 'OK' && reply.sequenceNum === client.sequenceNum,
    ),
    isRefused: guard(
      ['RegisterClientReply', 'ClientReply'],
      ({ server }, { status, from }) => status === 'NOT_LEADER' && from === server,
    ),
  },
  actions: {
    enqueue: act('client.write', ({ queue }, { value }) => ({ change: { queue: [...queue, value] } })),
    register: act(({ server }) => ({ send: { to: server, message: { type: 'RegisterClient' } } })),
    openSession: act('RegisterClientReply', (_, reply) =>
      reply.status === 'OK' ? { change: { clientId: reply.clientId, server: reply.from } } : {},
    ),
    write: act(({ server, clientId, sequenceNum, queue }) => {
      const command = { type: 'write', key: 'x', value: queue[0] as number } as const;
      const numbers = { clientId, sequenceNum, answeredBelow: sequenceNum };
      return { send: { to: server, message: { type: 'ClientRequest', ...numbers, command } } };
    }),
    confirm: act('ClientReply', ({ queue: [written = null, ...queue], sequenceNum }, { from }) => ({
      change: { written, queue, sequenceNum: sequenceNum + 1, server: from },
    })),
    followHint: act((client, reply) => ({
      change: { server: ('leaderHint' in reply ? reply.leaderHint : null) ?? nextServer(client) },
    })),
    tryNext: act((client) => ({ change: { server: nextServer(client) } })),
  },
}).createMachine({
  id: 'writer',
  context: ({ input: { servers, patienceMs } }) => ({
    ...{ servers, patienceMs, server: servers[0] as Address },
    ...{ clientId: 0, sequenceNum: 1, queue: [], written: null },
  }),
  on: { 'client.write': { actions: 'enqueue' } },
  initial: 'registering',
  states: {
    registering: {
      entry: 'register',
      after: { replyTimeout: { target: 'registering', reenter: true, actions: 'tryNext' } },
      on: {
        RegisterClientReply: [
          { guard: 'isRegistered', target: 'ready', actions: 'openSession' },
          { guard: 'isRefused', target: 'registering', reenter: true, actions: 'followHint' },
        ],
      },
    },
    ready: { always: { guard: 'hasValue', target: 'writing' } },
    writing: {
      entry: 'write',
      after: { replyTimeout: { target: 'writing', reenter: true, actions: 'tryNext' } },
      on: {
        ClientReply: [
          { guard: 'isWritten', target: 'ready', actions: 'confirm' },
          { guard: 'isRefused', target: 'writing', reenter: true, actions: 'followHint' },
        ],
      },
    },
  },
});

/** The client of a lesson: it writes the visitor's values to the key `x` of a replicated store, one after another. */
export const writer = defineProtocol({
  name: 'replicated-writer',
  channels: 'lossy',
  machine,
  messages: { RegisterClientReply: registerClientReply, ClientReply: clientReply },
  view: {
    facts: { asks: 'server', writing: 'queue.0', written: 'written' },
    story: {
      steps: {
        'registering > registering': '',
        openSession: 'has a session at {from}, and can write',
        confirm: 'hears from {from} that x = {written} is written',
        '> writing': 'asks {server} to write x = {queue.0}',
        followHint: 'is refused by {from}, which is not the leader, and tries {server}',
        tryNext: 'has had no answer in time, and tries {server}',
      },
    },
    meanings: { registering: 'idle', ready: 'idle', writing: 'waiting' },
    arrows: { 'registering > ready': 'gets a session', 'ready > writing': 'writes', 'writing > ready': 'is answered' },
  },
});
