/** @module-tag slow */

import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import * as v from 'valibot';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMachine } from 'xstate';
import { type EntityListQuery, type EntityStore, entities, type ListedEntity } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { postgresStore } from '../src/stores/postgres/index.ts';
import { replicatedStore } from '../src/stores/replicated/index.ts';
import { createEntityClient, createEntityList } from '../src/web/client/index.ts';
import { serveEntities } from '../src/web/server/index.ts';
import { range, TestInstances } from './instances.ts';
import { startStoreSystem } from './stores/support.ts';

type Job = { team: string; rank: number };

const machine = createMachine({
  types: {} as { context: Job; input: Job },
  context: ({ input }) => input,
  initial: 'new',
  states: {
    new: { always: [{ guard: ({ context }) => context.rank % 2 === 0, target: 'open' }, { target: 'paid' }] },
    open: { initial: 'early', states: { early: {} }, on: { PAY: 'paid' } },
    paid: {},
  },
});

const NEWEST = { orderBy: 'createdAt', descending: true } as const;
const TEAMS = ['red', 'green'];

/** Two of five jobs belong to one of `TEAMS`. */
async function openJobs(store: EntityStore, count: number) {
  const fields = ({ context }: { context: Job }) => context;
  const system = await startStoreSystem();
  const jobs = await entities({ system, name: 'job', machine, uncheckedShape: true, store, shards: 2, fields });
  const create = (at: number) => jobs.get(`${at}`).create({ team: TEAMS[at % 5] ?? 'blue', rank: at % 7 });
  await Promise.all(range(count).map(create));
  async function read(query: EntityListQuery, limit = Infinity) {
    const items: ListedEntity[] = [];
    for await (const item of jobs.list(query as never)) if (items.push(item) === limit) break;
    return items;
  }
  return { jobs, read };
}

const idsOf = (items: readonly { id: string }[] = []) => items.map(({ id }) => id);

const QUERIES: EntityListQuery[] = [
  { where: { team: [...TEAMS, 'red', 'none'] } },
  { state: ['open.early', 'open'] },
  { state: ['open', 'paid', 'open.early'], where: { team: TEAMS, rank: [0, 1, 2] }, enteredBefore: 9e12 },
  { state: ['paid'], where: { team: 'red' } },
  { state: [] },
  { where: { team: [], rank: 1 } },
];

async function compareWithWholeList(store: EntityStore): Promise<void> {
  const { jobs, read } = await openJobs(store, 300);
  for (const order of [{}, NEWEST, { orderBy: { field: 'rank' } }]) {
    const all = await read(order);
    for (const query of QUERIES) {
      const { state = ['open', 'paid'], where = {} } = query;
      const wanted = all.filter(
        ({ states, fields }) =>
          states.some((each) => state.includes(each)) &&
          Object.entries(where).every(([name, values]) => [values].flat().includes(fields[name])),
      );
      const first = await read({ ...query, ...order }, 7);
      const rest = await read({ ...query, ...order, after: first.at(-1)?.cursor ?? first.at(-1)?.id });
      expect(idsOf([...first, ...rest]), JSON.stringify([query, order])).toEqual(idsOf(wanted));
      expect((await jobs.count(query as never)).total).toBe(wanted.length);
    }
  }
}

const customStore: EntityStore = {
  isExclusive: true,
  async open(options) {
    const { isInByteOrder, ordered, index, ...table } = await localStore().open(options);
    return table;
  },
};

it('a custom store lists and counts by several values', () => compareWithWholeList(customStore));

