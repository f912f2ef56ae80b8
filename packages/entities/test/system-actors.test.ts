/** @module-tag slow */

import { addressOf, fromAsk, fromWatch, senderOf, sendToActor } from '@synod/protocol';
import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, setup } from 'xstate';
import { TestInstances } from './instances.ts';

const order: AnyStateMachine = setup({ actors: { ask: fromAsk(), watch: fromWatch() } }).createMachine({
  id: 'order',
  initial: 'asking',
  states: {
    asking: {
      entry: sendToActor('stock@shop', { type: 'Open' }),
      invoke: {
        src: 'ask',
        input: { to: 'stock@shop', message: { type: 'Reserve' }, timeoutMs: Infinity },
        onDone: 'watching',
      },
    },
    watching: { invoke: { src: 'watch', input: { actor: 'stock@shop' }, onDone: 'alone' } },
    alone: {},
  },
});

/** Notes each request, and answers the last one on `ANSWER`. */
const stock: AnyStateMachine = createMachine({
  context: { seen: [] },
  on: {
    '*': {
      actions: assign(({ context, event }) => ({ seen: [...context.seen, event.type], asker: senderOf(event) })),
    },
    ANSWER: { actions: sendToActor(({ context }) => context.asker, { type: 'Reserved' }) },
  },
});

it('an entity asks and watches, and each new owner does so again without a request', async () => {
  const t = new TestInstances();
  await t.start('shop');
  const shop = await t.nodes.system('shop').spawn('stock', stock);
  const open = (node: string) => t.open(node, order, { shards: 1 });
  await t.settle((await open('a')).get('17').create());
  await t.clock.advance(1_000);
  expect(shop.getSnapshot().context.seen).toEqual(['Open', 'Reserve']);

  await t.nodes.system('a').kill();
  await open('b');
  await t.clock.advance(60_000);
  expect(shop.getSnapshot().context.seen).toEqual(['Open', 'Reserve', 'Reserve']);
  shop.send({ type: 'ANSWER' });
  await t.clock.advance(1_000);

  await t.settle(t.nodes.system('b').shutdown());
  const orders = await open('c');
  await t.clock.advance(60_000);
  expect(orders.status().active).toBe(1);
  await shop.stop();
  await t.clock.advance(1_000);
  expect((await t.settle(orders.get('17').getSnapshot()))?.value).toBe('alone');
});

it('an entity has no addressOf, because it moves between nodes', async () => {
  const t = new TestInstances();
  const orders = await t.open('a', createMachine({ id: 'order', context: ({ self }) => ({ me: addressOf(self) }) }));
  await expect(t.settle(orders.get('17').create())).rejects.toThrow('in an entity or under createActor');
});
