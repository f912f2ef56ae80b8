/** @module-tag slow */

import { describe, expect, test, vi } from 'vitest';
import { type AnyStateMachine, createMachine, fromPromise, setup } from 'xstate';
import type { Entities, EntitiesOptions, EntityListQuery, EntityTable, ListedEntity } from '../src/index.ts';
import { warningsOf } from '../src/operator/read.ts';
import { localAccess, openKind, postgresAccess } from '../src/operator/store-access.ts';
import { serveEntities } from '../src/web/server/index.ts';
import { deployments, STORES } from './deployments.ts';
import { range, TestInstances } from './instances.ts';

/** The event `PATH` leads to the state with that path. */
function machineOf(config: object, ...paths: string[]): AnyStateMachine {
  const on = Object.fromEntries(paths.map((path) => [path, `.${path}`]));
  return createMachine({ id: 'order', context: { cents: 100 }, on, ...config });
}

const flat = (...names: string[]) =>
  machineOf({ initial: names[0], states: Object.fromEntries(names.map((name) => [name, {}])) }, ...names);

/** The same chart, whose context is its input. */
const holding = ({ config }: AnyStateMachine) => machineOf({ ...config, context: ({ input }: never) => input });

const basketOrEmpty = ({ cents }: { cents: number }) => (cents > 0 ? 'basket' : 'empty');

const fields = ({ context }: { context: { cents: number } }) => ({ cents: context.cents });

async function put(orders: Entities, places: Record<string, string>): Promise<void> {
  const putOne = async ([id, type]: [string, string]) =>
    orders
      .get(id)
      .create()
      .then(() => orders.get(id).send({ type }));
  await Promise.all(Object.entries(places).map(putOne));
}

async function read(orders: Entities, query: EntityListQuery) {
  const list = orders.list(query) as ReturnType<Entities['list']>;
  const rows: ListedEntity[] = [];
  for await (const row of list) rows.push(row);
  return { rows, ids: rows.map(({ id }) => id) };
}

/** Each state's list and count must agree with the snapshots, before and after `migrateAll`. */
async function expectAgreement(orders: Entities, machine: AnyStateMachine): Promise<void> {
  const pathsOf = (node: AnyStateMachine['root']): string[] =>
    Object.values(node.states).flatMap((child) => [child.path.join('.'), ...pathsOf(child)]);
  const { ids, rows } = await read(orders, {});
  const snapshots = await Promise.all(ids.map((id) => orders.get(id).getSnapshot()));
  const paths = pathsOf(machine.root);
  expect(rows.map(({ states }) => states.toSorted())).toEqual(
    snapshots.map((snapshot) => paths.filter((path) => snapshot?.matches(path)).sort()),
  );
  for (const _ of ['before', 'after']) {
    for (const state of paths) {
      const expected = ids.filter((_, at) => snapshots[at]?.matches(state));
      for (const more of [{}, { updatedAfter: 0 }, { enteredBefore: Infinity }]) {
        expect(await read(orders, { state, ...more }), state).toMatchObject({ ids: expected });
        const { total } = await orders.count({ state, ...more });
        expect(total, state).toBe(expected.length);
      }
      const byAge = rows
        .filter(({ id }) => expected.includes(id))
        .sort((a, b) => Number(a.createdAt) - Number(b.createdAt));
      expect((await read(orders, { state, orderBy: 'createdAt' })).ids).toEqual(byAge.map(({ id }) => id));
      expect((await read(orders, { state, after: expected[0] })).ids).toEqual(expected.slice(1));
      expect((await orders.count()).states[state] ?? 0).toBe(expected.length);
    }
    await orders.migrateAll();
  }
}

