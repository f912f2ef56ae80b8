/** @module-tag slow */

import { senderOf, sendToActor } from '@synod/protocol';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, setup } from 'xstate';
import { range, TestInstances } from './instances.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** An hour after its creation, a timer loads an order, which asks the actor `stock@shop` and leaves memory. */
const order: AnyStateMachine = setup({
  schemas: { events: { Pay: v.object({ cents: v.number() }) } },
  guards: { isEnough: ({ event }) => event.cents >= 100 },
}).createMachine({
  id: 'order',
  context: { replies: [] as string[] },
  initial: 'waiting',
  on: {
    Reply: {
      actions: assign({ replies: ({ context, event }) => [...context.replies, `${event.n} ${senderOf(event)}`] }),
    },
    Ping: { actions: sendToActor(({ event }) => senderOf(event), { type: 'Pong' }) },
    Link: {
      actions: sendToActor(({ event }) => senderOf(event), { type: 'Url', url: new URL('https://shop.example') }),
    },
    Pay: { guard: 'isEnough', actions: sendToActor(({ event }) => senderOf(event), { type: 'Paid' }) },
  },
  states: { waiting: { after: { [HOUR]: 'asking' } }, asking: { entry: sendToActor('stock@shop', { type: 'Ask' }) } },
});

async function site(id = '17') {
  const t = new TestInstances();
  const askers: (string | undefined)[] = [];
  await t.start('shop');
  const shop = t.nodes.system('shop');
  const Ask = { actions: ({ event }: { event: { type: string } }) => askers.push(senderOf(event)) };
  await shop.spawn('stock', createMachine({ on: { Ask } }));
  const open = (node: string) => t.open(node, order, { leaseMs: 10 * MINUTE, shards: 1 });
  const orders = await open('a');
  await t.settle(orders.get(id).create());
  await t.clock.advance(HOUR + MINUTE);
  expect([askers.length, orders.status().active]).toEqual([1, 0]);
  const asker = askers[0] as `${string}@${string}`;
  const reply = (n: number) => shop.send(asker, { type: 'Reply', n });
  async function repliesOf(kind = orders) {
    await t.clock.advance(5_000);
    return (await t.settle(kind.get(id).getSnapshot()))?.context.replies;
  }
  return { t, shop, orders, open, asker, reply, repliesOf };
}

describe.each(['in memory', 'unloaded', 'at another owner'])('an ask of an entity that is %s', (where) => {
  it.each([
    [{ type: 'Pay', cents: 5 }, 'EVENT_NOT_TAKEN', 'the guard isEnough'],
    [{ type: 'Ship' }, 'EVENT_NOT_TAKEN', '"asking"'],
    [{ type: 'Pay', cents: '500' }, 'EVENT_REFUSED', 'cents'],
    [{ type: 'Link' }, 'EVENT_REFUSED', 'Cannot send'],
  ])('fails at once for %o', async (event, code, text) => {
    const { t, shop, orders, asker } = await site();
    if (where === 'in memory') await t.settle(orders.get('17').send({ type: 'Reply', n: 1 }));
    if (where === 'at another owner') {
      const newer = await t.open('b', order, { leaseMs: 10 * MINUTE, shards: 1, version: 2 });
      await t.settle(newer.get('17').send({ type: 'Reply', n: 0 }));
      expect(orders.status().shards).toBe(0);
    }
    const ask = (message: { type: string }) => t.settle(shop.ask(asker, message, { timeoutMs: HOUR }));
    await expect(ask(event)).rejects.toMatchObject({ code, definite: true, message: expect.stringContaining(text) });
    expect([await ask({ type: 'Pay', cents: 500 } as never), t.logs]).toEqual([{ type: 'Paid' }, []]);
  });
});

describe('a message to the address of an entity that has left memory', () => {
  it.each(['17', 'ann@example.com/é 100%', 'x'.repeat(900)])('reaches it with its sender (%#)', async (id) => {
    const { t, reply, repliesOf } = await site(id);
    reply(1);
    expect([await repliesOf(), t.logs]).toEqual([['1 system@shop'], []]);
  });

  it('is not overtaken by those that find the entity loaded', async () => {
    const { t, reply, repliesOf } = await site();
    t.storeFault = (_, method) => (method === 'commit' ? 'slow' : undefined);
    for (const n of range(8)) {
      reply(n);
      await t.clock.advance(n < 3 ? 0 : 100);
    }
    expect(await repliesOf()).toEqual(range(8).map((n) => `${n} system@shop`));
  });

  it('reaches it after a restart of its node', async () => {
    const { t, open, reply, repliesOf } = await site();
    await t.shutdown('a');
    const orders = await open('a');
    await t.clock.advance(5_000);
    reply(1);
    expect(await repliesOf(orders)).toEqual(['1 system@shop']);
  });

  it('reaches it on the host to which its shard has moved', async () => {
    const { t, orders, reply, repliesOf } = await site();
    const newer = await t.open('b', order, { leaseMs: 10 * MINUTE, shards: 1, version: 2 });
    await t.settle(newer.get('17').send({ type: 'Reply', n: 0 }));
    expect(orders.status().shards).toBe(0);
    reply(1);
    expect(await repliesOf(newer)).toEqual(['0 system@b', '1 system@shop']);
  });

  it('gets its answer, and fails for a missing entity or for an event of XState', async () => {
    const { t, shop, asker, orders } = await site();
    const ask = (to: typeof asker, type: string) => t.settle(shop.ask(to, { type }));
    await expect(ask(asker, 'xstate.stop')).rejects.toMatchObject({ code: 'ACTOR_UNKNOWN' });
    await expect(ask('order/18@a', 'Ping')).rejects.toMatchObject({ code: 'ACTOR_UNKNOWN' });
    expect(await ask(asker, 'Ping')).toMatchObject({ type: 'Pong' });
    expect(await t.ids(orders.list())).toEqual(['17']);
  });
});
