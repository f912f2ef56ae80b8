/** @module-tag slow */

import { expect, test, vi } from 'vitest';
import { type AnyStateMachine, fromPromise, raise, setup } from 'xstate';
import type { EntityTable } from '../src/index.ts';
import { deployments, STORES } from './deployments.ts';
import { range, TestInstances } from './instances.ts';

const MINUTE = 60_000;
const PAUSE = 20 * MINUTE;

const call = { invoke: { src: 'refund', onDone: '#refunded', onError: '#pausing' } };
const after = (target: string) => ({ after: { [PAUSE]: target } });

async function refunds(pausing: object, others: object = {}, isChild = false) {
  const t = new TestInstances();
  const bank = { state: 'down' as 'down' | 'slow' | 'up', calls: [] as number[] };
  const refund = fromPromise(async () => {
    bank.calls.push(t.clock.now());
    if (bank.state === 'down') throw new Error('503');
    if (bank.state === 'slow') await new Promise(() => {});
  });
  const states = { calling: call, pausing: { id: 'pausing', ...pausing }, refunded: { id: 'refunded' }, idle: {} };
  const on = { CANCEL: '.idle', START: '.calling' };
  const child = setup({ actors: { refund } }).createMachine({
    id: 'order',
    initial: 'calling',
    on,
    states: { ...states, ...others },
  } as never);
  const parent = setup({ actors: { child } }).createMachine({ id: 'order', invoke: { src: 'child' } });
  const machine = (isChild ? parent : child) as unknown as AnyStateMachine;
  const orders = await t.open('a', machine);
  await t.settle(orders.get('1').create());
  await t.clock.advance(MINUTE);
  const list = async (from: typeof orders) => {
    const all = [];
    for await (const { retrying = [] } of from.list({ trouble: 'retrying' })) all.push(...retrying);
    return all;
  };
  return { t, bank, machine, orders, retrying: (from = orders) => t.settle(list(from)) };
}

test.each<[string, object, object?, boolean?]>([
  ['directly', after('calling')],
  ['in a child machine', after('calling'), {}, true],
  ['through an initial state', after('again'), { again: { initial: 'call', states: { call } } }],
  ['through an eventless transition', after('choice'), { choice: { always: 'calling' } }],
  ['through a delayed event', { entry: raise({ type: 'START' }, { delay: PAUSE }) }],
])('an entity is retrying until its call succeeds, if a timer leads back %s', async (_, ...chart) => {
  const { t, bank, orders, retrying } = await refunds(...chart);
  const first = await t.settle(orders.summary());
  expect(first).toMatchObject({ retrying: { count: 1, since: expect.any(Number) }, overdue: { count: 0 } });
  await t.clock.advance(2 * PAUSE);
  expect(await retrying()).toMatchObject([{ actor: 'refund', failures: 3, since: first.retrying.since }]);
  expect(Math.round(((bank.calls[2] ?? 0) - (bank.calls[0] ?? 0)) / 1000)).toBe((2 * PAUSE) / 1000);
  bank.state = 'up';
  await t.clock.advance(PAUSE);
  expect([bank.calls.length, await retrying()]).toEqual([4, []]);
});

test('an entity is not retrying if its timer leads elsewhere', async () => {
  expect(await (await refunds(after('idle'))).retrying()).toEqual([]);
});

test('the failures count while the next call runs, and start anew after the loop was left', async () => {
  const { t, bank, orders, retrying } = await refunds(after('calling'));
  const first = await retrying();
  bank.state = 'slow';
  await t.clock.advance(PAUSE);
  expect([bank.calls.length, first.length, await retrying()]).toEqual([2, 1, first]);
  await t.settle(orders.get('1').send({ type: 'CANCEL' }));
  expect(await retrying()).toEqual([]);
  bank.state = 'down';
  await t.settle(orders.get('1').send({ type: 'START' }));
  await t.clock.advance(MINUTE);
  const [second] = await retrying();
  expect(second?.failures).toBe(1);
  expect(second?.since).toBeGreaterThan(first[0]?.since ?? Infinity);
});

test('the next host fires the timer of a pause, and does not write the row before', async () => {
  const { t, bank, machine, retrying } = await refunds(after('calling'));
  await t.shutdown('a');
  const orders = await t.open('b', machine);
  await t.clock.advance(MINUTE);
  const rowOf = async () => t.tables.get('order')?.load(['1']);
  const before = await t.settle(rowOf());
  expect(before).toHaveLength(1);
  await t.clock.advance(PAUSE - 4 * MINUTE);
  expect([bank.calls.length, await t.settle(rowOf())]).toEqual([1, before]);
  await t.clock.advance(3 * MINUTE);
  expect(await retrying(orders)).toMatchObject([{ failures: 2 }]);
  expect(Math.round(((bank.calls[1] ?? 0) - (bank.calls[0] ?? 0)) / 1000)).toBe(PAUSE / 1000);
});

