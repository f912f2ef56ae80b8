/** @module-tag slow */

import { createSystem } from '@synod/runtime';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { createMachine, fromPromise, setup } from 'xstate';
import type { EntityWrite } from '../src/contract/store.ts';
import { type EntitiesApi, type EntityListQuery, type EntityTable, entities, sendToEntity } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { stateOfRow } from '../src/row/state.ts';
import { postgresStore } from '../src/stores/postgres/index.ts';
import { packBytes } from '../src/values/values.ts';
import { deployments, STORES } from './deployments.ts';
import { range, TestInstances } from './instances.ts';
import { CustomStore } from './upgrade/custom-store.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;
const SLOWLY = { timeout: 20_000 };

const NONE = { count: 0 };
const HEALTHY = { parked: NONE, stranded: NONE, failed: NONE, retrying: NONE, overdue: NONE, deadLetters: NONE };
const some = (count: number) => ({ count, since: expect.any(Number) });

function shop() {
  const bank = { state: 'down' as 'down' | 'slow' | 'up' };
  const charge = fromPromise(async () => {
    if (bank.state === 'down') throw new Error('the bank has refused hunter2-hunter2');
    if (bank.state === 'slow') await new Promise(() => {});
  });
  const machine = setup({ actors: { charge } }).createMachine({
    id: 'order',
    context: { password: 'hunter2-hunter2' },
    initial: 'cart',
    on: { CANCEL: '.cart' },
    states: {
      cart: { on: { PAY: 'paying', FORCE: 'forcing', HOLD: 'held' } },
      paying: { invoke: { id: 'pay', src: 'charge', onDone: 'paid', onError: 'cart' } },
      forcing: { invoke: { id: 'force', src: 'charge', onDone: 'paid' } },
      held: { after: { [HOUR]: 'cart' } },
      paid: { type: 'final' },
    },
  });
  return { bank, machine };
}

const RETRIES = { actors: { charge: { attempts: 1_000 } } };
const machineOf = (state: string) => createMachine({ id: 'order', initial: state, states: { [state]: {} } });
const cart = machineOf('cart');
const bag = machineOf('bag');
const V2 = { version: 2, migrate: { 1: { states: { cart: 'bag' } } } };

async function listed(orders: Pick<EntitiesApi, 'list'>, query: EntityListQuery) {
  const all = [];
  for await (const each of orders.list(query)) all.push(each);
  return all;
}

const idsOf = async (orders: Pick<EntitiesApi, 'list'>, query: EntityListQuery) =>
  (await listed(orders, query)).map(({ id }) => id);

async function start(orders: Pick<EntitiesApi, 'get'>, id: string, type: string) {
  await orders.get(id).create();
  await orders.get(id).send({ type });
}