describe.each(STORES)('on the %s store, a query', (kind) => {
  test('follows a chain of renames, a swap, and a name that is used anew', async () => {
    const { deploy, logs } = await deployments(kind);
    await put(await deploy(flat('cart', 'left', 'right')), { a: 'cart', d: 'left', g: 'right', '\u{1F600}': 'cart' });
    const first = { states: { cart: 'basket', left: 'right', right: 'left' } };
    const second = await deploy(flat('basket', 'left', 'right'), { version: 2, migrate: { 1: first } });
    await put(second, { b: 'basket', e: 'left', h: 'right', '\uFFFD': 'basket' });
    const machine = flat('bag', 'cart', 'left', 'right');
    const orders = await deploy(machine, { version: 3, migrate: { 1: first, 2: { states: { basket: 'bag' } } } });
    await put(orders, { c: 'bag', f: 'left', i: 'cart' });
    expect((await read(orders, { state: 'bag' })).ids).toEqual(['a', 'b', 'c', '\uFFFD', '\u{1F600}']);
    await expectAgreement(orders, machine);
    expect(logs).toEqual([]);
  });

  test('for a replaced name finds the entities that are still stored with it', async () => {
    const { deploy, logs } = await deployments(kind);
    await put(await deploy(flat('cart', 'paid')), { 1: 'cart', 2: 'cart', 3: 'paid' });
    const orders = await deploy(flat('bag', 'paid'), { version: 2, migrate: { 1: { states: { cart: 'bag' } } } });
    await orders.get('2').send({ type: 'bag' });
    for (const more of [{}, { enteredBefore: Infinity }]) {
      const query = { state: 'cart', ...more };
      expect((await read(orders, query)).rows).toMatchObject([{ id: '1', states: ['cart'] }]);
      expect((await read(orders, { ...query, orderBy: 'createdAt' })).ids).toEqual(['1']);
      expect(await orders.count(query)).toMatchObject({ total: 1, states: { cart: 1 } });
    }
    expect([(await read(orders, { state: 'bag' })).ids, logs]).toEqual([['1', '2'], []]);
    await orders.migrateAll();
    await expect(read(orders, { state: 'cart' })).rejects.toThrow('Invalid state "cart"');
  });

  test('follows moved substates, new substates and new regions, and keeps the times of renamed states', async () => {
    const { deploy } = await deployments(kind);
    const paying = { initial: 'card', states: { card: {}, bank: {}, cash: {} } };
    const old = await deploy(
      machineOf(
        { initial: 'paying', states: { paying, sent: {} } },
        'paying.card',
        'paying.bank',
        'paying.cash',
        'sent',
      ),
    );
    await put(old, { 1: 'paying.card', 3: 'paying.cash', 4: 'sent' });
    const { updatedAt: enteredAt = 0 } = await old.get('2').create();
    await vi.waitUntil(() => Date.now() > enteredAt + 2);
    await old.get('2').send({ type: 'paying.bank' });
    const checkout = { initial: 'card', states: { card: {}, wire: {} } };
    const sent = {
      type: 'parallel',
      states: { parcel: { initial: 'road', states: { road: {}, door: {} } }, bill: {} },
    };
    const machine = machineOf({ initial: 'checkout', states: { checkout, counter: {}, sent } });
    const states = { paying: 'checkout', 'paying.bank': 'checkout.wire', 'paying.cash': 'counter' };
    const orders = await deploy(machine, { version: 2, migrate: { 1: { states } } });
    const early = async () => (await read(orders, { state: 'checkout', enteredBefore: enteredAt + 1 })).ids;
    expect(await early()).toEqual(['1', '2']);
    await expectAgreement(orders, machine);
    expect(await early()).toEqual(['1', '2']);
  });

  test('follows the states that a function has chosen, also through a later rename', async () => {
    const { deploy, logs } = await deployments(kind);
    const old = await deploy(holding(flat('cart', 'paid')));
    for (const [id, cents] of [100, 0, 100, 0].entries()) await old.get(`${id}`).create({ cents });
    await old.get('3').send({ type: 'paid' });
    const machine = holding(flat('bag', 'empty', 'paid'));
    const migrate = { 1: { states: { cart: basketOrEmpty } }, 2: { states: { basket: 'bag' } } };
    const orders = await deploy(machine, { version: 3, migrate });
    expect([(await read(orders, { state: 'bag' })).ids, (await orders.count()).states]).toEqual([
      ['0', '2'],
      { bag: 2, empty: 1, paid: 1 },
    ]);
    await expectAgreement(orders, machine);
    expect(logs).toEqual([]);
  });

  test('keeps the time of a state that a function has chosen, beside a later one of another region', async () => {
    const { deploy } = await deployments(kind);
    const regions = (...names: string[]) => {
      const main = { initial: names[0], states: Object.fromEntries(names.map((name) => [name, {}])) };
      const audit = { initial: 'open', states: { open: {}, seen: {} } };
      return machineOf({ type: 'parallel', states: { main, audit } }, 'audit.seen');
    };
    const old = await deploy(regions('cart'));
    const { updatedAt: enteredAt = 0 } = await old.get('1').create();
    await vi.waitUntil(() => Date.now() > enteredAt + 2);
    await old.get('1').send({ type: 'audit.seen' });
    const states = { 'main.cart': (context: { cents: number }) => `main.${basketOrEmpty(context)}` };
    const orders = await deploy(regions('empty', 'basket'), { version: 2, migrate: { 1: { states } } });
    const early = async (state: string) => (await read(orders, { state, enteredBefore: enteredAt + 1 })).ids;
    for (const migrated of [1, 0]) {
      expect([await early('main.basket'), await early('main.empty'), await early('audit.seen')]).toEqual([
        ['1'],
        [],
        [],
      ]);
      expect(await orders.count({ state: 'main.basket', enteredBefore: enteredAt + 1 })).toMatchObject({ total: 1 });
      expect(await orders.migrateAll()).toMatchObject({ migrated });
    }
  });

  test('follows states into a parallel root, over several pages', async () => {
    const { deploy } = await deployments(kind);
    const places = Object.fromEntries(range(330).map((n) => [`${n}`, ['a', 'b', 'c'][n % 3] as string]));
    await put(await deploy(flat('a', 'b', 'c'), { fields }), places);
    const main = { initial: 'z', states: { x: {}, z: {} } };
    const machine = machineOf({ type: 'parallel', states: { main, audit: { initial: 'open', states: { open: {} } } } });
    const migrate = { 1: { states: { a: 'main.x', b: 'main.x', c: 'main.z' } } };
    const orders = await deploy(machine, { version: 2, migrate, fields });
    expect((await read(orders, { state: 'main.x', where: { cents: 100 } })).ids).toHaveLength(220);
    await expectAgreement(orders, machine);
  });

  test('computes the fields of a context that is not migrated yet, also over HTTP', async () => {
    const { deploy, logs } = await deployments(kind);
    await put(await deploy(flat('cart'), { fields }), { 1: 'cart', 2: 'cart', 3: 'cart' });
    const migrate = { 1: { context: () => ({ cents: 5 }) } };
    const orders = await deploy(flat('cart'), { version: 2, migrate, fields });
    const api = serveEntities(orders, {
      caller: () => 'ann',
      view: () => ({}),
      lists: { old: () => ({ where: { cents: 100 } }) },
    });
    const page = async () => (await api(new Request('http://localhost/orders/-?list=old&limit=1'))).json();
    const where = { cents: 5 };
    expect([(await read(orders, { state: 'cart' })).ids.length, logs]).toEqual([3, []]);
    expect(await read(orders, { where })).toMatchObject({ ids: ['1', '2', '3'] });
    expect(await orders.count({ where })).toMatchObject({ total: 3, versions: { 1: 3 } });
    expect([await page(), logs]).toEqual([{ items: [] }, []]);
    await orders.migrateAll();
    expect(await read(orders, { where })).toMatchObject({ ids: ['1', '2', '3'] });
    expect(await page()).toEqual({ items: [] });
  });
});