test('the wakeAt of a pausing entity is the time of its timer', async () => {
  const { t, orders } = await refunds(after('calling'));
  const dueAt = (await t.settle(orders.get('1').getSnapshot()))?.waiting.timers[0]?.dueAt as number;
  expect(await t.tables.get('order')?.load(['1'])).toMatchObject([{ wakeAt: Math.ceil(dueAt) }]);
});

test('after a restart, a pausing entity is not loaded before its time', async () => {
  const { t, bank, machine } = await refunds(after('calling'));
  await t.shutdown('a');
  const load = vi.spyOn(t.tables.get('order') as EntityTable, 'load');
  const loaded = () => load.mock.calls.flatMap(([ids]) => ids);
  const orders = await t.open('b', machine);
  await t.clock.advance(MINUTE / 4);
  expect(loaded()).not.toContain('1');
  // After half a minute, the scan for gained timers reads the row, but does not start the entity.
  await t.clock.advance(MINUTE / 2);
  expect([loaded().filter((id) => id === '1'), orders.status().active]).toEqual([['1'], 0]);
  load.mockClear();
  await t.clock.advance(PAUSE - 2.75 * MINUTE);
  expect(loaded()).not.toContain('1');
  await t.clock.advance(2 * MINUTE);
  expect(bank.calls).toHaveLength(2);
});

test.each([MINUTE / 2, 2 * MINUTE])('without a host, a pause that is %i ms late is retrying', async (lateMs) => {
  const { t, machine, retrying } = await refunds(after('calling'));
  await t.shutdown('a');
  const client = await t.open('c', machine, { host: false });
  await t.clock.advance(PAUSE - MINUTE + lateMs);
  const summary = await t.settle(client.summary());
  expect(summary).toMatchObject({ retrying: { count: 1 }, overdue: { count: lateMs > MINUTE ? 1 : 0 } });
  expect(await retrying(client)).toHaveLength(1);
});

/** Its input says whether it pauses after a failed call, or has an ordinary timer that is due later. */
const mixed: AnyStateMachine = setup({ actors: { refund: fromPromise(() => Promise.reject('503')) } }).createMachine({
  id: 'order',
  context: ({ input }) => ({ fails: input }),
  initial: 'new',
  states: {
    new: { always: [{ guard: ({ context }) => context.fails === true, target: 'calling' }, 'waiting'] },
    calling: { invoke: { src: 'refund', onError: 'pausing' } },
    pausing: after('calling'),
    waiting: { after: { [2 * PAUSE]: {} } },
  },
});

test.each(STORES)('on the %s store, a pause is retrying also after a restart', async (kind) => {
  const { deploy } = await deployments(kind);
  const order = (await deploy(mixed)).get('1');
  await order.create(true);
  await order.waitFor((snapshot) => snapshot.matches('pausing'));
  expect((await (await deploy(mixed)).summary()).retrying).toEqual({ count: 1, since: expect.any(Number) });
});

test('the summary counts all pauses behind any number of timers, and loads no entity', async () => {
  const t = new TestInstances();
  const orders = await t.open('a', mixed);
  const create = (prefix: string, fails: boolean) =>
    t.settle(Promise.all(range(1_200).map((id) => orders.get(`${prefix}${id}`).create(fails))));
  await create('waiting', false);
  await t.clock.advance(PAUSE + MINUTE);
  await create('pausing', true);
  await t.clock.advance(MINUTE);
  const load = vi.spyOn(t.tables.get('order') as EntityTable, 'load');
  expect((await t.settle(orders.summary())).retrying.count).toBe(1_200);
  expect(load.mock.calls.flatMap(([ids]) => ids).filter((id) => /^(waiting|pausing)/.test(id))).toEqual([]);
  expect(await t.ids(orders.list({ trouble: 'retrying' }))).toHaveLength(1_200);
});

test('no timer starves after a restart, if only few of the pausing entities fit into memory', async () => {
  const t = new TestInstances();
  const lastCalls = new Map<unknown, number>();
  const refund = fromPromise(async ({ input }) => {
    lastCalls.set(input, t.clock.now());
    await t.sleep(20);
    throw new Error('503');
  });
  const machine: AnyStateMachine = setup({ actors: { refund } }).createMachine({
    id: 'order',
    context: ({ input }) => ({ id: input }),
    initial: 'calling',
    states: {
      calling: { invoke: { src: 'refund', input: ({ context }) => context.id, onError: 'pausing' } },
      pausing: { after: { 3000: 'calling' } },
    },
  });
  const orders = await t.open('a', machine);
  await t.settle(Promise.all(range(100).map((id) => orders.get(`${id}`).create(id))));
  await t.clock.advance(300);
  await t.shutdown('a');
  await t.open('b', machine, { maxActive: 20 });
  await t.clock.advance(2 * MINUTE);
  const starved = [...lastCalls.values()].filter((at) => at < t.clock.now() - MINUTE / 2);
  expect([lastCalls.size, starved.length]).toEqual([100, 0]);
});
