import { describe, expect, expectTypeOf, test, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import { groupRows, searchPages } from '../src/catalog/rows.ts';
import { type EntitiesOptions, type EntityTable, entities } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';
import { startStoreSystem } from './stores/support.ts';
import { CustomStore } from './upgrade/custom-store.ts';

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
    await expect(Object(claims).summary({ where: query })).rejects.toMatchObject({ code: 'OPTION_UNKNOWN' });
  }
});

test('a query computes a new field, wakes no entity, and loads none after migrateAll', async () => {
  const { world, deploy } = await threeClaims({});
  const claims = await deploy({ fields });
  const query = { where: { country: 'UK' } };
  expect(await world.ids(claims.list(query))).toEqual(['0', '1']);
  expect(await world.ids(claims.list({ ...query, after: '0' }))).toEqual(['1']);
  expect(claims.status().active).toBe(0);
  await world.settle(claims.get('1').send({ type: 'PASS' }));
  expect(await world.ids(claims.list(query))).toEqual(['0', '1']);
  expect(await world.settle(claims.count(query))).toMatchObject({ total: 2, states: { 'review.second': 1 } });
  expect(await world.settle(claims.migrateAll())).toEqual({ checked: 3, migrated: 2, failed: 0 });
  const load = vi.spyOn(world.tables.get('claim') as EntityTable, 'load');
  expect(await world.ids(claims.list(query))).toEqual(['0', '1']);
  expect([load.mock.calls, world.logs]).toEqual([[], []]);
});

test('a query finds what a host without its field has stored since the last one', async () => {
  const { world, claims } = await threeClaims({ fields });
  const query = { where: { country: 'UK' } };
  const client = await world.open('c', machine, { fields, host: false });
  for (const each of [claims, client]) expect(await world.ids(each.list(query))).toEqual(['0', '1']);
  const old = await world.open('b', machine, {});
  await world.until(() => old.status().shards > 0);
  const ids = range(10).map((at) => `new${at}`);
  await world.settle(Promise.all(ids.map((id) => old.get(id).create({ country: 'UK' }))));
  for (const each of [claims, client]) expect(await world.ids(each.list(query))).toEqual(['0', '1', ...ids]);
});

test('a query that cannot compute a field fails, and names the entity', async () => {
  const { world, deploy } = await threeClaims({});
  const query = { where: { country: 'UK' } };
  const failing: Options['fields'] = ({ context }) => (context.country === 'FR' ? JSON.parse('') : fields({ context }));
  const claims = await deploy({ fields: failing });
  const error = { code: 'ENTITY_QUERY_INCOMPLETE', message: expect.stringMatching(/"?2"? by .*"country".*JSON/) };
  await expect(world.settle(claims.list(query).next())).rejects.toMatchObject(error);
  await expect(world.settle(claims.count(query))).rejects.toMatchObject(error);
  expect(await world.ids(claims.list({ state: 'review' }))).toHaveLength(3);
  await world.settle(claims.get('2').send({ type: 'MOVE' }));
  await world.settle(claims.get('0').send({ type: 'PASS' }));
  expect(await world.ids(claims.list(query))).toEqual(['0', '1']);
  const script = await world.open('c', machine, { host: false });
  await expect(world.ids(script.list(query))).rejects.toThrow('migrateAll');
});

test('a step for which fields throws fails, and stores nothing', async () => {
  const failing: Options['fields'] = ({ context }) => (context.country === 'DE' ? JSON.parse('') : fields({ context }));
  const { world, claims } = await threeClaims({ fields: failing });
  const refused = { definite: true, message: expect.stringContaining('The option fields has failed') };
  await expect(world.settle(claims.get('new').create({ country: 'DE' }))).rejects.toMatchObject(refused);
  await expect(world.settle(claims.get('0').send({ type: 'MOVE' }))).rejects.toMatchObject(refused);
  await world.settle(claims.get('0').send({ type: 'PASS' }));
  expect(await world.ids(claims.list({ where: { country: 'UK' } }))).toEqual(['0', '1']);
  expect(await world.ids(claims.list())).toHaveLength(3);
});