describe.each([
  ['local', localStore],
  ['replicated', () => replicatedStore({ peers: [] })],
])('the %s store', (_, store) => {
  it('lists and counts by several values', () => compareWithWholeList(store()));

  it('decodes one page for each value', async () => {
    const { read } = await openJobs(store(), 500);
    const query = { where: { team: TEAMS }, ...NEWEST };
    await read(query, 20);
    const parse = vi.spyOn(JSON, 'parse');
    onTestFinished(() => parse.mockRestore());
    await read(query, 20);
    expect(parse.mock.calls.filter(([text]) => /^\[\d+,\d+,"active"/.test(text)).length).toBe(2 * 25);
  });
});

describe.skipIf(lacksPostgres)('PostgreSQL', () => {
  it('lists and counts by several values, and reads one page of the index for each', async () => {
    const { url } = await startPostgres();
    const pool = postgresPool(url);
    const admin = postgresPool(url);
    const statements: string[] = [];
    pool.on('connect', (client) => {
      const query = client.query.bind(client) as (...values: unknown[]) => unknown;
      client.query = ((first: string | { text: string }, ...rest: unknown[]) => {
        statements.push(typeof first === 'string' ? first : first.text);
        return query(first, ...rest);
      }) as never;
    });
    const { read } = await openJobs(postgresStore(pool, { schema: 'plans' }), 500);
    const query = { where: { team: TEAMS }, ...NEWEST };
    await read(query, 20);
    const indexes = "SELECT FROM pg_index WHERE indexrelid::regclass::text ^@ 'plans.entities_order' AND indisvalid";
    await expect.poll(async () => (await admin.query(indexes)).rowCount, { timeout: 30_000 }).toBe(1);
    statements.length = 0;
    await read(query, 20);
    const plans: string[] = [];
    for (const text of statements.filter((each) => each.includes("json_build_object('rows'"))) {
      const results = await admin.query(text.replace('SELECT json_build', 'EXPLAIN ANALYZE $&'));
      plans.push(JSON.stringify([results].flat().at(-1)?.rows));
    }
    const indexScan = expect.stringMatching(/Index Scan Backward using entities_order[^"]*actual [^"]*rows=25\b/);
    expect(plans).toEqual([indexScan, indexScan]);
    for (const plan of plans) expect(plan).not.toMatch(/Index Scan Backward.*Rows Removed/);
    await compareWithWholeList(postgresStore(admin));
  });
});

it('an entity counts once for the old and the new name of its state', async () => {
  const world = new TestInstances();
  const store = localStore();
  const machineIn = (initial: string) => createMachine({ id: 'job', initial, states: { [initial]: {} } });
  await world.settle((await world.open('a', machineIn('open'), { store })).get('1').create());
  await world.shutdown('a');
  const migrate = { 1: { states: { open: 'review' } } };
  const jobs = await world.open('a', machineIn('review'), { store, version: 2, migrate });
  const query = { state: ['open', 'review'] };
  expect([await world.ids(jobs.list(query)), (await world.settle(jobs.count(query))).total]).toEqual([['1'], 1]);
});

it('refuses too many combinations, and a value that no field can have', async () => {
  const { read } = await openJobs(localStore(), 5);
  expect(await read({ where: { rank: range(100) } })).toHaveLength(5);
  const wheres = [{ rank: range(51), team: TEAMS }, { team: [undefined] }, { team: [TEAMS] }, { team: [], rank: {} }];
  for (const query of [...wheres.map((where) => ({ where })), { state: [undefined] }, { state: [], status: 'on' }])
    await expect(read(query as never), JSON.stringify(query)).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
});

it('a served list is live, and a page cannot widen it', async () => {
  const { jobs } = await openJobs(localStore(), 7);
  const api = serveEntities(jobs, {
    caller: () => 'ann',
    view: ({ context }) => context,
    lists: {
      mine: () => ({ where: { team: TEAMS }, state: ['open', 'new'], orderBy: { field: 'rank' } }),
      one: { params: v.any(), query: (_: string, params: unknown) => ({ where: { team: Object(params).team } }) },
    },
  });
  const get = (search: string) => api(new Request(`http://localhost/jobs/-?${search}`));
  expect(idsOf((await (await get('list=mine&where={"team":["blue"]}')).json()).items)).toEqual(['0', '6']);
  expect(idsOf((await (await get('list=one&params={"team":"red"}')).json()).items)).toEqual(['0', '5']);
  expect((await get('list=one&params={"team":["red","blue"]}')).status).toBe(500);

  const client = createEntityClient<typeof api>('http://localhost/jobs', {
    fetch: (url, init) => api(new Request(url, init)),
  });
  const list = createEntityList(client, 'mine');
  onTestFinished(list.subscribe(() => {}));
  const shows = (...ids: string[]) => expect.poll(() => idsOf(list.getState().items), { timeout: 20_000 }).toEqual(ids);
  await shows('0', '6');
  await jobs.get('blue').create({ team: 'blue', rank: 2 });
  await jobs.get('green').create({ team: 'green', rank: 2 });
  await jobs.get('0').send({ type: 'PAY' });
  await shows('green', '6');
});