describe.each(STORES)('on the %s store, the summary and the list have', (kind) => {
  test('a retrying entity, also after a restart, until its call succeeds', async () => {
    const { deploy } = await deployments(kind);
    const { bank, machine } = shop();
    let orders = await deploy(machine, RETRIES);
    await start(orders, 'held', 'HOLD');
    expect(await orders.summary()).toEqual(HEALTHY);
    await start(orders, '1', 'PAY');
    await expect.poll(() => orders.summary(), SLOWLY).toEqual({ ...HEALTHY, retrying: some(1) });
    const before = await orders.summary();
    orders = await deploy(machine, RETRIES);
    expect(await orders.summary()).toEqual(before);
    const [first, ...others] = await listed(orders, { trouble: 'retrying' });
    expect([first?.id, first?.error, others]).toEqual(['1', undefined, []]);
    expect(first?.retrying).toMatchObject([{ id: 'pay', actor: 'charge', since: before.retrying.since }]);
    expect(first?.retrying?.[0]?.error).toMatch(/the bank has refused (?!hunter2)/);
    bank.state = 'up';
    await expect.poll(() => orders.summary(), SLOWLY).toEqual(HEALTHY);
  });

  test('an entity that rests after a failed call, also after a restart, until it takes an event', async () => {
    const { deploy } = await deployments(kind);
    const { machine } = shop();
    let orders = await deploy(machine);
    for (const id of ['1', '2', '3']) await start(orders, id, 'PAY');
    await expect.poll(() => orders.summary(), SLOWLY).toEqual({ ...HEALTHY, failed: some(3) });
    const before = await orders.summary();
    orders = await deploy(machine);
    await orders.get('1').send({ type: 'UNKNOWN' });
    expect(await orders.summary()).toEqual(before);
    await orders.get('2').send({ type: 'HOLD' });
    await orders.get('3').delete();
    expect(await orders.summary()).toEqual({ ...HEALTHY, failed: { ...before.failed, count: 1 } });
    const error = expect.stringMatching(/the bank has refused (?!hunter2)/);
    const failed = { actor: 'charge', error, since: before.failed.since };
    expect(await listed(orders, { trouble: 'failed' })).toMatchObject([{ id: '1', states: ['cart'], failed }]);
    expect(await idsOf(orders, { trouble: 'retrying' })).toEqual([]);
  });

  test('no erased text in the error of a failed call', async () => {
    const { deploy } = await deployments(kind);
    const src = fromPromise(() => Promise.reject(new Error('no card of ann@example.com')));
    const states = { paying: { invoke: { src, onError: 'stalled' } }, stalled: {} };
    const orders = await deploy(
      createMachine({ id: 'order', context: { email: 'ann@example.com' }, initial: 'paying', states }),
    );
    await orders.get('1').create();
    await orders.get('1').waitFor(({ value }) => value === 'stalled');
    await orders.erase('1', { fields: ['email'], copies: 'erase' });
    const [{ failed } = {}] = await listed(orders, { trouble: 'failed' });
    expect(failed?.error).toMatch(/no card of (?!ann)/);
  });

  test('the dead letters, until they are dropped', async () => {
    const { deploy } = await deployments(kind);
    const entry = sendToEntity('order', 'missing', { type: 'PAY' });
    const orders = await deploy(createMachine({ id: 'order', entry }));
    await orders.get('1').create();
    await expect.poll(() => orders.summary(), SLOWLY).toEqual({ ...HEALTHY, deadLetters: some(1) });
    expect(await observeEntities(orders).metrics()).toMatch(/^synod_entities_trouble\{.*"dead_letters"\} 1$/m);
    for await (const { key } of orders.keptMessages.list()) await orders.keptMessages.drop(key);
    expect(await orders.summary()).toEqual(HEALTHY);
  });

  test('a parked entity', async () => {
    const { deploy } = await deployments(kind);
    await (await deploy(cart)).get('1').create();
    await expect((await deploy(bag)).get('1').send({ type: 'PAY' })).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    const orders = await deploy(bag);
    expect(await orders.summary()).toEqual({ ...HEALTHY, parked: some(1) });
    expect(await idsOf(orders, { trouble: 'parked' })).toEqual(['1']);
  });

  test('the entities that a rollback has stranded, until the later version returns', async () => {
    const { deploy } = await deployments(kind);
    await (await deploy(cart)).get('1').create();
    await (await deploy(bag, V2)).get('2').create();
    const orders = await deploy(cart);
    expect(await orders.summary()).toMatchObject({ ...HEALTHY, stranded: { count: 1 } });
    await expect.poll(() => orders.summary(), SLOWLY).toEqual({ ...HEALTHY, stranded: some(1) });
    expect([await idsOf(orders, { trouble: 'stranded' }), await idsOf(orders, { trouble: 'parked' })]).toEqual([
      ['2'],
      [],
    ]);
    expect(await (await deploy(bag, V2)).summary()).toEqual(HEALTHY);
  });

  test.each([
    ['is missing', { version: 3, migrate: { 2: { context: (context: object) => context } } }],
    ['fails', { version: 2, migrate: { 1: { ...V2.migrate[1], context: () => JSON.parse('{') } } }],
  ])('the entities whose migration %s, until it is corrected', async (_, options) => {
    const { deploy } = await deployments(kind);
    const timed = createMachine({ id: 'order', initial: 'bag', states: { bag: { after: { [HOUR]: {} } } } });
    await (await deploy(cart)).get('1').create();
    const orders = await deploy(timed, options);
    await orders.get('2').create();
    await expect.poll(() => orders.summary(), SLOWLY).toEqual({ ...HEALTHY, stranded: some(1) });
    expect(await idsOf(orders, { trouble: 'stranded' })).toEqual(['1']);
    const corrected = await deploy(timed, { ...options, migrate: { ...options.migrate, ...V2.migrate } });
    await expect.poll(() => corrected.summary(), SLOWLY).toEqual(HEALTHY);
  });
});

