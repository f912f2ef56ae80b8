/** @module-tag slow */

import { beforeEach, describe, expect, it } from 'vitest';
import { fromPromise, setup } from 'xstate';
import type { PromisePolicy } from '../src/api/types.ts';
import type { Entities } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { range, TestInstances } from './instances.ts';

interface Order {
  readonly id: string;
  readonly ms: number;
}

let test: TestInstances;
let calls: string[];
beforeEach(() => {
  test = new TestInstances();
  calls = [];
});

/** Each order makes one call, which takes the time in its input. */
function open(policy: PromisePolicy | undefined, deadlineMs = 1e9): Promise<Entities> {
  const charge = fromPromise<void, Order>(({ input: { id, ms } }) => {
    calls.push(id);
    return test.sleep(ms);
  });
  const machine = setup({ types: { context: {} as Order, input: {} as Order }, actors: { charge } }).createMachine({
    id: 'order',
    context: ({ input }) => input,
    initial: 'paying',
    states: {
      paying: {
        invoke: { src: 'charge', input: ({ context }) => context, onDone: 'paid', onError: 'failed' },
        after: { [deadlineMs]: 'late' },
        on: { CANCEL: 'cancelled' },
      },
      paid: {},
      failed: {},
      late: { type: 'final' },
      cancelled: {},
    },
  });
  return test.open('a', machine, policy && { actors: { charge: policy } }) as never;
}

const create = (orders: Entities, id: string, ms: number) => test.settle(orders.get(id).create({ id, ms }));
const cancel = (orders: Entities, id: string) => test.settle(orders.get(id).send({ type: 'CANCEL' }));
const abandoned = () => test.logs.filter(({ code }) => code === 'ENTITY_PROMISE_ABANDONED');

/** Returns a function that reads the metrics of promises that are not 0, in whole numbers. */
function observe(orders: Entities) {
  const observer = observeEntities(orders);
  return async () => {
    const text = await observer.metrics();
    const samples = [...text.matchAll(/^synod_entities_promises_(\w+)\S+?(?:reason="(\w+)")?\} (?!0$)(.+)/gm)];
    return Object.fromEntries(
      samples.map(([, name, reason, value]) => [reason ? `${name} ${reason}` : name, Math.round(Number(value))]),
    );
  };
}

describe.each([
  ['no policy', undefined],
  ['attempts', { attempts: 3 }],
  ['limits', { concurrency: 5, rate: { calls: 5, perMs: 1_000 }, timeoutMs: 9_000 }],
])('the second step of a shutdown, for a promise with %s,', (_, policy) => {
  /** Creates the order `new` in that step, which lasts for three more seconds. */
  async function inSecondStep(deadlineMs?: number) {
    const orders = await open(policy, deadlineMs);
    await create(orders, 'first', 2_000);
    const closed = orders.close();
    await test.clock.advance(500);
    await create(orders, 'second', 5_000);
    await test.clock.advance(2_000);
    await create(orders, 'new', 100);
    return { orders, closed };
  }

  it('starts it if its deadline is near', async () => {
    await test.settle((await inSecondStep(8_000)).closed);
    await test.clock.advance(10_000);
    expect(await test.ids((await open(policy, 8_000)).list({ state: 'paid' }))).toEqual(['first', 'new', 'second']);
  });

  it('starts it before a further event', async () => {
    const { orders, closed } = await inSecondStep();
    expect(calls).not.toContain('new');
    await cancel(orders, 'new');
    expect(calls).toContain('new');
    await test.settle(closed);
  });

  it('shows its wait, and reports it if no owner comes before its deadline', async () => {
    const { orders, closed } = await inSecondStep(60_000);
    const metrics = observe(orders);
    await test.clock.advance(2_000);
    expect(await metrics()).toEqual({ 'waiting owner': 1, 'oldest_wait_seconds owner': 2 });
    await test.settle(closed);
    await test.clock.advance(70_000);
    await open(policy, 60_000);
    await test.clock.advance(5_000);
    expect([calls, abandoned().length]).toEqual([['first', 'second'], 1]);
  });
});

it.each([
  [12_000, true],
  [60_000, false],
])('a shutdown starts a queued call with a deadline of %i ms: %s', async (deadlineMs, isStarted) => {
  const orders = await open({ concurrency: 2 }, deadlineMs);
  for (const [id, ms] of Object.entries({ a: 1_000, b: 2_000, c: 3_000, d: 4_500, last: 100 }))
    await create(orders, id, ms);
  await test.settle(orders.close());
  expect(calls.includes('last')).toBe(isStarted);
});

it('shows the calls that wait for their turn or in a pause, and counts timeouts', async () => {
  const orders = await open({ concurrency: 1, attempts: 2, timeoutMs: 10_000, backoffMs: 100_000 });
  const metrics = observe(orders);
  for (const id of range(4)) await create(orders, `${id}`, id ? 9_000 : 11_000);
  await test.clock.advance(15_000);
  expect(await metrics()).toEqual({
    'waiting turn': 2,
    'oldest_wait_seconds turn': 15,
    'waiting pause': 1,
    'oldest_wait_seconds pause': 5,
    failed_total: 1,
    timeouts_total: 1,
  });
  await cancel(orders, '2');
  expect(await metrics()).toMatchObject({ 'waiting turn': 1 });
  await test.clock.advance(200_000);
  expect(await metrics()).toEqual({ failed_total: 1, timeouts_total: 1 });
});

it('reports the queued calls whose deadline has passed during downtime', async () => {
  const policy = { rate: { calls: 1, perMs: 10_000 } };
  const before = await open(policy, 30_000);
  for (const id of range(10)) await create(before, `${id}`, 0);
  await test.clock.advance(100);
  await test.kill('a');
  await test.clock.advance(60_000);
  const metrics = observe(await open(policy, 30_000));
  await test.clock.advance(20_000);
  expect([calls, await metrics()]).toEqual([['0'], { abandoned_total: 9 }]);
});

it('reports a call that its deadline cuts short after it has waited at another owner', async () => {
  const before = await open({ concurrency: 1 }, 30_000);
  await create(before, 'first', 1e9);
  await create(before, 'queued', 25_000);
  await test.clock.advance(10_000);
  await test.kill('a');
  await cancel(await open({ concurrency: 2 }, 30_000), 'first');
  await test.clock.advance(30_000);
  expect(abandoned()).toMatchObject([{ text: expect.stringContaining('may have taken effect') }]);
});

it('does not report a queued call that an event cancels', async () => {
  const orders = await open({ concurrency: 1 });
  for (const id of ['running', 'queued']) await create(orders, id, 3_000);
  await test.clock.advance(500);
  await cancel(orders, 'queued');
  await test.clock.advance(9_000);
  expect([calls, test.logs]).toEqual([['running'], []]);
});

it.each([undefined, 20_000])('logs one overload as one failure that repeats, with the timeoutMs %s', async (ms) => {
  const orders = await open({ concurrency: 1, ...(ms && { timeoutMs: ms }) });
  for (const id of range(60)) {
    await create(orders, `${id}`, 10_000);
    await test.clock.advance(5_000);
  }
  expect(test.logs.map(({ code, count }) => `${code} ${count}`)).toEqual([
    'ENTITY_PROMISE_QUEUED 1',
    'ENTITY_PROMISE_QUEUED 10',
  ]);
  expect(test.logs[0]?.text).not.toContain('timeoutMs');
});