test.each(STORES.filter((kind) => kind !== 'replicated'))('the command names earlier versions: %s', async (kind) => {
  const { deploy, restart, pool, system } = await deployments(kind);
  await put(await deploy(flat('cart')), { 1: 'cart' });
  await put(await deploy(flat('bag'), { version: 2, migrate: { 1: { states: { cart: 'bag' } } } }), { 2: 'bag' });
  await restart();
  const access = pool ? postgresAccess(system(), pool) : await localAccess(system(), '');
  const warnings = (query: EntityListQuery) => openKind(access, 'order', (stored) => warningsOf(stored, query));
  expect(await warnings({ state: 'bag' })).toEqual([expect.stringContaining('the stored states and fields. For 1 of')]);
  expect(await warnings({ status: 'active' })).toEqual([]);
});

const SPLIT = machineOf({
  initial: 'cart',
  states: { cart: { always: { guard: () => true, target: 'bag' } }, bag: {} },
});

test('a query runs the guard that decides the new state', async () => {
  const { deploy } = await deployments('local');
  await put(await deploy(flat('cart')), { 1: 'cart' });
  const orders = await deploy(SPLIT, { version: 2, migrate: { 1: {} } });
  expect(await read(orders, { state: 'bag' })).toMatchObject({ ids: ['1'] });
  expect(await read(orders, { state: 'cart' })).toMatchObject({ ids: [] });
  expect((await orders.count()).states).toEqual({ bag: 1 });
});