describe('a changed field', () => {
  const lowerCase: Options['fields'] = ({ context }) => ({ country: context.country.toLowerCase(), due: null });
  const query = { where: { country: 'uk' } };

  test('asks for a new version, until another instance has renewed the last row', async () => {
    const { world, deploy } = await threeClaims({ fields });
    const claims = await deploy({ fields: lowerCase });
    const error = { code: 'ENTITY_QUERY_INCOMPLETE', message: expect.stringContaining('version: 2') };
    await world.clock.advance(100);
    expect(world.logs).toMatchObject([{ code: error.code, text: error.message }]);
    await world.settle(claims.get('0').send({ type: 'PASS' }));
    await expect(world.ids(claims.list(query))).rejects.toMatchObject(error);
    await expect(world.ids(claims.list({ orderBy: { field: 'country' } }))).rejects.toMatchObject(error);
    expect(await world.ids(claims.list({ where: { due: null } }))).toHaveLength(3);
    await world.settle((await world.open('c', machine, { fields: lowerCase, host: false })).migrateAll());
    expect(await world.ids(claims.list(query))).toEqual(['0', '1']);
  });

  test('is found in an entity that a host of the earlier version has stored since the last query', async () => {
    const world = new TestInstances();
    const old = await world.open('a', machine, { fields });
    await world.settle(old.get('0').create({ country: 'uk' }));
    await world.clock.advance(100_000);
    const client = await world.open('c', machine, { fields: lowerCase, version: 2, host: false });
    expect(await world.ids(client.list(query))).toEqual(['0']);
    await world.settle(old.get('1').create({ country: 'UK' }));
    expect(await world.ids(client.list(query))).toEqual(['0', '1']);
  });

  test.each([{}, { migrate: { 1: {} } }])('is found beyond the sample under a new version, with %j', async (more) => {
    const world = new TestInstances();
    const old = await world.open('a', machine, { fields });
    const create = (at: number) => old.get(`${1_000 + at}`).create({ country: at < 148 ? 'fr' : 'UK' });
    await world.settle(Promise.all(range(150).map(create)));
    await world.shutdown('a');
    const claims = await world.open('a', machine, { fields: lowerCase, version: 2, ...more });
    expect(await world.ids(claims.list(query))).toEqual(['1148', '1149']);
    const load = vi.spyOn(world.tables.get('claim') as EntityTable, 'load');
    expect((await world.settle(claims.count(query))).total).toBe(2);
    expect(load.mock.calls.flatMap(([ids]) => ids)).toEqual(['1148', '1149']);
    expect((await world.ids(claims.list({ orderBy: { field: 'country' } }))).slice(-2)).toEqual(['1148', '1149']);
  });

  test.each([{}, { migrate: { 1: {} } }])('is computed under a new version, with %j', async (more) => {
    const { world, deploy } = await threeClaims({ fields });
    const claims = await deploy({ fields: lowerCase, version: 2, ...more });
    expect(await world.ids(claims.list(query))).toEqual(['0', '1']);
    expect(await world.ids(claims.list({ where: { country: 'UK' } }))).toEqual([]);
    expect([(await world.settle(claims.count(query))).total, world.logs]).toEqual([2, []]);
  });
});

test('migrateAll records its caller, and counts the entities whose fields fail', async () => {
  const { world, deploy } = await threeClaims({ historyMs: 1e6 });
  const failing: Options['fields'] = ({ context }) => (context.country === 'FR' ? JSON.parse('') : {});
  const claims = await deploy({ historyMs: 1e6, fields: failing, version: 2, migrate: { 1: {} } });
  expect(await world.settle(claims.migrateAll({ by: 'ann' }))).toEqual({ checked: 3, migrated: 2, failed: 1 });
  const { value } = await world.settle(claims.get('0').history({ last: 1 }).next());
  expect(value).toMatchObject({ kind: 'migrated', by: 'ann' });
});

