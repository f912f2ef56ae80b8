import { expect, expectTypeOf, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { groupRows } from '../src/catalog/rows.ts';
import { partsOfEntities } from '../src/client/parts.ts';
import type { EntityStore } from '../src/contract/store.ts';
import { type EntitiesOptions, type EntityTable, entities } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { range, TestInstances } from './instances.ts';
import { startStoreSystem } from './stores/support.ts';

type Claim = { country: string; due?: Date };

const machine = createMachine({
  id: 'claim',
  types: {} as { context: Claim; input: Claim },
  context: ({ input }) => input,
  initial: 'review',
  states: {
    review: {
      initial: 'first',
      states: { first: { on: { PASS: 'second' } }, second: {} },
      on: { PAY: 'paid', MOVE: { actions: assign({ country: 'DE' }) } },
    },
    paid: { type: 'final' },
  },
});

const fields = ({ context }: { context: Claim }) => ({ country: context.country, due: context.due });

type Options = Partial<EntitiesOptions<typeof machine>>;

async function threeClaims(options: Options) {
  const world = new TestInstances();
  const claims = await world.open('a', machine, options);
  for (const [at, country] of ['UK', 'UK', 'FR'].entries()) await world.settle(claims.get(`${at}`).create({ country }));
  const deploy = (next: Options) => world.shutdown('a').then(() => world.open('a', machine, next));
  return { world, claims, deploy };
}

test('lists and counts select by fields and times, and wake no entity', async () => {
  const { world, claims: first, deploy } = await threeClaims({ fields });
  await world.settle(world.sleep(100));
  await world.settle(first.get('0').send({ type: 'PASS' }));
  const passed = (await world.settle(first.list().next())).value || undefined;
  await world.settle(first.get('2').send({ type: 'PAY' }));
  const claims = await deploy({ fields });
  const time = new Date(Number(passed?.updatedAt) - 50);
  expect(await world.ids(claims.list({ where: { country: 'UK', due: null }, after: '0' }))).toEqual(['1']);
  expect(await world.ids(claims.list({ state: 'review', enteredBefore: time }))).toEqual(['0', '1']);
  expect(await world.ids(claims.list({ enteredBefore: time, updatedBefore: time }))).toEqual(['1']);
  expect(await world.settle(claims.count({ updatedAfter: time }))).toEqual({
    total: 2,
    states: { paid: 1, review: 1, 'review.second': 1 },
    statuses: { active: 1, done: 1, parked: 0 },
    versions: { 1: 2 },
  });
  expect([claims.status().active, world.logs]).toEqual([0, []]);
});

test('fields have the types of their stored values', async () => {
  const claims = await entities({ system: await startStoreSystem(), name: 'claim', machine, fields });
  const due = new Date(0);
  await claims.get('1').create({ country: 'UK', due });
  const listed = (await claims.list({ where: { due } }).next()).value || undefined;
  expectTypeOf(listed?.fields.due).toEqualTypeOf<string | null | undefined>();
  expect(listed?.fields).toEqual({ country: 'UK', due: due.toISOString() });
  // @ts-expect-error: a misspelt field
  await expect(claims.count({ where: { contry: 'UK' } })).rejects.toThrow('"contry", because no entity has this field');
});

test('wrong and unknown conditions are refused', async () => {
  const { claims } = await threeClaims({ fields });
  const wheres = [null, 'UK', new Map(), ...[undefined, NaN, [NaN], new Date(NaN)].map((country) => ({ country }))];
  const others = [{ version: '1' }, { updatedBefore: 'today' }, { enteredBefore: null }];
  for (const query of [...wheres.map((where) => ({ where })), ...others] as never[]) {
    await expect(claims.list(query).next()).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
    await expect(claims.count(query)).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
  }
  for (const query of [{ owner: 'ann' }, { owner: undefined }, { version: 1, stat: 'paid' }, 'paid'] as never[]) {
    await expect(claims.list(query).next()).rejects.toMatchObject({ code: 'OPTION_UNKNOWN' });
    await expect(claims.count(query)).rejects.toMatchObject({ code: 'OPTION_UNKNOWN' });
  }
});

test('a query reports the entities that lack a new field, until migrateAll has filled it', async () => {
  const { world, deploy } = await threeClaims({});
  const claims = await deploy({ fields });
  const query = { where: { country: 'UK' } };
  await expect(world.ids(claims.list(query))).rejects.toThrow('migrateAll');
  await world.settle(claims.get('0').send({ type: 'PASS' }));
  expect(await world.ids(claims.list(query))).toEqual(['0']);
  expect(world.logs).toMatchObject([{ code: 'ENTITY_QUERY_INCOMPLETE' }]);
  expect(await world.settle(claims.count(query))).toMatchObject({ total: 1, unknown: 2 });
  expect(await world.settle(claims.migrateAll())).toEqual({ checked: 3, migrated: 2, failed: 0 });
  expect(await world.settle(claims.migrateAll())).toEqual({ checked: 3, migrated: 0, failed: 0 });
  const { total, unknown } = await world.settle(claims.count(query));
  expect([total, unknown]).toEqual([2, undefined]);
});

test('a served list does not wait for the count of entities that lack its field, but fails if it is misspelt', async () => {
  const { world, deploy } = await threeClaims({ store: localStore() });
  let counting = Promise.resolve();
  let release = () => {};
  const store: EntityStore = {
    ...localStore(),
    async open(options) {
      const { index: _, ...table } = await localStore().open(options);
      return { ...table, groups: (filter) => counting.then(() => groupRows(table, filter)) };
    },
  };
  const claims = await deploy({ fields, store });
  await world.settle(claims.get('0').send({ type: 'PASS' }));
  partsOfEntities.get(claims)?.indexList({ where: { country: '', contry: '' } });
  await expect(world.ids(claims.list({ where: { contry: 'UK' } }))).rejects.toThrow('no entity has this field');
  counting = new Promise((resolve) => (release = resolve));
  expect(await world.ids(claims.list({ where: { country: 'DE' } }))).toEqual([]);
  expect(await world.ids(claims.list({ where: { country: 'UK' } }))).toEqual(['0']);
  expect(world.logs).toEqual([]);
  release();
  await world.settle(world.sleep(100));
  expect(world.logs).toMatchObject([{ code: 'ENTITY_QUERY_INCOMPLETE' }]);
});

test('migrateAll records its caller, and counts the entities whose fields fail', async () => {
  const { world, deploy } = await threeClaims({ historyMs: 1e6 });
  const failing: Options['fields'] = ({ context }) => (context.country === 'FR' ? JSON.parse('') : {});
  const claims = await deploy({ historyMs: 1e6, fields: failing, version: 2, migrate: { 1: {} } });
  expect(await world.settle(claims.migrateAll({ by: 'ann' }))).toEqual({ checked: 3, migrated: 2, failed: 1 });
  const { value } = await world.settle(claims.get('0').history({ last: 1 }).next());
  expect(value).toMatchObject({ kind: 'migrated', by: 'ann' });
});

test('after a rollback, stranded entities count as parked, with the reason', async () => {
  const { world, deploy } = await threeClaims({ fields });
  await world.settle((await deploy({ fields, version: 2, migrate: { 1: {} } })).get('1').send({ type: 'MOVE' }));
  const claims = await deploy({ fields });
  expect(await world.settle(claims.count())).toMatchObject({
    statuses: { active: 2, parked: 1 },
    versions: { 1: 2, 2: 1 },
  });
  const { value } = await world.settle(claims.list({ status: 'parked', where: { country: 'DE' } }).next());
  expect(value).toMatchObject({ id: '1', error: expect.stringContaining('version 2') });
});

test('a store without details lists and counts, and names them when a condition needs them', async () => {
  const { world, claims } = await threeClaims({});
  const table = world.tables.get('claim') as EntityTable;
  const list = table.list.bind(table);
  table.list = async (query) => (await list(query)).map(({ id, status, states }) => ({ id, status, states }));
  expect(await world.settle(claims.count({ state: 'review' }))).toMatchObject({ total: 3, versions: { unknown: 3 } });
  await expect(world.ids(claims.list({ updatedAfter: 0 }))).rejects.toMatchObject({
    code: 'ENTITY_UNSUPPORTED',
    message: expect.stringContaining('"details"'),
  });
});

test('a count lets other work run between its pages', async () => {
  let isInterrupted = false;
  setImmediate(() => {
    isInterrupted = true;
  });
  const rows = range(1_500).map((at) => ({ id: `${at + 1}`, status: 'done' as const, states: [] }));
  const groups = await groupRows({ list: async ({ after = 0, limit }) => rows.slice(+after, +after + limit) }, {});
  expect([groups, isInterrupted]).toMatchObject([[{ count: 1_500 }], true]);
});

test.for(['x'.repeat(5_000), {}])('a field that cannot be stored leaves the others (%#)', async (bad) => {
  const { world, claims } = await threeClaims({
    fields: ({ context: { country } }) => ({ title: country === 'FR' ? (bad as string) : 'a', country }),
  });
  expect(await world.ids(claims.list({ where: { country: 'FR' } }))).toEqual(['2']);
  expect(world.logs).toMatchObject([{ code: 'ENTITY_INVALID', text: expect.stringContaining('"title"') }]);
  expect(await world.settle(claims.count({ where: { title: 'a' } }))).toMatchObject({ total: 2, unknown: 1 });
});

test.for(['list', 'count'])('an empty %s warns of a state that the machine lacks', async (method) => {
  const { world, claims } = await threeClaims({});
  for (const state of ['review.second', 'second'])
    await (method === 'list' ? world.ids(claims.list({ state })) : world.settle(claims.count({ state })));
  expect(world.logs).toMatchObject([{ code: 'ENTITY_INVALID', text: expect.stringContaining('no state "second"') }]);
});

test('does not take a new entity without states for an old one', async () => {
  const world = new TestInstances();
  const accounts = await world.open('a', createMachine({ id: 'account' }));
  await world.clock.advance(1_000);
  const { updatedAt } = await world.settle(accounts.get('1').create());
  expect((await world.settle(accounts.list().next())).value).toMatchObject({ updatedAt, enteredAt: undefined });
});