test('beyond 1,000 unmigrated entities, only a field that has changed is computed, and not for a page', async () => {
  const { deploy } = await deployments('local');
  const first = await deploy(flat('cart'), { fields: (snapshot) => ({ ...fields(snapshot), shop: 'a' }) });
  await Promise.all(Array.from({ length: 1_001 }, (_, id) => first.get(`${id}`).create()));
  const orders = await deploy(flat('cart'), {
    version: 2,
    migrate: { 1: { context: () => ({ cents: 5 }) } },
    fields: (snapshot) => ({ ...fields(snapshot), shop: 'a' }),
  });
  const api = serveEntities(orders, {
    caller: () => 'ann',
    view: () => ({}),
    lists: { new: () => ({ where: { cents: 5 } }), shop: () => ({ where: { shop: 'a' } }) },
  });
  const shop = async () => (await api(new Request('http://localhost/orders/-?list=shop&limit=1'))).json();
  expect(await shop()).toEqual({ items: [expect.objectContaining({ id: '0' })], next: expect.any(String) });
  for (const where of [{ shop: 'a' }, { cents: 5 }])
    expect(await orders.count({ where })).toMatchObject({ total: 1_001 });
  const status = async () => (await api(new Request('http://localhost/orders/-?list=new'))).status;
  expect(await status()).toBe(500);
  await orders.migrateAll();
  expect(await status()).toBe(200);
});

test.each<[string, AnyStateMachine, Partial<EntitiesOptions>]>([
  ['an entry is missing', flat('bag', 'cart'), { version: 3, migrate: { 2: { states: { basket: 'bag' } } } }],
  ['a rename is missing', flat('bag'), { version: 2, migrate: { 1: {} } }],
  ['a function chooses no state', flat('bag'), { version: 2, migrate: { 1: { states: { cart: () => 'bga' } } } }],
  ['a function throws', flat('bag'), { version: 2, migrate: { 1: { states: { cart: (old) => old.items.kind } } } }],
])('a query by state fails if %s', async (_, machine, options) => {
  const { deploy } = await deployments('local');
  await put(await deploy(flat('cart')), { 1: 'cart' });
  const orders = await deploy(machine, options);
  await expect(read(orders, { state: 'bag' })).rejects.toThrow(/"?1"? by its state, because it does not fit/);
  expect(await orders.count()).toMatchObject({ total: 1, states: { cart: 1 } });
  for (const query of [{}, { state: 'cart' }]) expect(await read(orders, query)).toMatchObject({ ids: ['1'] });
});

test('a stranded entity fails only the lists that may have it', async () => {
  const { deploy } = await deployments('local');
  const machineWith = (state: string) =>
    machineOf({ context: ({ input }: { input: object }) => input, initial: state, states: { [state]: {} } });
  const first = await deploy(machineWith('cart'), {
    fields: ({ context }) => ({ owner: context.owner, total: context.euros }),
  });
  await first.get('1').create({ owner: 'ann', euros: 1 });
  const orders = await deploy(machineWith('bag'), {
    version: 2,
    fields: ({ context }) => ({ owner: context.owner, total: context.cents }),
  });
  await orders.get('2').create({ owner: 'bob', cents: 100 });
  const api = serveEntities(orders, {
    caller: ({ headers }) => headers.get('user'),
    view: () => ({}),
    lists: { own: (owner) => ({ where: { owner } }) },
  });
  const page = (user: string) => api(new Request('http://localhost/orders/-?list=own', { headers: { user } }));
  expect(await read(orders, { state: 'bag', where: { owner: 'bob', total: 100 } })).toMatchObject({ ids: ['2'] });
  expect(await read(orders, { where: { owner: 'ann' } })).toMatchObject({ ids: ['1'] });
  await expect(orders.count({ where: { total: 100 } })).rejects.toThrow('by its field "total"');
  await expect(read(orders, { state: 'bag', where: { owner: 'ann' } })).rejects.toThrow('by its state');
  expect(await (await page('bob')).json()).toMatchObject({ items: [{ id: '2' }] });
  expect((await page('ann')).status).toBe(500);
});

