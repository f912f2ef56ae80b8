import {
  type Address,
  assert,
  defineProtocol,
  type HostInput,
  type Member,
  nextRandom,
  type OperationEvent,
  type RandomState,
  type Received,
  rulesFor,
  upTo,
} from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../usual.ts';
import type { KeyValueCommand, KeyValueResponse } from './key-value.ts';
import {
  type ClientReplies,
  type ClientReply,
  type ClientRequest,
  type ClientRequests,
  clientReplies,
  clientReply,
  type RegisterClient,
  type RegisterClientReply,
  registerClientReply,
} from './messages.ts';
import { story } from './story.ts';

// A client of a replicated key-value store, for simulations.
// It runs one operation after another and emits each one for the history.

export interface ClientInput extends HostInput {
  readonly servers: readonly Address[];
  /** The keys that the client uses, with equal probability. Default `x` and `y`. */
  readonly keys?: readonly string[];
  /** Longest pause between a response and the next operation in milliseconds; drawn uniformly. Default 200. */
  readonly thinkMs?: number;
  /** How long the client waits for a response before it tries another server, in milliseconds. Default 500. */
  readonly patienceMs?: number;
  /** Whether the client first sends each write as a batch, in `ClientRequests`. Default false. */
  readonly batches?: boolean;
}

export interface ClientContext {
  readonly servers: readonly Address[];
  readonly keys: readonly string[];
  readonly thinkMs: number;
  readonly patienceMs: number;
  readonly batches?: true;
  /** The server that the client uses: the leader, as far as known. */
  readonly server: Address;
  readonly clientId: number;
  /**
   * The command's sequence number. It is not reset in a new session, so that a late reply never matches another
   * command.
   */
  readonly sequenceNum: number;
  /** Number of the operation in the history. */
  readonly operation: number;
  readonly command: KeyValueCommand;
  /** The last value that the client saw for each key, used as the expected value of a swap. */
  readonly seen: Readonly<Record<string, KeyValueResponse>>;
  readonly pauseMs: number;
  readonly random: RandomState;
  readonly self: Address;
}

const { types, guard, act, delay } = rulesFor<{
  context: ClientContext;
  event: Received<RegisterClientReply | ClientReply | ClientReplies>;
  input: ClientInput;
  message: RegisterClient | ClientRequest<KeyValueCommand> | ClientRequests<KeyValueCommand>;
  emitted: OperationEvent<KeyValueCommand, KeyValueResponse>;
}>();

/** A unique value for each write, derived from the client and the operation. */
const newValue = (self: Address, operation: number): number =>
  Number(self.replaceAll(/\D/g, '') || '0') * 1_000_000 + operation;

/** Draws the next operation: half of them are reads, the others are writes and swaps. */
function draw(client: ClientContext) {
  const { keys, seen, self, sequenceNum, thinkMs } = client;
  const [what, first] = nextRandom(client.random);
  const [which, second] = nextRandom(first);
  const [pause, random] = nextRandom(second);
  const operation = client.operation + 1;
  const key = keys[Math.floor(which * keys.length)] as string;
  const value = newValue(self, operation);
  const command: KeyValueCommand =
    what < 0.5
      ? { type: 'read', key }
      : what < 0.8
        ? { type: 'write', key, value }
        : { type: 'swap', key, expected: seen[key] ?? null, value };
  return { command, operation, sequenceNum: sequenceNum + 1, pauseMs: Math.round(pause * thinkMs), random };
}

/** A response to the current request, not to an earlier one. */
const answers = (status: ClientReply['status']) =>
  guard('ClientReply', ({ sequenceNum }, reply) => reply.status === status && reply.sequenceNum === sequenceNum);

