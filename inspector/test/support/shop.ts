import { callerOf, type EntitiesOptions, entities, sendToEntity } from '@synod/entities';
import { createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { VirtualTime } from '@synod/test-support/virtual-time';
import * as v from 'valibot';
import { onTestFinished } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise, raise, sendParent, setup } from 'xstate';
import { ENTITY_ANSWER_SCHEMAS, type EntityAnswer, type EntityQuery } from '../../src/model/system/entities.ts';
import { EntityPublisher } from '../../src/publisher/entities.ts';

export const stockMachine = createMachine({
  id: 'stock',
  on: { RESERVE: { actions: sendToEntity('order', ({ event }) => Object(event).order, { type: 'RESERVED' }) } },
});

const courier = createMachine({
  initial: 'packing',
  states: {
    packing: { after: { 5000: 'driving' } },
    driving: { invoke: { src: fromPromise(async () => 'van'), onDone: 'there' } },
    there: { entry: sendParent({ type: 'DELIVERED' }) },
  },
});

/** The order notes each real effect in `effects`. Its gateway fails for a total of 503. */
const createOrderMachine = (effects: string[] = []): AnyStateMachine =>
  setup({
    actors: {
      courier,
      charge: fromPromise(async ({ input }) => {
        effects.push('charge');
        if (input === 503) throw new Error('gateway answered 503');
        if (input === 402) throw Object.assign(new Error('declined'), { code: 402 });
        return { paidOn: new Date(86_400_000), receipt: Uint8Array.of(1, 2) };
      }),
    },
    guards: {
      canPay: ({ context }) => Boolean(context.address.zip),
      isManager: ({ event }) => callerOf<{ role: string }>(event)?.role === 'manager',
      isDeclined: ({ event }) => event.error.code === 402,
      knowsPassword: ({ event }) => event.password === 'open sesame',
    },
    actions: {
      add: assign(({ context, event }) => ({
        total: context.total + event.price,
        prices: new Map([...context.prices, [event.sku, event.price]]),
        lines: [...context.lines, { id: crypto.randomUUID(), sku: event.sku }],
      })),
      remind: raise({ type: 'REMIND', text: 'soon' }, { delay: 6_000 }),
      setAddress: assign({ address: ({ event }) => ({ city: event.address.city, ...event.address }) }),
      keepReceipt: assign({ payment: ({ event }) => event.output }),
      mail: ({ context, event }) => {
        effects.push('mail');
        if (event.bounces) throw new Error(`no such mailbox for ${context.iban}`);
      },
    },
  }).createMachine({
    id: 'order',
    context: ({ input }) => ({ id: input, total: 0, prices: new Map(), lines: [], address: {}, iban: null }),
    initial: 'cart',
    on: {
      RESERVED: { actions: assign({ isReserved: true }) },
      REMIND: { actions: assign({ reminder: ({ event }) => event.text }) },
      MAIL: { guard: 'isManager', actions: 'mail' },
    },
    states: {
      cart: {
        after: { 3600000: 'closed' },
        on: {
          ADD: {
            actions: [
              'add',
              sendToEntity(
                'stock',
                ({ event }) => event.sku,
                ({ context }) => ({ type: 'RESERVE', order: context.id }),
                { input: null },
              ),
            ],
          },
          REMOVE: {
            actions: assign({
              lines: ({ context, event }) => context.lines.filter(({ id }: { id: string }) => id !== event.id),
            }),
          },
          SET_ADDRESS: { actions: 'setAddress' },
          SET_IBAN: {
            guard: ({ context }) => context.iban === null,
            actions: assign({ iban: ({ event }) => event.iban }),
          },
          WAIVE: { guard: 'knowsPassword', target: 'shipping' },
          PAY: { guard: 'canPay', target: 'paying', actions: 'mail' },
        },
      },
      paying: {
        invoke: {
          id: 'charge',
          src: 'charge',
          input: ({ context }) => context.total,
          onDone: { target: 'shipping', actions: 'keepReceipt' },
          onError: { guard: 'isDeclined', target: 'cart', actions: assign({ problem: ({ event }) => event.error }) },
        },
      },
      shipping: {
        entry: ['remind', assign({ courier: ({ spawn }) => spawn('courier') })],
        on: { DELIVERED: 'delivered' },
      },
      delivered: {},
      closed: { type: 'final' },
    },
  });

/** Orders on virtual time, and a publisher that answers queries about them. */
export class Shop extends VirtualTime {
  readonly clock = createVirtualClock();
  readonly effects: string[] = [];
  readonly machine = createOrderMachine(this.effects);
  readonly #storage = createMemoryStorage();

  async open(options: Partial<EntitiesOptions> = {}, history = true, id = '17') {
    const system = await createSystem({ node: 'a', seed: 1, clock: this.clock, storage: this.#storage, log: () => {} });
    const close = () => this.settle(system.shutdown());
    onTestFinished(close);
    const { machine } = this;
    await this.settle(entities({ system, name: 'stock', machine: stockMachine, shards: 1 }));
    const orders = await this.settle(
      entities({ system, name: 'order', machine, shards: 1, historyMs: Infinity, ...options }),
    );
    const order = orders.get(id);
    if (options.host !== false) await this.settle(order.getOrCreate(id));
    const publisher = new EntityPublisher(system.trace$, { history });
    publisher.subscribe(() => {});
    const ask = async <Query extends EntityQuery>(query: Query) => {
      const frame = JSON.stringify({ type: 'entities.query', id: 1, node: 'a', name: 'order', query });
      const { answer, error } = JSON.parse(await new Promise<string>((reply) => void publisher.answer(frame, reply)));
      if (error) throw new Error(error);
      return v.parse(ENTITY_ANSWER_SCHEMAS[query.kind], answer) as NonNullable<EntityAnswer<Query['kind']>>;
    };
    const send = async (...args: Parameters<typeof order.send>) => {
      const snapshot = await this.settle(order.send(...args));
      await this.clock.advance(100);
      return snapshot;
    };
    const rows = async () => (await ask({ kind: 'history', id })).rows;
    const last = async () => ({ id, sequence: (await rows()).at(-1)?.sequence ?? 0 });
    return { system, close, ask, send, rows, last };
  }
}
