/** @module-tag slow */

import { expect, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { cursorOf } from '../src/catalog/cursors.ts';
import { orderedPages } from '../src/catalog/ordered-rows.ts';
import type {
  EntitiesOptions,
  EntityListQuery,
  EntityStore,
  EntitySummary,
  EntityTable,
  ListedEntity,
} from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { range, TestInstances } from './instances.ts';
import { DETAILS } from './stores/support.ts';

const machineOf = (initial: string) =>
  createMachine({
    id: 'run',
    context: ({ input }) => ({ total: input as number }),
    initial,
    states: { [initial]: {} },
    on: { CLEAR: { actions: assign({ total: -1 }) } },
  });

const fields: EntitiesOptions['fields'] = ({ context }) => ({ total: context.total });

const storeWith = (change: (table: EntityTable) => EntityTable): EntityStore => ({
  isExclusive: true,
  open: (options) => localStore().open(options).then(change),
});

/** A store that knows no order, and lists only some columns. */
const customStore = (columnsOf: (row: EntitySummary) => EntitySummary) =>
  storeWith(({ ordered, keepsCreationTimes, ...table }) => ({
    ...table,
    list: async (query) => (await table.list(query)).map(columnsOf),
  }));

const STORES = {
  local: localStore(),
  custom: customStore(({ details, ...row }) => ({
    ...row,
    ...(details && { details: { ...details, createdAt: undefined } }),
  })),
  'custom without details': customStore(({ details, ...row }) => row),
};

/** Creates the entities one after another, with falling totals. */
async function createRuns(ids: readonly string[], first: Partial<EntitiesOptions> = {}) {
  const world = new TestInstances();
  const options = { store: localStore(), fields, ...first };
  let runs = await world.open('a', machineOf('open'), options);
  const later = <T>(call: () => Promise<T>) => world.settle(world.sleep(2).then(call));
  for (const [at, id] of ids.entries()) await later(() => runs.get(id).create(100 - at));
  const read = (query: EntityListQuery) =>
    later(async () => {
      const list = runs.list(query);
      const items: ListedEntity[] = [];
      for await (const item of list) items.push(item);
      return { items, ids: items.map(({ id }) => id) };
    });
  async function deploy(state: string, next: Partial<EntitiesOptions>) {
    await world.shutdown('a');
    runs = await world.open('a', machineOf(state), { ...options, ...next });
    return runs;
  }
  return { world, runs, later, read, deploy };
}

test.for(Object.entries(STORES))(
  'times order a list, and a new entity under an old id is new (%s)',
  async ([, store]) => {
    const { runs, later, read } = await createRuns(['c', 'a\0', 'd', 'b'], { store });
    const { items } = await read({ orderBy: 'createdAt' });
    await later(() => runs.get('a\0').delete());
    const { updatedAt } = await later(() => runs.get('a\0').create(0));
    await later(() => runs.get('c').send({ type: 'CLEAR' }));
    expect((await read({ orderBy: 'createdAt', after: items[1]?.cursor })).ids).toEqual(['d', 'b', 'a\0']);
    expect((await read({ orderBy: 'updatedAt' })).ids).toEqual(['d', 'b', 'a\0', 'c']);
    expect((await read({ orderBy: 'createdAt', descending: true })).items).toMatchObject([
      { id: 'a\0', createdAt: updatedAt },
      { id: 'b' },
      { id: 'd' },
      { id: 'c', createdAt: items[0]?.updatedAt },
    ]);
  },
);

test.for(['local', 'custom'] as const)('pages follow a renamed state and a rollback (%s)', async (kind) => {
  const ids = range(90).map(String);
  const { later, read, deploy } = await createRuns(ids, { store: STORES[kind] });
  const runs = await deploy('review', { version: 2, migrate: { 1: { states: { open: 'review' } } } });
  const moved = ids.filter((_, at) => at % 3 === 0);
  for (const id of moved) await later(() => runs.get(id).send({ type: 'CLEAR' }));
  const newest = { orderBy: 'createdAt', descending: true } as const;
  expect(await read({ state: 'review', ...newest })).toMatchObject({ ids: ids.toReversed() });
  expect(await read({ state: 'review', orderBy: { field: 'total' } })).toMatchObject({
    ids: [...moved.toSorted(), ...ids.filter((id) => !moved.includes(id)).reverse()],
  });
  await deploy('open', {});
  expect((await read({ status: 'parked', ...newest })).ids).toEqual(moved.toReversed());
});

test('a wrong order, field or cursor is refused, and builds no index', async () => {
  const calls: unknown[] = [];
  const store = storeWith((table) => ({ ...table, ordered: async (query) => void calls.push(query) }));
  const { read } = await createRuns(['a'], { store });
  const cursor = (await read({ orderBy: 'createdAt' })).items[0]?.cursor ?? '';
  const order = { by: 'createdAt', isDescending: false } as const;
  const forged = [
    cursorOf('other', order, { id: 'a', value: 1 }),
    cursorOf('run', order, { id: '', value: 1 }),
    ...['1', 1.5, null].map((value) => cursorOf('run', order, { id: 'a', value })),
  ];
  const queries = [
    ...['total', null, {}, { field: 'totl' }, { field: 'total', descending: true }].map((orderBy) => ({ orderBy })),
    ...['a', '', 1, null, cursor.slice(0, -1), ...forged].map((after) => ({ orderBy: 'createdAt', after })),
    ...[{ descending: 'yes' }, { where: { totl: 1 } }].map((more) => ({
      orderBy: 'createdAt',
      ...more,
    })),
    { orderBy: 'createdAt', descending: true, after: cursor },
    { orderBy: 'updatedAt', after: cursor },
    { descending: true },
  ];
  for (const query of queries)
    await expect(read(query as never), JSON.stringify(query)).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
  await expect(read({ orderBy: 'createdAt', desc: true } as never)).rejects.toMatchObject({ code: 'OPTION_UNKNOWN' });
  expect(calls).toMatchObject([{ limit: 25, mayIndex: true }]);
});

test('a list by a new field has the same order and cursors before and after migrateAll', async () => {
  const { world, later, read, deploy } = await createRuns(['a', 'b', 'c'], { fields: () => ({}) });
  const runs = await deploy('open', { fields });
  await later(() => runs.get('b').send({ type: 'CLEAR' }));
  const query = { orderBy: { field: 'total' }, descending: true };
  const before = await read(query);
  expect([before.ids, world.logs]).toEqual([['a', 'c', 'b'], []]);
  expect((await read({ ...query, after: before.items[0]?.cursor })).ids).toEqual(['c', 'b']);
  await later(() => runs.migrateAll());
  expect(await read(query)).toEqual(before);
});

test('a list without an index continues over several scans', async () => {
  const rows = range(21_000).map((at) => {
    const details = { ...DETAILS, updatedAt: (at * 11) % 21_000 };
    return { id: `${at + 1}`, status: 'done' as const, states: [], details };
  });
  const list: EntityTable['list'] = async ({ after = 0, limit }) => rows.slice(+after, +after + limit);
  const query = { filter: {}, order: { by: 'updatedAt', isDescending: false }, mayIndex: false } as const;
  const times: unknown[] = [];
  for await (const page of orderedPages({ list }, { keepsCreationTimes: true } as never, query))
    times.push(...page.map(({ details }) => details?.updatedAt));
  expect(times).toEqual(range(21_000));
});

test.for([
  { mayIndex: true, pages: 33 },
  { mayIndex: false, pages: 8 },
])('asks the store for $pages pages of a long list with mayIndex: $mayIndex', async ({ mayIndex, pages }) => {
  const rows = range(30_000).map((at): EntitySummary => ({ id: `${at + 1}`, status: 'active', states: [] }));
  const ordered: EntityTable['ordered'] = async ({ after, limit }) =>
    rows.slice(Number(after?.id ?? 0)).slice(0, limit);
  const query = { filter: {}, order: { by: 'updatedAt', isDescending: false }, mayIndex } as const;
  const found = await Array.fromAsync(orderedPages({ list: async () => [], ordered }, {} as never, query));
  expect([found.length, found.flat().length]).toEqual([pages, rows.length]);
});
