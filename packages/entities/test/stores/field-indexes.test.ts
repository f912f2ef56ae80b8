/** @module-tag slow */

import { randomBytes } from 'node:crypto';
import { createSystem, createVirtualClock } from '@synod/runtime';
import { SEED } from '@synod/test-support/few';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { lacksPostgres, type PostgresServer, postgresPool, startPostgresServer } from '@synod/test-support/postgres';
import { VirtualTime } from '@synod/test-support/virtual-time';
import fc from 'fast-check';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { groupRows, pagesOfRows } from '../../src/catalog/rows.ts';
import type { EntityFields, EntityTable, EntityWrite } from '../../src/contract/store.ts';
import { localStore } from '../../src/stores/local/index.ts';
import { postgresSchema, postgresStore } from '../../src/stores/postgres/index.ts';
import { replicatedStore } from '../../src/stores/replicated/index.ts';
import { DETAILS, entityWrite, numberedIds, onDisk, openOrders, startStoreSystem } from './support.ts';

const IDS = ['\x011', '\uffff', '😀', ...numberedIds(700)];
const NAMES = ['customer', 'constructor'];
const CUSTOMERS = ['ann', '1', 1, null, `é'"\\`];
const withFields = (fields: EntityFields) => ({ details: { ...DETAILS, fields } });

const randomChange = fc.record({
  id: fc.constantFrom(...IDS),
  kind: fc.constantFrom('write', 'write', 'write', 'write', 'delete', 'tombstone', 'no details', 'refused'),
  state: fc.constantFrom('open', 'paid'),
  fields: fc.record(
    { customer: fc.constantFrom(...CUSTOMERS), constructor: fc.boolean() },
    { requiredKeys: [], noNullPrototype: true },
  ),
});

/** The rows that a store must hold. */
class Model {
  readonly rows = new Map<string, EntityWrite>();
  #seed = SEED - 1;

