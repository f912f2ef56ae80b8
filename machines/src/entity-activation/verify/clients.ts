import { type Address, defineProtocol, type Received, rulesFor } from '@synod/protocol';
import { setup } from 'xstate';
import { answer, type ModelAnswer, type ModelRequest } from '../messages.ts';
import { clientsStory } from './story.ts';

export const ENTITY_CLIENTS = 'clients@app';

export interface ObservedCall extends Omit<ModelAnswer, 'type' | 'outcome'> {
  readonly outcome: 'open' | 'done' | 'refused';
  /** The steps that any client had seen when the call began. */
  readonly known: readonly string[];
}

export interface EntityClientsContext {
  readonly owners: readonly Address[];
  readonly calls: readonly ObservedCall[];
  readonly losesAnswer: boolean;
  readonly faults: number;
}

const { types, guard, act } = rulesFor<{
  context: EntityClientsContext;
  event: Received<ModelAnswer> | { type: 'clients.call'; id: string; owner: Address } | { type: 'clients.lose' };
  input: Pick<EntityClientsContext, 'owners'>;
  message: ModelRequest;
  emitted: never;
}>();

const machine = setup({
  types,
  guards: { mustRetry: guard('Answer', ({ losesAnswer }, { outcome }) => losesAnswer || outcome === 'retry') },
  actions: {
    beginCall: act('clients.call', ({ calls }, { id, owner }) => {
      const known = [...new Set(calls.flatMap(({ steps }) => steps))];
      return {
        change: { calls: [...calls, { id, outcome: 'open', steps: [], known }] },
        send: { to: owner, message: { type: 'Request', id, isExpired: false } },
      };
    }),
    tryOtherOwner: act('Answer', ({ owners }, { id, from }) => ({
      change: { losesAnswer: false },
      send: {
        to: owners.find((each) => each !== from) ?? from,
        message: { type: 'Request', id, isExpired: id === 'expire' },
      },
    })),
    endCall: act('Answer', ({ calls }, { id, outcome, steps }) => ({
      change: { calls: calls.map((call) => (call.id === id ? ({ ...call, outcome, steps } as ObservedCall) : call)) },
    })),
    planLoss: act(({ faults }) => ({ change: { losesAnswer: true, faults: faults + 1 } })),
  },
}).createMachine({
  id: 'entityClients',
  context: ({ input: { owners } }) => ({ owners, calls: [], losesAnswer: false, faults: 0 }),
  initial: 'calling',
  states: {
    calling: {
      on: {
        Answer: [{ guard: 'mustRetry', actions: 'tryOtherOwner' }, { actions: 'endCall' }],
        'clients.call': { actions: 'beginCall' },
        'clients.lose': { actions: 'planLoss' },
      },
    },
  },
});

/** All clients are one actor, which therefore knows whether a call began after another had ended. */
export const entityClients = defineProtocol({
  name: 'entity-clients',
  channels: 'lossy',
  machine,
  messages: { Answer: answer },
  view: { facts: { calls: 'calls', outcomes: '*calls.*.outcome' }, story: clientsStory },
});
