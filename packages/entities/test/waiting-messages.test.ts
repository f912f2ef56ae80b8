/** @module-tag slow */

import { lacksPostgres } from '@synod/test-support/postgres';
import type pg from 'pg';
import { describe, expect, test, vi } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { type EntitiesApi, type EntityListQuery, sendToEntity, sqlSender } from '../src/index.ts';
import { autocommit } from './autocommit.ts';
import { deployments, STORES } from './deployments.ts';
import { TestInstances } from './instances.ts';
import { CustomStore } from './upgrade/custom-store.ts';

const SLOWLY = { timeout: 20_000 };
const NONE = { count: 0 };
const HEALTHY = { parked: NONE, stranded: NONE, failed: NONE, retrying: NONE, overdue: NONE, deadLetters: NONE };
const some = (count: number) => ({ count, since: expect.any(Number) });

const credited = { id: 'acount', on: { CREDIT: { actions: () => {} } } };
const account = createMachine(credited);
const order = createMachine({
  id: 'order',
  initial: 'cart',
  states: {
    cart: { on: { PAY: 'paid', CHARGE: 'charging', NOTE: { actions: () => {} } } },
    charging: { invoke: { src: fromPromise(() => Promise.reject(new Error('refused'))), onError: 'cart' } },
    paid: { type: 'final', entry: sendToEntity('acount', '1', { type: 'CREDIT' }, { input: {} }) },
  },
});

const retrying = (orders: Pick<EntitiesApi, 'list'>, query: EntityListQuery = {}) =>
  Array.fromAsync(orders.list({ ...query, trouble: 'retrying' }));

async function start(orders: Pick<EntitiesApi, 'get'>, id: string, type: string) {
  await orders.get(id).create();
  await orders.get(id).send({ type });
}

async function dashboardRows({ trace$ }: { trace$: object }) {
  const reader = Reflect.get(trace$, Symbol.for('synod.entityReaders')).get('order');
  return vi.waitUntil(async () => (await reader.search({ filter: { trouble: 'retrying' }, limit: 10 })).result, SLOWLY);
}

describe('a message to a kind that is not open stays a trouble', () => {
  const unopened = [{ actor: 'sendToEntity', error: expect.stringContaining('"acount"') }];

  test.each(STORES)('after its sender is deleted from the %s store, until it arrives', async (kind) => {
    const { deploy, restart, system } = await deployments(kind);
    let orders = await deploy(order);
    for (const id of ['1', '2', '3']) await start(orders, id, 'PAY');
    await expect.poll(() => orders.summary(), SLOWLY).toEqual({ ...HEALTHY, retrying: some(3) });
    const before = await orders.summary();
    for (const id of ['1', '3']) await orders.get(id).delete();
    expect(await orders.summary()).toEqual(before);
    expect(await retrying(orders)).toMatchObject([
      { id: '1', status: 'done', states: [], version: undefined, retrying: unopened },
      { id: '2', status: 'done', states: ['paid'], version: 1, retrying: unopened },
      { id: '3', status: 'done', states: [], version: undefined, retrying: unopened },
    ]);
    expect(await retrying(orders, { after: '1' })).toMatchObject([{ id: '2' }, { id: '3' }]);
    expect(await retrying(orders, { state: 'paid' })).toMatchObject([{ id: '2' }]);
    expect(await dashboardRows(system())).toContainEqual(
      expect.objectContaining({
        id: '1',
        waiting: expect.objectContaining({ messages: [expect.objectContaining({ name: 'acount' })] }),
      }),
    );

    const open = await restart();
    orders = await open(order);
    expect(await orders.summary()).toEqual(before);
    await open(account);
    await expect.poll(() => orders.summary(), SLOWLY).toEqual(HEALTHY);
  });

  test.each(['built-in', 'custom'])('after keepDoneMs has removed its sender from a %s store', async (kind) => {
    const t = new TestInstances();
    const store = kind === 'custom' && { store: new CustomStore() };
    const orders = await t.open('a', order, { keepDoneMs: 600_000, ...store } as never);
    await t.settle(start(orders as never, '1', 'PAY'));
    await t.clock.advance(120_000);
    expect(await t.settle(orders.summary())).toEqual({ ...HEALTHY, retrying: some(1) });
    await t.clock.advance(3_600_000);
    expect(await t.settle(orders.get('1').getSnapshot())).toBeUndefined();
    expect(await t.settle(orders.summary())).toEqual({ ...HEALTHY, retrying: some(1) });
    expect(await t.settle(retrying(orders as never))).toMatchObject([{ id: '1', retrying: unopened }]);
  });
});

