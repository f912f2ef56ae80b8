import { type Address, defineProtocol, type HostInput, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import {
  type ClientReply,
  type ClientRequest,
  clientReply,
  type KeyValueCommand,
} from '../../_shared/replicated/index.ts';
import { type ReadReply, type ReadRequest, readReply } from '../messages.ts';

// A client for models that reads a key from one server and then from another.
// The value or the applied index in the answers reveals a stale read.

export interface ReaderInput extends HostInput {
  /** The server for the second read. The model itself sends the first. */
  readonly next: Address;
  /** Whether the second read asks for the applied index, like a client that reads a server's local state. */
  readonly asksIndex?: boolean;
}

export interface ReaderContext {
  readonly next: Address;
  readonly asksIndex: boolean;
  /** The answers so far. */
  readonly seen: readonly unknown[];
}

const { types, guard, act } = rulesFor<{
  context: ReaderContext;
  event: Received<ClientReply | ReadReply>;
  input: ReaderInput;
  message: ClientRequest<KeyValueCommand> | ReadRequest;
  emitted: never;
}>();

/** Reads need no session. */
export const readerRequest = (sequenceNum: number): ClientRequest<KeyValueCommand> => ({
  type: 'ClientRequest',
  clientId: 0,
  sequenceNum,
  answeredBelow: 0,
  command: { type: 'read', key: 'x' },
});

const readerMachine = setup({
  types,
  guards: { isAnswer: guard((_, { status }) => status === 'OK') },
  actions: {
    note: act('ClientReply', ({ seen }, reply) =>
      reply.status === 'OK' ? { change: { seen: [...seen, reply.response] } } : {},
    ),
    noteIndex: act('ReadReply', ({ seen }, reply) =>
      reply.status === 'OK' ? { change: { seen: [...seen, reply.index] } } : {},
    ),
    askNext: act(({ next, asksIndex }) => ({
      send: { to: next, message: asksIndex ? { type: 'ReadRequest' } : readerRequest(2) },
    })),
  },
}).createMachine({
  id: 'reader',
  context: ({ input: { next, asksIndex = false } }) => ({ next, asksIndex, seen: [] }),
  initial: 'first',
  states: {
    first: { on: { ClientReply: { guard: 'isAnswer', target: 'second', actions: ['note', 'askNext'] } } },
    second: {
      on: {
        ClientReply: { guard: 'isAnswer', target: 'done', actions: 'note' },
        ReadReply: { guard: 'isAnswer', target: 'done', actions: 'noteIndex' },
      },
    },
    done: {},
  },
});

export const reader = defineProtocol({
  name: 'raft-reader',
  channels: 'lossy',
  machine: readerMachine,
  messages: { ClientReply: clientReply, ReadReply: readReply },
});
