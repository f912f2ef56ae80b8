import {
  type Address,
  defineProtocol,
  type HostInput,
  nextRandom,
  type OperationEvent,
  type RandomState,
  type Received,
  rulesFor,
} from '@synod/protocol';
import { setup } from 'xstate';
import { usual } from '../usual.ts';
import { reply, type StoreReply, type StoreRequest, type StoreValue } from './messages.ts';
import { story } from './story.ts';

// A client of any store, for models, simulations and experiments.
// It emits each operation for the history, and sends none twice.

export interface ScriptStep {
  readonly to: Address;
  readonly request: StoreRequest;
}

/** Random operations. They depend on the seed alone, so that each store gets the same ones. */
export interface Workload {
  readonly to: Address;
  readonly keys: readonly string[];
  /** The share of reads, from 0 to 1. */
  readonly reads: number;
  /** Range of the time between the starts of two operations. An operation that takes longer delays the next. */
  readonly intervalMs: readonly [min: number, max: number];
  /** The number of operations. Default: unlimited. */
  readonly operations?: number;
}

export interface ClientInput extends HostInput<ClientContext> {
  readonly plan: Workload | { readonly script: readonly ScriptStep[] };
  /** Milliseconds until the first operation. Default 0. */
  readonly startMs?: number;
  /** Milliseconds until the client abandons an operation. Default 1,000. */
  readonly patienceMs?: number;
}

export interface ClientContext {
  readonly self: Address;
  readonly plan: ClientInput['plan'];
  readonly patienceMs: number;
  /** The number of the last operation. Durable, as a client may crash with its node. */
  readonly operation: number;
  /** The results of a script's steps, by step number from 1. */
  readonly results: Readonly<Record<number, StoreValue>>;
  readonly beganAt: number;
  readonly pauseMs: number;
  readonly random: RandomState;
}

const { types, guard, act, delay } = rulesFor<{
  context: ClientContext;
  event: Received<StoreReply>;
  input: ClientInput;
  message: StoreRequest;
  emitted: OperationEvent<StoreRequest, StoreValue>;
}>();

function nextStep({ self, plan, operation, random: seed }: ClientContext) {
  if ('script' in plan) return { ...(plan.script[operation] as ScriptStep), pauseMs: 0, random: seed };
  const {
    to,
    keys,
    reads,
    intervalMs: [min, max],
  } = plan;
  const [kind, first] = nextRandom(seed);
  const [place, second] = nextRandom(first);
  const [interval, random] = nextRandom(second);
  const key = keys[Math.floor(place * keys.length)] as string;
  // Each value is written once, so that a read shows whose write it saw.
  const request: StoreRequest =
    kind < reads ? { type: 'Read', key } : { type: 'Write', key, value: `${self}#${operation + 1}` };
  return { to, request, pauseMs: min + interval * (max - min), random };
}

const machine = setup({
  types,
  delays: { pause: delay(({ pauseMs }) => pauseMs), patience: delay(({ patienceMs }) => patienceMs) },
  guards: {
    isFinished: guard(({ plan, operation }) => operation === ('script' in plan ? plan.script.length : plan.operations)),
    isAwaited: guard('Reply', ({ operation }, { id }) => id === operation),
  },
  actions: {
    invoke: act((client, { at }) => {
      const { to, request, ...drawn } = nextStep(client);
      const operation = client.operation + 1;
      return {
        change: { operation, beganAt: at, ...drawn },
        send: { to, message: { ...request, id: operation } },
        emit: { type: 'operation.invoked', operation, input: request },
      };
    }),
    report: act('Reply', ({ plan, operation, results }, answer) => {
      if (answer.status !== 'OK')
        return answer.status === 'UNKNOWN' ? {} : { emit: { type: 'operation.failed', operation } };
      return {
        change: 'script' in plan ? { results: { ...results, [operation]: answer.value } } : {},
        emit: { type: 'operation.returned', operation, output: answer.value },
      };
    }),
    shortenPause: act(({ pauseMs, beganAt }, { at }) => ({
      change: { pauseMs: Math.max(0, pauseMs - Math.max(0, at - beganAt)) },
    })),
  },
}).createMachine({
  id: 'storeClient',
  context: ({ input: { self, seed, plan, startMs = 0, patienceMs = 1_000, recovered } }) => ({
    ...{ self, plan, patienceMs, random: seed },
    ...{ operation: recovered?.operation ?? 0, results: {}, beganAt: 0, pauseMs: startMs },
  }),
  initial: 'pausing',
  states: {
    pausing: {
      always: { guard: 'isFinished', target: 'finished', ...usual },
      after: { pause: { target: 'asking', actions: 'invoke', ...usual } },
    },
    asking: {
      exit: 'shortenPause',
      on: { Reply: { guard: 'isAwaited', target: 'pausing', actions: 'report', ...usual } },
      after: { patience: { target: 'pausing', description: 'The outcome of the operation stays unknown' } },
    },
    finished: {},
  },
});

export const client = defineProtocol({
  name: 'store-client',
  channels: 'lossy',
  machine,
  messages: { Reply: reply },
  durable: ['operation'],
  view: {
    story,
    meanings: { pausing: 'idle', finished: 'idle', asking: 'active' },
    arrows: {
      'pausing > asking': 'sends a request',
      'asking > pausing': 'gets the reply',
    },
  },
});