const clientMachine = setup({
  types,
  delays: {
    think: delay(({ pauseMs }) => pauseMs),
    patience: delay(({ patienceMs }) => patienceMs),
    // This delay is shorter than an election, so a client may be refused several times before there is a leader.
    backoff: 20,
  },
  guards: {
    isRegistered: guard('RegisterClientReply', (_, { status }) => status === 'OK'),
    isAnswer: answers('OK'),
    isExpired: answers('SESSION_EXPIRED'),
    isRefusal: answers('NOT_LEADER'),
  },
  actions: {
    register: act(({ server }) => ({ send: { to: server, message: { type: 'RegisterClient' } } })),
    openSession: act('RegisterClientReply', (_, reply) => {
      assert(reply.status === 'OK', 'only a session that was registered is opened');
      return { change: { clientId: reply.clientId } };
    }),
    begin: act((client) => {
      const change = draw(client);
      const { operation, command: input } = change;
      return { change, emit: { type: 'operation.invoked', operation, input } };
    }),
    /** Sends the current command. Only the first attempt can be a batch; retries never are. */
    ask: act(({ server: to, clientId, sequenceNum, command, batches }, { type }) => {
      const numbers = { clientId, sequenceNum, answeredBelow: sequenceNum };
      return batches && command.type !== 'read' && type.startsWith('xstate.after.think')
        ? { send: { to, message: { type: 'ClientRequests', ...numbers, commands: [command] } } }
        : { send: { to, message: { type: 'ClientRequest', ...numbers, command } } };
    }),
    /** Converts a batch reply to a `ClientReply`. Any status other than `OK` becomes `NOT_LEADER`. */
    unpack: act('ClientReplies', (_, { from, at, ...replies }) => {
      const { sequenceNum } = replies;
      const result =
        replies.status === 'OK'
          ? ({ status: 'OK', response: replies.responses[0] } as const)
          : ({ status: 'NOT_LEADER', leaderHint: from } as const);
      return { raise: { type: 'ClientReply', sequenceNum, from, at, ...result } };
    }),
    /** Chooses the next server: the leader if a server named it, else the next one in order. */
    turn: act(({ servers, server }, event) => {
      const next = servers[(servers.indexOf(server) + 1) % servers.length] as Address;
      return { change: { server: ('leaderHint' in event ? event.leaderHint : null) ?? next } };
    }),
    tell: act('ClientReply', ({ command, operation, seen }, reply) => {
      assert(reply.status === 'OK', 'only an answer is told');
      const output = reply.response as KeyValueResponse;
      const value = command.type === 'write' ? command.value : output;
      return {
        change: { seen: { ...seen, [command.key]: value } },
        emit: { type: 'operation.returned', operation, output },
      };
    }),
  },
}).createMachine({
  id: 'client',
  context: ({ input: { servers, seed, self, keys = ['x', 'y'], thinkMs = 200, patienceMs = 500, batches } }) => {
    assert(servers.length > 0 && keys.length > 0, 'a client has a server and a key');
    return {
      servers,
      keys,
      thinkMs,
      patienceMs,
      ...(batches && { batches }),
      server: servers[0] as Address,
      clientId: 0,
      sequenceNum: 0,
      operation: 0,
      command: { type: 'read', key: keys[0] as string },
      seen: {},
      pauseMs: thinkMs,
      random: seed,
      self,
    };
  },
  initial: 'registering',
  states: {
    registering: {
      entry: 'register',
      after: { patience: { target: 'registering', reenter: true, actions: 'turn' } },
      on: {
        RegisterClientReply: [
          { guard: 'isRegistered', target: 'thinking', actions: 'openSession', ...usual },
          { target: 'refused', actions: 'turn' },
        ],
      },
    },
    refused: { after: { backoff: 'registering' } },
    thinking: { after: { think: { target: 'asking', actions: 'begin', ...usual } } },
    asking: {
      entry: 'ask',
      after: { patience: { target: 'asking', reenter: true, actions: 'turn' } },
      on: {
        ClientReplies: { actions: 'unpack' },
        ClientReply: [
          { guard: 'isAnswer', target: 'thinking', actions: 'tell', ...usual },
          { guard: 'isRefusal', target: 'waiting', actions: 'turn' },
          {
            guard: 'isExpired',
            target: 'registering',
            description: 'Whether the command was applied is not known, and never will be: its operation stays open',
          },
        ],
      },
    },
    waiting: { after: { backoff: 'asking' } },
  },
});

/** A client of a replicated key-value store. */
export const client = defineProtocol({
  name: 'replicated-client',
  channels: 'lossy',
  machine: clientMachine,
  messages: { RegisterClientReply: registerClientReply, ClientReply: clientReply, ClientReplies: clientReplies },
  view: {
    story,
    meanings: { thinking: 'idle', registering: 'active', asking: 'active', waiting: 'waiting', refused: 'waiting' },
    arrows: {
      'registering > thinking': 'gets a session',
      'thinking > asking': 'sends a command',
      'asking > thinking': 'gets the answer',
      'asking > waiting': 'is refused',
      'waiting > asking': 'tries again',
    },
  },
});

/** The clients of a simulation, each on its own node, which never fails. */
export const simulatedKvClients = (
  servers: readonly Address[],
  count: number,
  options: Partial<ClientInput> = {},
): readonly Member[] =>
  upTo(count).map((client) => ({
    address: `client@c${client}`,
    role: 'client',
    stable: true,
    input: { servers, ...options },
  }));
