import { type Address, assert, defineProtocol, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import {
  type ClientReply,
  type ClientRequest,
  clientReply,
  type RegisterClient,
  type RegisterClientReply,
  registerClientReply,
} from '../_shared/replicated/index.ts';
import {
  read,
  STORE_REQUEST_TYPES,
  type StoreReply,
  type StoreRequest,
  storeRequestFromEvent,
  storeSuccessReply,
  write,
} from '../_shared/store/messages.ts';
import type { IndexedResult, LocalRead } from './raft-store.ts';

export interface SessionInput {
  /** The server on the same node. */
  readonly home: Address;
  readonly readsLocally: boolean;
}

export interface SessionContext extends SessionInput {
  readonly leader: Address;
  readonly clientId: number;
  readonly sequenceNum: number;
  /** The log index of the last result returned to the client. */
  readonly index: number;
  readonly open: { readonly client: Address; readonly request: StoreRequest } | null;
}

const { types, guard, act } = rulesFor<{
  context: SessionContext;
  event: Received<StoreRequest | RegisterClientReply | ClientReply>;
  input: SessionInput;
  message: RegisterClient | ClientRequest | LocalRead | StoreReply;
  emitted: never;
}>();

const again = (target: string) => ({ target, reenter: true, actions: 'turn' }) as const;
const replaced = {
  target: 'asking',
  reenter: true,
  actions: 'take',
  description: 'The client has given up the open request',
} as const;

const machine = setup({
  types,
  delays: { patience: 250 },
  guards: {
    isOpen: guard(({ open }) => open !== null),
    isRegistered: guard('RegisterClientReply', (_, { status }) => status === 'OK'),
    isAnswer: guard(
      'ClientReply',
      ({ sequenceNum }, reply) => reply.status === 'OK' && reply.sequenceNum === sequenceNum,
    ),
    namesLeader: guard((_, reply) => 'leaderHint' in reply && reply.leaderHint !== null),
  },
  actions: {
    register: act(({ leader }) => ({ send: { to: leader, message: { type: 'RegisterClient' } } })),
    begin: act('RegisterClientReply', (_, reply) =>
      reply.status === 'OK' ? { change: { clientId: reply.clientId } } : {},
    ),
    take: act(STORE_REQUEST_TYPES, ({ sequenceNum }, event) => ({
      change: { sequenceNum: sequenceNum + 1, open: { client: event.from, request: storeRequestFromEvent(event) } },
    })),
    ask: act(({ open, home, leader, readsLocally, clientId, sequenceNum, index }) => {
      assert(open !== null, 'a session asks for an open request');
      const { request: command } = open;
      return readsLocally && command.type === 'Read'
        ? { send: { to: home, message: { type: 'LocalRead', sequenceNum, key: command.key, index } } }
        : {
            send: {
              to: leader,
              message: { type: 'ClientRequest', clientId, sequenceNum, answeredBelow: sequenceNum, command },
            },
          };
    }),
    /** Switches to the hinted leader. Without a hint, falls back to the local server, which may know a new leader. */
    turn: act(({ home }, event) => ({ change: { leader: ('leaderHint' in event && event.leaderHint) || home } })),
    respond: act('ClientReply', ({ open }, reply) => {
      assert(open !== null && reply.status === 'OK', 'a session passes on the answer to an open request');
      const { value, index } = reply.response as IndexedResult;
      return {
        change: { open: null, index },
        send: { to: open.client, message: storeSuccessReply(open.request, value) },
      };
    }),
  },
}).createMachine({
  id: 'raftSession',
  context: ({ input: { home, readsLocally } }) => ({
    home,
    readsLocally,
    leader: home,
    clientId: 0,
    sequenceNum: 0,
    index: 0,
    open: null,
  }),
  on: { Read: { actions: 'take' }, Write: { actions: 'take' } },
  initial: 'registering',
  states: {
    registering: {
      entry: 'register',
      after: { patience: again('registering') },
      on: {
        RegisterClientReply: [
          { guard: 'isRegistered', target: 'idle', actions: 'begin' },
          { guard: 'namesLeader', ...again('registering') },
        ],
      },
    },
    idle: { always: { guard: 'isOpen', target: 'asking' } },
    asking: {
      entry: 'ask',
      after: { patience: again('asking') },
      on: {
        Read: replaced,
        Write: replaced,
        ClientReply: [
          { guard: 'isAnswer', target: 'idle', actions: 'respond' },
          { guard: 'namesLeader', ...again('asking') },
        ],
      },
    },
  },
});

/** Forwards the requests of one client to Raft, in a session. */
export const raftSession = defineProtocol({
  name: 'raft-session',
  channels: 'lossy',
  machine,
  messages: { Read: read, Write: write, RegisterClientReply: registerClientReply, ClientReply: clientReply },
});
