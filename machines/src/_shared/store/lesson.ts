import {
  type Address,
  defineProtocol,
  type Lesson,
  nodeOf,
  type Protocol,
  type Received,
  rulesFor,
} from '@synod/protocol';
import type { PlayedCluster } from '@synod/protocol/internal/verify';
import { setup } from 'xstate';
import { contextAt, LATENCY_MS } from '../lesson-agreement.ts';
import { reply, type StoreReply, type StoreValue } from './messages.ts';

// The client and the requests that the lessons of stores share.

/** The last reply. */
interface Answer {
  readonly server: Address | null;
  readonly status: StoreReply['status'] | null;
  readonly value: StoreValue;
}

const { types, act } = rulesFor<{
  context: Answer;
  event: Received<StoreReply>;
  input: unknown;
  message: never;
  emitted: never;
}>();

const note = act('Reply', (_, answer) => ({
  change: { server: answer.from, status: answer.status, value: answer.status === 'OK' ? answer.value : null },
}));

/** Shows the answers to the visitor's requests. */
const listener = defineProtocol({
  name: 'store-listener',
  machine: setup({ types, actions: { note } }).createMachine({
    id: 'listener',
    context: { server: null, status: null, value: null },
    initial: 'listening',
    states: { listening: { on: { Reply: { actions: 'note' } } } },
  }),
  messages: { Reply: reply },
  view: {
    facts: { answer: 'status', x: 'value', from: 'server' },
    story: { steps: { note: 'gets the answer {status} from {from}[: x = {value}]' } },
    meanings: { listening: 'idle' },
  },
});

const from: Address = 'client@c';

/** Adds a client on c to the members of a store. The visitor reads and writes the key `x` at any of `servers`. */
export const storeWithClient = (members: Lesson['members'], servers: readonly Address[]): Lesson => ({
  roles: { listener: listener as unknown as Protocol },
  members: [...members, { address: from, role: 'listener' }],
  requests: servers.flatMap((to) => [
    { to, from, times: 'always', label: 'Write', editable: 'value', event: { type: 'Write', key: 'x', value: 'red' } },
    { to, from, times: 'always', label: 'Read', event: { type: 'Read', key: 'x' } },
  ]),
  latencyMs: LATENCY_MS,
});

/** Whether the client's last answer came from a node, with this status and value. */
export function wasAnswered(cluster: PlayedCluster, node: string, status: Answer['status'], value: StoreValue = null) {
  const last = contextAt<Answer>(cluster, 'c');
  return last.server !== null && nodeOf(last.server) === node && last.status === status && last.value === value;
}