test('a promise without onError is parked at its first failure', async () => {
  const t = new TestInstances();
  const orders = await t.open('a', shop().machine);
  await t.settle(start(orders, '1', 'FORCE'));
  await t.clock.advance(50);
  const snapshot = await t.settle(orders.get('1').getSnapshot());
  expect(Object.keys(snapshot?.waiting.promises[0] ?? {})).toEqual(['id', 'src', 'error', 'failures']);
  expect(await t.settle(orders.summary())).toEqual({ ...HEALTHY, parked: some(1) });
});

test.each([
  ['the machine has handled', {}],
  ['an event has ended', RETRIES],
])('a new call is not retrying because of a failure that %s', async (_, options) => {
  const t = new TestInstances();
  const { bank, machine } = shop();
  const orders = await t.open('a', machine, options);
  await t.settle(start(orders, '1', 'PAY'));
  await t.clock.advance(5_000);
  await t.settle(orders.get('1').send({ type: 'CANCEL' }));
  bank.state = 'slow';
  await t.settle(orders.get('1').send({ type: 'PAY' }));
  expect(await t.settle(orders.summary())).toEqual(HEALTHY);
});

test.each([
  ['a success', { invoke: { src: fromPromise(async () => {}), onDone: 'ended' } }, 0],
  ['a timer', { after: { 100: 'ended' } }, 1],
  ['the end of a child machine', { invoke: { src: createMachine({ type: 'final' }), onDone: 'ended' } }, 1],
  ['the end of the entity', { after: { 100: 'done' } }, 0],
])('after a failed call and then %s, the count of failed entities is right', async (_, next, count) => {
  const t = new TestInstances();
  const invoke = { src: fromPromise(() => Promise.reject('503')), onError: 'next' };
  const states = { calling: { invoke }, next, ended: {}, done: { type: 'final' } };
  const orders = await t.open('a', createMachine({ id: 'order', initial: 'calling', states } as never) as typeof cart);
  await t.settle(orders.get('1').create());
  await t.clock.advance(1_000);
  expect((await t.settle(orders.get('1').getSnapshot()))?.value).toMatch(/ended|done/);
  expect((await t.settle(orders.summary())).failed.count).toBe(count);
});

test('a failure that an earlier release has stored counts, without an age', async () => {
  const t = new TestInstances();
  const orders = await t.open('a', shop().machine, RETRIES);
  const table = t.tables.get('order') as EntityTable;
  const commit = table.commit.bind(table);
  const asEarlier = (write: EntityWrite): EntityWrite => {
    const state = stateOfRow(write as never, '');
    const failures = [{ id: 'pay', error: 'down', failures: 3 }];
    return state.failures?.length ? { ...write, data: packBytes({ ...state, failures }) } : write;
  };
  vi.spyOn(table, 'commit').mockImplementation((writes) => commit(writes.map(asEarlier)));
  await t.settle(start(orders, '1', 'PAY'));
  await t.clock.advance(50);
  expect(await t.settle(orders.summary())).toEqual({ ...HEALTHY, retrying: { count: 1 } });
});

test('without a host, a client finds the timers that are over a minute late, and no row that only expires', async () => {
  const t = new TestInstances();
  const { bank, machine } = shop();
  bank.state = 'up';
  const options = { keepDoneMs: HOUR / 2, historyMs: HOUR / 2 };
  const orders = await t.open('a', machine, options);
  for (const id of ['b', 'a', 'deleted']) await t.settle(start(orders, id, 'HOLD'));
  await t.settle(start(orders, 'done', 'PAY'));
  await t.settle(start(orders, 'idle', 'CANCEL'));
  await t.settle(orders.get('deleted').delete());
  const since = (await t.settle(orders.get('b').getSnapshot()))?.waiting.timers[0]?.dueAt as number;
  await t.shutdown('a');
  const client = await t.open('c', machine, { ...options, host: false });
  await t.clock.advance(HOUR + MINUTE / 2);
  expect(await t.settle(client.summary())).toEqual(HEALTHY);
  await t.clock.advance(MINUTE);
  expect(await t.settle(client.summary())).toEqual({ ...HEALTHY, overdue: { count: 2, since: Math.floor(since) } });
  const overdue = (query: EntityListQuery) => t.settle(idsOf(client, { trouble: 'overdue', ...query }));
  expect(await overdue({})).toEqual(['a', 'b']);
  expect(await overdue({ after: 'a', state: ['cart', 'held'] })).toEqual(['b']);
  expect(await overdue({ state: 'cart' })).toEqual([]);
  await t.open('a', machine, options);
  await t.clock.advance(MINUTE);
  expect(await t.settle(client.summary())).toEqual(HEALTHY);
});

