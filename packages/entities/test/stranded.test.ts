/** @module-tag slow */

import { describe, expect, test, vi } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { type Entities, type EntityTable, sendToEntity } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { deployments, STORES } from './deployments.ts';
import { TestInstances } from './instances.ts';
import { CustomStore } from './upgrade/custom-store.ts';

const machineOf = (state: string) =>
  createMachine({ id: 'order', initial: state, states: { [state]: {} }, on: { PAY: { actions: () => {} } } });
const cart = machineOf('cart');
const bag = machineOf('bag');
const V2 = { version: 2, migrate: { 1: { states: { cart: 'bag' } } } };

const shop = createMachine({ id: 'shop', on: { TELL: { actions: sendToEntity('order', '1', { type: 'PAY' }) } } });

const HOUR = 3_600_000;
const SLOWLY = { timeout: 20_000 };

/** Returns a function that reads the numbers of stranded entities and messages. */
function gaugesOf(kind: Pick<Entities, 'name' | 'status'>) {
  const { metrics } = observeEntities(kind);
  return async () =>
    Array.from((await metrics()).matchAll(/^synod_entities_stranded\w*\{.*\} (\d+)$/gm), ([, n]) => Number(n));
}

describe.each(STORES)('on the %s store, a host reports without a request', (kind) => {
  async function site() {
    const all = await deployments(kind);
    const sql = 'SELECT name, id, status, stranded FROM synod.entities_view WHERE stranded IS NOT NULL';
    const expectView = async (...rows: object[]) => {
      if (all.pool) await expect.poll(async () => (await all.pool?.query(sql))?.rows, SLOWLY).toEqual(rows);
    };
    const expectLog = (text: string) =>
      expect
        .poll(() => all.logs, SLOWLY)
        .toContainEqual(expect.objectContaining({ code: 'ENTITY_STRANDED', text: expect.stringContaining(text) }));
    return { ...all, expectView, expectLog };
  }

  test('the entities that a rollback has stranded', async () => {
    const { deploy, expectLog, expectView } = await site();
    await (await deploy(cart)).get('1').create();
    await (await deploy(bag, V2)).get('2').create();
    await expectView();
    const gauges = gaugesOf(await deploy(cart));
    await expectLog('1 of the entities "order", because versions up to 2');
    expect(await gauges()).toEqual([1, 0]);
    await expectView({ name: 'order', id: '2', status: 'parked', stranded: 'version' });
    await deploy(bag, V2);
    await expectView();
  });

  test('the entities that lack their entry in migrate', async () => {
    const { deploy, expectLog, expectView } = await site();
    await (await deploy(cart)).get('1').create();
    const second = { context: (context: object) => context };
    const orders = await deploy(bag, { version: 3, migrate: { 2: second } });
    await orders.get('2').create();
    const gauges = gaugesOf(orders);
    await expectLog('as for version 1 in "cart"');
    expect(await gauges()).toEqual([1, 0]);
    await expectView({ name: 'order', id: '1', status: 'active', stranded: 'migration' });
    await deploy(bag, { version: 3, migrate: { ...V2.migrate, 2: second } });
    await expectView();
  });

  test('the sleeping entities that have gained a promise', async () => {
    const { deploy, expectLog, expectView } = await site();
    await (await deploy(cart)).get('1').create();
    const invoke = { src: fromPromise(async () => {}) };
    const orders = await deploy(createMachine({ id: 'order', initial: 'bag', states: { bag: { invoke } } }), V2);
    await orders.get('2').create();
    await expectLog('1 in "bag"');
    await expectView({ name: 'order', id: '1', status: 'active', stranded: 'asleep' });
    await orders.migrateAll();
    await expectView();
  });

  test.each([
    ['a later version', {}],
    ['a missing entry', { version: 4, migrate: { 3: { events: { PAY: () => ({ type: 'PAY' }) } } } }],
  ])('a message that waits for %s', async (_, options) => {
    const { restart, expectLog, expectView } = await site();
    // The sender remembers the version of the closed receiver, and keeps its message.
    let open = await restart();
    const shops = await open(shop);
    const orders = await open(cart, { version: 2 });
    await orders.close();
    await shops.get('s').create();
    await shops.get('s').send({ type: 'TELL' });
    open = await restart();
    await open(cart, options);
    const gauges = gaugesOf(await open(shop));
    await expectLog('1 of the messages that the entities "shop" have sent');
    expect(await gauges()).toEqual([0, 1]);
    await expectView({ name: 'shop', id: 's', status: 'active', stranded: 'message' });
  });
});

const reportsIn = ({ logs }: TestInstances) => logs.map(({ code }) => code).filter((code) => code.includes('STRANDED'));

test.each([false, true])(
  'one host reports once, and says when it has ended (a store without details: %s)',
  async (isPlain) => {
    const t = new TestInstances();
    const common = { leaseMs: 20_000, ...(isPlain && { store: new CustomStore() }) };
    const newer = await t.open('new', bag, { ...V2, ...common });
    await t.settle(newer.get('1').create());
    await t.shutdown('new');
    const gauges = [gaugesOf(await t.open('a', cart, common)), gaugesOf(await t.open('b', cart, common))];
    const stranded = async () => (await Promise.all(gauges.map((read) => read()))).map(([count]) => count).sort();
    await t.clock.advance(HOUR / 4);
    expect([reportsIn(t), await stranded()]).toEqual([['ENTITY_STRANDED'], [0, 1]]);
    const client = await t.open('c', cart, { ...common, host: false });
    await t.settle(client.get('1').delete());
    await t.clock.advance(1_000);
    expect([reportsIn(t), await stranded()]).toEqual([
      ['ENTITY_STRANDED', 'ENTITY_STRANDED_ENDED'],
      [0, 0],
    ]);
  },
);

test('a rolling deployment with a restart raises no alarm, and the hosts stop looking', async () => {
  const t = new TestInstances();
  const old = await t.open('a', cart);
  await t.settle(old.get('1').create());
  await t.settle((await t.open('b', bag, V2)).get('2').create());
  await t.clock.advance(60_000);
  await t.shutdown('b');
  await t.clock.advance(15_000);
  await t.open('b', bag, V2);
  await t.clock.advance(60_000);
  await t.shutdown('a');
  await t.clock.advance(60_000);
  const list = vi.spyOn(t.tables.get('order') as EntityTable, 'list');
  await t.clock.advance(HOUR / 4);
  expect([reportsIn(t), list.mock.calls]).toEqual([[], []]);
});

test('a host that is ahead of a receiver reports the messages that it sends later', async () => {
  const t = new TestInstances();
  await t.open('a', cart);
  await t.open('b', bag, { ...V2, host: false });
  const sender = (await t.open('b', shop)).get('s');
  await t.clock.advance(60_000);
  await t.settle(sender.create().then(() => sender.send({ type: 'TELL' })));
  // A look has just ended, and the next one begins after five minutes.
  await t.clock.advance(301_000);
  expect(reportsIn(t)).toEqual(['ENTITY_STRANDED']);
});