describe('a message that needs another release of its receiver is a trouble until that runs', () => {
  const accountIn = (state: string) => createMachine({ ...credited, initial: state, states: { [state]: {} } });
  const to2 = (migration: object) => ({ version: 2, migrate: { 1: migration } });
  const waits = { ...HEALTHY, retrying: some(1) };

  /** Stores a message for the version `first` of its receiver, and deploys each of the `later` releases. */
  async function summariesAfter(first: object, ...later: object[]) {
    const t = new TestInstances();
    await t.settle((await t.open('a', accountIn('open'))).get('1').create());
    await t.shutdown('a');
    // The receiver does not fit this machine, so the message stays in its sender's row.
    await t.open('a', accountIn('other'), first);
    await t.settle(start((await t.open('a', order)) as never, '1', 'PAY'));
    await t.clock.advance(1_000);
    const summaries = [];
    for (const options of later) {
      await t.shutdown('a');
      await t.open('a', accountIn('open'), options);
      const orders = await t.open('a', order);
      await t.clock.advance(300_000);
      summaries.push(await t.settle(orders.summary()));
    }
    return summaries;
  }

  test('if its migration throws', async () => {
    const broken = to2({ events: { CREDIT: () => JSON.parse('{') } });
    expect(await summariesAfter({}, broken, to2({}))).toEqual([waits, HEALTHY]);
  });

  test('after a rollback', async () => {
    expect(await summariesAfter(to2({}), {}, to2({}))).toEqual([waits, HEALTHY]);
  });
});

describe.skipIf(lacksPostgres)('a message from SQL', () => {
  const sender = sqlSender({ name: 'order', machine: order, version: 2 });
  const age = (pool: pg.Pool) => pool.query(`UPDATE synod.entity_inbox SET sent_at = sent_at - interval '2 minutes'`);

  test('makes its receiver retrying once it has waited for a minute, until its version runs', async () => {
    const { deploy, system, ...rest } = await deployments('postgres');
    const pool = rest.pool as pg.Pool;
    let orders = await deploy(order);
    await orders.get('idle').create();
    await start(orders, 'failed', 'CHARGE');
    await expect.poll(() => orders.summary(), SLOWLY).toEqual({ ...HEALTHY, failed: some(1) });
    await sender.create(autocommit(pool), 'absent');
    for (const id of ['idle', 'idle', 'failed']) await sender.send(autocommit(pool), id, { type: 'NOTE' });
    expect(await orders.summary()).toEqual({ ...HEALTHY, failed: some(1) });

    await age(pool);
    const summary = await orders.summary();
    expect(summary).toEqual({ ...HEALTHY, retrying: some(3) });
    expect(summary.retrying.since).toBeLessThan(Date.now() - 110_000);
    const waiting = [{ actor: 'entity_inbox', error: expect.stringContaining('ENTITY_UNDELIVERED') }];
    expect(await retrying(orders)).toMatchObject([
      { id: 'absent', status: 'done', states: [], retrying: waiting },
      { id: 'failed', status: 'active', retrying: waiting },
      { id: 'idle', status: 'active', retrying: waiting },
    ]);
    expect(await Array.fromAsync(orders.list({ trouble: 'failed' }))).toEqual([]);
    const rows: { failed: unknown[] }[] = await dashboardRows(system());
    expect(rows).toHaveLength(3);
    for (const { failed } of rows) expect(failed.slice(-1)).toEqual(waiting);

    orders = await deploy(order, { version: 2 });
    await expect.poll(() => orders.summary(), SLOWLY).toEqual(HEALTHY);
  });

  test('adds no trouble to a stranded receiver', async () => {
    const { deploy, pool } = await deployments('postgres');
    await (await deploy(order, { version: 2 })).get('1').create();
    const orders = await deploy(order);
    await sender.send(autocommit(pool as pg.Pool), '1', { type: 'NOTE' });
    await age(pool as pg.Pool);
    await expect.poll(() => orders.summary(), SLOWLY).toEqual({ ...HEALTHY, stranded: some(1) });
  });
});