test.each([false, true])('each rollback shows at once (a store without details: %s)', async (isPlain) => {
  const t = new TestInstances();
  const common = { leaseMs: 20_000, ...(isPlain && { store: new CustomStore() }) };
  for (const count of [1, 2]) {
    await t.settle((await t.open('a', bag, { ...V2, ...common })).get(`${count}`).create());
    await t.shutdown('a');
    const orders = await t.open('a', cart, common);
    expect((await t.settle(orders.summary())).stranded.count).toBe(count);
    await t.clock.advance(MINUTE);
    expect(await t.settle(orders.summary())).toEqual({ ...HEALTHY, stranded: some(count) });
    await t.shutdown('a');
  }
});

test('once a host has counted a rollback, a summary reads no healthy entity', async () => {
  const t = new TestInstances();
  await t.settle((await t.open('a', bag, V2)).get('new').create());
  await t.shutdown('a');
  const orders = await t.open('a', cart);
  await t.settle(Promise.all(range(20).map((id) => orders.get(`old${id}`).create())));
  await t.clock.advance(MINUTE);
  const table = t.tables.get('order') as EntityTable;
  const list = vi.spyOn(table, 'list');
  const load = vi.spyOn(table, 'load');
  expect((await t.settle(orders.summary())).stranded.count).toBe(1);
  expect(list).not.toHaveBeenCalled();
  expect(load.mock.calls.flatMap(([ids]) => ids).filter((id) => id.startsWith('old'))).toEqual([]);
});

test.skipIf(lacksPostgres)(
  'without trouble, a summary takes three queries at most, whatever is busy or waits',
  async () => {
    const { deploy, pool, system } = await deployments('postgres');
    const { bank, machine } = shop();
    bank.state = 'slow';
    const host = await deploy(machine, { handOverMs: 0 });
    await Promise.all(range(300).map((id) => start(host, `${id}`, id % 2 ? 'PAY' : 'HOLD')));
    const texts: string[] = [];
    const counting = postgresPool(pool?.options.connectionString as string).on('connect', (client) => {
      const query = client.query.bind(client);
      client.query = ((config: { text: string }) => texts.push(config.text) && query(config)) as never;
    });
    const other = await createSystem({ node: `${system().node}-script` });
    onTestFinished(() => other.shutdown());
    const client = await entities({
      system: other,
      store: postgresStore(counting),
      name: 'order',
      machine,
      host: false,
    });
    texts.length = 0;
    expect(await client.summary()).toEqual(HEALTHY);
    expect(texts.length).toBeGreaterThan(0);
    expect(texts.length).toBeLessThanOrEqual(3);
  },
);

test('the condition trouble is refused where it has no effect', async () => {
  const t = new TestInstances();
  const orders = await t.open('a', cart);
  for (const call of [
    () => orders.count({ trouble: 'parked' } as never),
    () => listed(orders, { trouble: 'parked', orderBy: 'updatedAt' }),
    () => listed(orders, { trouble: 'late' as never }),
  ])
    await expect(t.settle<unknown>(call())).rejects.toMatchObject({
      code: 'ENTITY_INVALID',
      message: expect.stringContaining('trouble'),
    });
});

test.each(['refused', 'hangs'] as const)('a scrape reports a store whose calls end with "%s"', async (fault) => {
  const t = new TestInstances();
  const { metrics } = observeEntities(await t.open('a', cart));
  t.storeFault = () => fault;
  const scrape = metrics();
  await t.clock.advance(100);
  expect(await scrape).toContain('synod_entities_summary_up{name="order"} 0');
  expect(await scrape).toContain('synod_entities_trouble{name="order",trouble="overdue"} 0');
});