  async change(table: EntityTable, count = 100): Promise<void> {
    const changes = fc.sample(randomChange, { seed: ++this.#seed, numRuns: count, unbiased: true });
    const writes = [...new Map(changes.map((change) => [change.id, change])).values()].map(
      ({ id, kind, state, fields }) =>
        entityWrite(id, {
          revision: (this.rows.get(id)?.revision ?? 0) + (kind === 'refused' ? 2 : 1),
          states: [state],
          ...(kind !== 'no details' && withFields(fields)),
          ...(kind === 'delete' && { data: null }),
          ...(kind === 'tombstone' && { status: null }),
        }),
    );
    const refused = await table.commit(writes);
    for (const write of writes.filter(({ id }) => !refused.includes(id)))
      write.data ? this.rows.set(write.id, write) : this.rows.delete(write.id);
  }

  async compare(table: EntityTable): Promise<void> {
    const rows = [...this.rows.values()].filter(({ status }) => status);
    rows.sort((a, b) => Buffer.from(a.id).compare(Buffer.from(b.id)));
    for (const [at, customer] of CUSTOMERS.entries()) {
      const where = { customer, ...(at % 2 === 1 && { constructor: true }) } as EntityFields;
      const state = at > 2 ? 'paid' : undefined;
      const found: string[] = [];
      for await (const page of pagesOfRows(table, { where, state }, undefined, 16))
        found.push(...page.map(({ id }) => id));
      const wanted = rows.filter(
        ({ states, details }) =>
          (!state || states.includes(state)) &&
          Object.keys(where).every((name) => details?.fields?.[name] === where[name]),
      );
      expect(found).toEqual(wanted.map(({ id }) => id));
    }
    const lacking = rows.filter(({ details }) => !NAMES.every((name) => Object.hasOwn(details?.fields ?? {}, name)));
    const groups = await groupRows(table, { lacks: NAMES });
    expect(groups.reduce((sum, { count }) => sum + count, 0)).toBe(lacking.length);
  }

  /** Writes and compares while the reader's indexes are being built, and afterwards. */
  async run(writer: EntityTable, reader = writer): Promise<void> {
    for (let round = 0; round < 4; round++) {
      for (const name of NAMES) reader.index?.(name);
      await this.change(writer);
      await this.compare(reader);
    }
  }
}

/** Only an index lets `list` leave out rows. */
const expectIndex = async (table: EntityTable) =>
  expect(await table.list({ hint: { where: { customer: 'nobody' } }, limit: 1 })).toEqual([]);

test('indexed lists of the local store equal those of a Map, also after restarts', async () => {
  const model = new Model();
  const system = await startStoreSystem(onDisk());
  for (let start = 0; start < 3; start++) {
    const table = await openOrders(localStore(), system);
    await model.change(table, 700);
    await model.run(table);
    await expectIndex(table);
    await table.close();
  }
});

class Cluster extends VirtualTime {
  readonly clock = createVirtualClock();
  cut = '';
  readonly nodes = new MemoryNodes({
    clock: this.clock,
    route: ({ from, to }, deliver) => {
      if (![from, to].some((address) => this.cut && address.endsWith(`@${this.cut}`))) this.clock.setTimer(deliver, 1);
    },
  });
  #starts = 0;

  async start(node: string) {
    const system = await this.settle(this.nodes.start(node, { seed: ++this.#starts }));
    const store = replicatedStore({ peers: [...'abc'.replace(node, '')], raft: { snapshotBytes: 16_384 } });
    const table = await this.settle(openOrders(store, system));
    return { node, table, status: () => store.status().order };
  }
}

test('indexed lists of a replica equal those of a Map after a lost write, a copy and a restart', async () => {
  const model = new Model();
  const cluster = new Cluster();
  onTestFinished(async () => {
    for (const node of 'abc') await cluster.settle(cluster.nodes.kill(node));
  });
  const replicas = [await cluster.start('a'), await cluster.start('b'), await cluster.start('c')] as const;
  for (const { table } of replicas) await cluster.settle(model.run(replicas[0].table, table));
  for (const changes of [1, 15]) {
    const leader = replicas.find(({ node, status }) => status()?.leader === node) ?? expect.fail('no leader');
    const other = replicas.find((replica) => replica !== leader) ?? leader;
    await cluster.settle(expectIndex(leader.table));
    cluster.cut = leader.node;
    // The old leader rehearses this write, which never commits.
    const lost = [...model.rows.values()].map((row) => ({ ...row, revision: row.revision + 1, data: null }));
    await cluster.settle(expect(leader.table.commit(lost.slice(0, 50))).rejects.toThrow());
    for (let left = changes; left > 0; left--) await cluster.settle(model.change(other.table, 10 * changes));
    cluster.cut = '';
    await cluster.clock.advance(10_000);
    await cluster.settle(model.compare(leader.table));
    await cluster.settle(model.run(other.table, leader.table));
    await cluster.settle(expectIndex(leader.table));
  }
  await cluster.settle(cluster.nodes.kill('c'));
  const { table } = await cluster.start('c');
  await cluster.settle(model.run(replicas[0].table, table));
  await cluster.settle(expectIndex(table));
});

describe.skipIf(lacksPostgres)('PostgreSQL', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgresServer();
  });
  afterAll(() => server.close());

  const sql = async (text: string) => (await postgresPool(server.url).query(text)).rows;

  async function open(schema: string, url = server.url) {
    const log: string[] = [];
    const system = await createSystem({ node: 'a', log: ({ code, text }) => void log.push(`${code} ${text}`) });
    const pool = postgresPool(url, { max: 1 });
    const table = await openOrders(postgresStore(pool, { schema }), system);
    onTestFinished(() => table.close().then(() => system.shutdown()));
    return { table, log, pool };
  }

  /** Asks for the index of `field` until the schema's indexes of fields have this validity. */
  async function untilIndexes(schema: string, tables: EntityTable[], field: string, wanted: boolean[]) {
    const admin = postgresPool(server.url);
    await vi.waitFor(async () => {
      for (const table of tables) table.index?.(field);
      const { rows } = await admin.query(`SELECT indisvalid FROM pg_index
        WHERE indrelid = '${schema}.entities'::regclass AND indexprs IS NOT NULL`);
      expect(rows.map(({ indisvalid }) => indisvalid)).toEqual(wanted);
    }, 20_000);
  }

  test('two instances create one index, which changes no list and refuses no long value', async () => {
    const model = new Model();
    const a = await open('two');
    const b = await open('two');
    await untilIndexes('two', [a.table, b.table], 'customer', [true]);
    await model.run(a.table);
    const customer = randomBytes(2_000).toString('hex');
    expect(await a.table.commit([entityWrite('long', withFields({ customer }))])).toEqual([]);
    expect(await b.table.search?.({ where: { customer }, limit: 2 })).toMatchObject([{ id: 'long' }]);
    expect([...a.log, ...b.log]).toEqual([]);
  });

  test('a waiting build holds up no commit and no shutdown, and its invalid index is repaired', async () => {
    const a = await open('crash');
    const b = await open('crash');
    const blocker = await postgresPool(server.url).connect();
    await blocker.query('BEGIN; LOCK crash.entities IN ROW EXCLUSIVE MODE');
    await untilIndexes('crash', [a.table], 'customer', [false]);
    await new Model().run(a.table);
    await a.table.close();
    await vi.waitFor(() => expect(a.pool.idleCount).toBe(a.pool.totalCount));
    await sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_progress_create_index`);
    blocker.release(true);
    await untilIndexes('crash', [b.table], 'customer', [true]);
  });

  test("a role that does not own the table logs SQL that works, unless the app's index exists", async () => {
    await sql(`${postgresSchema('owned')} CREATE ROLE app LOGIN PASSWORD '${new URL(server.url).password}';
      GRANT USAGE ON SCHEMA owned TO app; GRANT ALL ON ALL TABLES IN SCHEMA owned TO app;
      GRANT ALL ON ALL SEQUENCES IN SCHEMA owned TO app;
      CREATE INDEX ON owned.entities (set_id, (fields->'country'), id)`);
    const { table, log } = await open('owned', server.url.replace('//postgres:', '//app:'));
    for (const field of ['country', "o'dd"]) table.index?.(field);
    await vi.waitFor(() => expect(log).toEqual([expect.stringMatching(/^POSTGRES_INDEX_NEEDED .*"o'dd"/)]), 20_000);
    for (const statement of log[0]?.split('owner: ')[1]?.split('; ') ?? []) await sql(statement);
    await untilIndexes('owned', [], '', [true, true]);
  });
});