test('a list by state is exact for over 1,000 entities whose guards decide, also over HTTP', async () => {
  const { deploy } = await deployments('local');
  const first = await deploy(
    machineOf({ context: ({ input }: { input: object }) => input, initial: 'cart', states: { cart: {} } }),
  );
  await Promise.all(Array.from({ length: 1_002 }, (_, id) => first.get(`${id}`).create({ isFull: id === 999 })));
  const always = { guard: ({ context }: { context: { isFull: boolean } }) => context.isFull, target: 'bag' };
  const orders = await deploy(machineOf({ context: {}, initial: 'cart', states: { cart: { always }, bag: {} } }), {
    version: 2,
  });
  const api = serveEntities(orders, {
    caller: () => 'ann',
    view: () => ({}),
    lists: { full: () => ({ state: 'bag' }) },
  });
  expect(await (await api(new Request('http://localhost/orders/-?list=full'))).json()).toMatchObject({
    items: [{ id: '999' }],
  });
  expect((await orders.count()).states).toEqual({ bag: 1, cart: 1_001 });
});

test('an instance without the option fields refuses a query by a field until all entities are migrated', async () => {
  const t = new TestInstances();
  await t.settle(put(await t.open('a', flat('cart'), { fields }), { 1: 'cart' }));
  await t.shutdown('a');
  const host = await t.open('a', flat('cart'), { fields, version: 2 });
  const client = await t.open('b', flat('cart'), { host: false, version: 2 });
  const count = () => t.settle(client.count({ where: { cents: 100 } }));
  await expect(count()).rejects.toThrow('give it the option fields');
  await t.settle(host.migrateAll());
  expect(await count()).toMatchObject({ total: 1 });
});

test('migrateAll ends the count of the stranded entities', async () => {
  const t = new TestInstances();
  await t.settle(put(await t.open('a', flat('cart')), { 1: 'cart' }));
  await t.shutdown('a');
  const calling = setup({ actors: { call: fromPromise(async () => {}) } }).createMachine({
    id: 'order',
    initial: 'cart',
    states: { cart: { invoke: { src: 'call' } } },
  });
  const host = await t.open('a', calling, { version: 2 });
  const script = await t.open('b', calling, { host: false, version: 2 });
  await t.clock.advance(40_000);
  expect((await t.settle(host.summary())).stranded.count).toBe(1);
  await t.settle(script.migrateAll());
  await t.clock.advance(1_000);
  expect((await t.settle(host.summary())).stranded.count).toBe(0);
});

describe('on a store with an unknown order of ids', () => {
  async function renamed(next: (snapshot: Parameters<typeof fields>[0]) => Record<string, number> = fields) {
    const t = new TestInstances();
    await t.settle(put(await t.open('a', flat('cart', 'paid'), { fields }), { 1: 'cart', 2: 'paid' }));
    await t.shutdown('a');
    const orders = await t.open('a', flat('bag', 'paid'), {
      fields: next,
      version: 2,
      migrate: { 1: { states: { cart: 'bag' } } },
    });
    await t.settle(put(orders, { 0: 'bag' }));
    return { t, orders };
  }

  test('a list follows a rename, and costs one call once all rows are migrated', async () => {
    const { t, orders } = await renamed();
    expect(await t.ids(orders.list({ state: 'bag' }))).toEqual(['0', '1']);
    await t.settle(orders.migrateAll());
    await t.ids(orders.list({ state: 'bag' }));
    await t.clock.advance(120_000);
    const list = vi.spyOn(t.tables.get('order') as EntityTable, 'list');
    expect(await t.ids(orders.list({ state: 'bag' }))).toEqual(['0', '1']);
    expect(list.mock.calls).toMatchObject([[{ state: 'bag' }]]);
  });

  test('the dashboard follows a rename, and computes a new field', async () => {
    const { t } = await renamed((snapshot) => ({ euros: fields(snapshot).cents / 100 }));
    const reader = Reflect.get(t.nodes.system('a').trace$, Symbol.for('synod.entityReaders')).get('order');
    const ask = (kind: string, query = {}) => t.settle(reader[kind]({ kind, limit: 10, ...query }));
    const rows = [{ states: ['bag'] }, { states: ['bag'] }];
    expect(await ask('counts')).toMatchObject({ result: { states: [{ path: 'bag', count: 2 }, { path: 'paid' }] } });
    expect(await ask('search', { filter: { state: 'bag' } })).toMatchObject({ result: rows });
    const { result } = Object(await ask('search', { filter: { where: [['euros', '1']] } }));
    expect(result.map(({ fields }: { fields: object }) => fields)).toEqual(Array(3).fill({ euros: 1 }));
  });
});