test('migrateAll on a client lists each page once, and learns from the owners whose fields fail', async () => {
  const { world, deploy } = await threeClaims({});
  const failing: Options['fields'] = ({ context }) => (context.country === 'FR' ? JSON.parse('') : {});
  const options = { fields: failing, version: 2, migrate: { 1: {} } };
  await deploy(options);
  const script = await world.open('c', machine, { ...options, host: false });
  const list = vi.spyOn(world.tables.get('claim') as EntityTable, 'list');
  expect(await world.settle(script.migrateAll())).toEqual({ checked: 3, migrated: 2, failed: 1 });
  expect(list).toHaveBeenCalledTimes(1);
});

test.each([{ version: 1 }, { lacks: ['country'] }])('a search for %j in pages lists each row once', async (filter) => {
  const details = { updatedAt: 0, enteredAt: [], version: 1, error: null, fields: null };
  const rows = range(2_050).map((at) => ({ id: `${at + 1}`, status: 'active' as const, states: [], details }));
  const listed: unknown[] = [];
  const list: EntityTable['list'] = async ({ after = 0, limit }) => {
    const page = rows.slice(+after, +after + limit);
    listed.push(...page);
    return page;
  };
  const found: unknown[] = [];
  for await (const page of searchPages({ list }, filter)) found.push(...page);
  expect([found, listed.length]).toEqual([rows, rows.length]);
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
  const { world, claims } = await threeClaims({ store: new CustomStore() });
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
  expect(await world.settle(claims.count({ where: { title: 'a' } }))).toMatchObject({ total: 2 });
  if (typeof bad === 'string') expect(await world.ids(claims.list({ where: { title: bad } }))).toEqual(['2']);
});

test.for([['UK', 'IE'], new Set(['UK', 'IE'])])(
  'a query fails for a field with its value among several (%#)',
  async (both) => {
    const { world, claims } = await threeClaims({ fields });
    const where = { country: 'UK' };
    expect(await world.ids(claims.list({ where }))).toEqual(['0', '1']);
    await world.settle(claims.get('3').create({ country: both as never }));
    const incomplete = { code: 'ENTITY_QUERY_INCOMPLETE', message: expect.stringMatching(/3.* its field "country"/) };
    await expect(world.ids(claims.list({ where }))).rejects.toMatchObject(incomplete);
    await expect(world.settle(claims.count({ where }))).rejects.toMatchObject(incomplete);
    expect(await world.ids(claims.list({ where: { country: 'FR' } }))).toEqual(['2']);
    expect(await world.ids(claims.list({ where: { ...where, due: new Date(0).toJSON() } }))).toEqual([]);
  },
);

test('a list finds a field that is too large to be stored, also just after another query', async () => {
  const { world, claims } = await threeClaims({ fields });
  const where = { country: 'x'.repeat(5_000) };
  expect(await world.ids(claims.list({ where }))).toEqual([]);
  await world.settle(claims.get('3').create(where));
  expect(await world.ids(claims.list({ where }))).toEqual(['3']);
});

test.for(['list', 'count'])('%s refuses a state that the machine lacks, with the nearest one', async (method) => {
  const { world, claims } = await threeClaims({});
  const ask = (state: string) =>
    method === 'list' ? world.ids(claims.list({ state })) : world.settle(claims.count({ state }));
  await ask('review.second');
  await expect(ask('second')).rejects.toThrow('the closest name is "review.second"');
  await expect(ask('piad')).rejects.toMatchObject({
    code: 'ENTITY_INVALID',
    message: expect.stringContaining('"paid"'),
  });
});

test('does not take a new entity without states for an old one', async () => {
  const world = new TestInstances();
  const accounts = await world.open('a', createMachine({ id: 'account' }));
  await world.clock.advance(1_000);
  const { updatedAt } = await world.settle(accounts.get('1').create());
  expect((await world.settle(accounts.list().next())).value).toMatchObject({ updatedAt, enteredAt: undefined });
});
