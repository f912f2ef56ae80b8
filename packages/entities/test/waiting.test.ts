/** @module-tag slow */

import { expect, it, vi } from 'vitest';
import { createMachine, fromPromise, fromTransition, setup } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';

const NOTHING = { timers: [], promises: [], messages: [], unsent: 0 };

it('a sleeping entity shows its timers, and a refused event does not move updatedAt', async () => {
  const test = new TestInstances();
  const states = { open: { after: { 900000: 'closed' }, on: { CLOSE: 'closed' } }, closed: {} };
  const orders = await test.open('a', createMachine({ id: 'order', initial: 'open', states }), { idleMs: 100 });
  const order = orders.get('1');
  const { updatedAt = NaN } = await test.settle(order.create());
  await test.clock.advance(10_000);
  expect(orders.status().active).toBe(0);
  const id = 'xstate.after.900000.order.open';
  const expected = { updatedAt, waiting: { ...NOTHING, timers: [{ id, event: id, dueAt: updatedAt + 900_000 }] } };
  expect(await test.settle(order.getSnapshot())).toMatchObject(expected);
  expect(await test.settle(order.send({ type: 'OTHER' }))).toMatchObject(expected);
  const closed = await test.settle(order.send({ type: 'CLOSE' }));
  expect(closed.updatedAt).toBeGreaterThanOrEqual(updatedAt + 10_000);
  expect(closed.waiting).toEqual(NOTHING);
});

it('a promise shows its last error, and its failures across a resume', async () => {
  const test = new TestInstances();
  let runs = 0;
  const charge = fromPromise(() => Promise.reject(new Error(`declined ${++runs}`)));
  const payment = setup({ actors: { charge } }).createMachine({ invoke: { id: 'card', src: 'charge' } });
  const machine = createMachine({
    id: 'order',
    invoke: [{ id: 'pay', src: payment }, { src: fromTransition(() => 0, 0) }],
  });
  const order = (await test.open('a', machine)).get('1');
  await test.settle(order.create());
  await test.clock.advance(1_000);
  const promises = [{ error: 'declined 1', failures: 1 }];
  expect(await test.settle(order.getSnapshot())).toMatchObject({ status: 'parked', waiting: { promises } });
  await test.settle(order.resume());
  await test.clock.advance(120_000);
  await test.shutdown('a');
  const parked = await test.settle((await test.open('b', machine, { host: false })).get('1').getSnapshot());
  expect(parked?.status).toBe('parked');
  expect(parked?.waiting.promises).toEqual([{ id: 'pay/card', src: 'charge', error: 'declined 2', failures: 2 }]);
});

it('a handled error is shown without credentials, until the promise succeeds or the entity is deleted', async () => {
  const test = new TestInstances();
  const charge = vi.fn().mockRejectedValue(new Error('postgres://app:hunter2@db is down'));
  const machine = createMachine({
    id: 'order',
    initial: 'open',
    states: {
      open: { on: { PAY: 'paying' } },
      paying: { invoke: { src: fromPromise(charge), onDone: 'open', onError: 'open' } },
    },
  });
  const order = (await test.open('a', machine)).get('1');
  const pay = async () => {
    await test.clock.advance(100);
    await test.settle(order.getOrCreate());
    return (await test.settle(order.send({ type: 'PAY' }))).waiting.promises[0];
  };
  await pay();
  charge.mockResolvedValueOnce(1);
  const retry = await pay();
  expect(retry).toMatchObject({ failures: 1, error: expect.stringContaining('is down') });
  expect(retry?.error).not.toContain('hunter2');
  expect(await pay()).not.toHaveProperty('error');
  await test.clock.advance(100);
  await test.settle(order.delete());
  expect(await pay()).not.toHaveProperty('error');
});

it.each([1, 200])('owners and clients show %i unsent messages until their delivery', async (unsent) => {
  const test = new TestInstances();
  const entry = range(unsent).map((at) => sendToEntity('stock', 'x', { type: `TAKE${at}` }, { input: null }));
  const machine = createMachine({ id: 'order', entry: entry as never });
  const order = (await test.open('a', machine)).get('1');
  const client = (await test.open('b', machine, { host: false })).get('1');
  const messages = range(Math.min(unsent, 10)).map((at) => ({ name: 'stock', id: 'x', type: `TAKE${at}` }));
  for (const request of [() => order.create(), () => order.getSnapshot(), () => client.getSnapshot()])
    expect((await test.settle(request()))?.waiting).toEqual({ ...NOTHING, messages, unsent });
  await test.open('a', createMachine({ id: 'stock' }));
  await test.clock.advance(10_000);
  for (const each of [order, client]) expect((await test.settle(each.getSnapshot()))?.waiting).toEqual(NOTHING);
});
