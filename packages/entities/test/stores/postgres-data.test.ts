/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { lacksPostgres, type PostgresServer, postgresPool, startPostgresServer } from '@synod/test-support/postgres';
import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { createMachine } from 'xstate';
import { groupRows } from '../../src/catalog/rows.ts';
import type { EntityStore, StorePart } from '../../src/contract/store.ts';
import { entities } from '../../src/index.ts';
import { postgresStore } from '../../src/stores/postgres/index.ts';
import {
  assignment,
  DETAILS,
  entityWrite,
  historyRows,
  MEMBER,
  numberedIds,
  openOrders,
  startStoreSystem,
} from './support.ts';

let server: PostgresServer;
let admin: pg.Pool;

const NOT_EMPTY = { code: 'ENTITY_STORE_NOT_EMPTY' };

const storeOf = (schema = 'synod', pool = postgresPool(server.url)) =>
  postgresStore(pool, { schema }) as Required<EntityStore>;

async function collect(parts: AsyncIterable<StorePart>): Promise<StorePart[]> {
  const all: StorePart[] = [];
  for await (const part of parts) all.push(part);
  return all;
}

/** Text is faster to compare than bytes. */
const contentOf = (parts: StorePart[]) =>
  parts.flatMap((part): object[] =>
    part.type === 'table'
      ? [part]
      : (part.type === 'rows' ? part.rows : part.records).map((each) => ({
          ...each,
          data: Buffer.from(each.data).toString('hex'),
        })),
  );

async function* smallDump(then = async () => {}): AsyncGenerator<StorePart> {
  yield { type: 'table', name: 'order', shards: 4, version: 3 };
  yield { type: 'rows', rows: [{ ...entityWrite('x'), data: new Uint8Array(1) }] };
  await then();
}

function testDump(): void {
  test('a dump shows one moment of all kinds in small parts, and a restore keeps all of it', async () => {
    const system = await startStoreSystem();
    const store = storeOf();
    const copy = storeOf('copy');
    const orders = await openOrders(store);
    const users = await store.open({ system, name: 'user', shards: 2 });
    const data = new Uint8Array(500_000);
    for (const id of numberedIds(5)) {
      const put = [...historyRows(1, 2), { sequence: 3, at: 1, record: '{}', data }];
      await orders.commit([entityWrite(id, { data, wakeAt: 7, details: DETAILS, history: { put } })]);
    }
    await users.commit([entityWrite('\x01key', { status: null, states: [] })]);
    const before = await collect(store.dump(system));
    expect(before.map(({ type }) => type).join(' ')).toBe('table rows rows history history history table rows');
    expect(contentOf(before)).toHaveLength(2 + 6 + 15);
    async function* whileWriting() {
      for await (const part of store.dump(system)) {
        await users.commit([entityWrite('late')]);
        await orders.commit([entityWrite('4', { revision: 2, history: { from: 9, put: [] } })]);
        yield part;
      }
    }
    await openOrders(copy, system, 8);
    await copy.restore(system, whileWriting());
    expect(contentOf(await collect(copy.dump(system)))).toEqual(contentOf(before));
    expect(await (await openOrders(copy)).list({ state: 'open', limit: 1 })).toMatchObject([{ details: DETAILS }]);
  });

  test('a dump gives up its connection when its reader leaves, or when the system stops', async () => {
    const system = await startStoreSystem();
    const pool = postgresPool(server.url);
    const store = storeOf('synod', pool);
    await store.restore(system, smallDump());
    for await (const _ of store.dump(system)) break;
    const abandoned = store.dump(system)[Symbol.asyncIterator]();
    await abandoned.next();
    expect(pool.totalCount).toBe(1);
    await system.shutdown();
    await expect.poll(() => pool.totalCount).toBe(0);
    await expect(abandoned.next()).rejects.toThrow('the system has stopped');
  });

  test('commits pass a dump that holds the only connection of the pool, and the dump fails when it loses that', async () => {
    const store = storeOf('synod', postgresPool(server.url, { max: 1 }));
    const table = await openOrders(store);
    const dump = store.dump(await startStoreSystem())[Symbol.asyncIterator]();
    await dump.next();
    expect(await table.commit([entityWrite('x')])).toEqual([]);
    await admin.query(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE state = 'idle in transaction'`);
    await expect(dump.next()).rejects.toMatchObject({ code: 'POSTGRES_FAILED' });
    await table.close();
  });
}

function testRestore(): void {
  test('neither a failed restore nor a dump creates the schema, and only one of two restores succeeds', async () => {
    const system = await startStoreSystem();
    const store = storeOf();
    await expect(
      store.restore(
        system,
        smallDump(() => Promise.reject(new Error('cut'))),
      ),
    ).rejects.toThrow('cut');
    expect(await collect(store.dump(system))).toEqual([]);
    expect((await admin.query(`SELECT FROM pg_namespace WHERE nspname = 'synod'`)).rowCount).toBe(0);
    const errors = await Promise.all([1, 2].map(() => store.restore(system, smallDump()).catch((error) => error)));
    expect(errors.filter(Boolean)).toMatchObject([NOT_EMPTY]);
    expect(await collect(store.dump(system))).toMatchObject([{ version: 3 }, { rows: [{ id: 'x' }] }]);
  });

  test('a restore refuses a running host, and fences a silent one', async () => {
    const system = await startStoreSystem();
    const store = storeOf();
    const table = await openOrders(store);
    let heartbeat = 0;
    let refusal: unknown;
    const beat = (leaseMs: number) =>
      table.updateOwnership({
        ...assignment(0, 0),
        member: { ...MEMBER, version: 1, leaseMs, heartbeat: ++heartbeat },
      });
    await beat(60_000);
    store.restore(system, smallDump()).catch((error) => {
      refusal = error;
    });
    await expect.poll(() => beat(60_000).then(() => refusal)).toMatchObject(NOT_EMPTY);
    await beat(100);
    await store.restore(system, smallDump());
    expect(await table.commit([entityWrite('x', { revision: 2, token: 1 })])).toEqual(['x']);
  });
}

function testScans(): void {
  test('many slow counts use two connections', async () => {
    const pool = postgresPool(server.url);
    const table = await openOrders(storeOf('synod', pool));
    const locker = await admin.connect();
    onTestFinished(() => locker.release(true));
    await locker.query('BEGIN; LOCK synod.entities');
    const counts = Promise.all(numberedIds(20).map(() => groupRows(table, {})));
    await expect.poll(async () => (await admin.query('SELECT FROM pg_locks WHERE NOT granted')).rowCount).toBe(2);
    await locker.query('COMMIT');
    expect([(await counts).length, pool.totalCount]).toEqual([20, 2]);
  });

  test('the groups stay bounded if each entity has its own error', async () => {
    const table = await openOrders(storeOf());
    await admin.query(`INSERT INTO synod.entities
      SELECT 1, 0, 1, NULL, 7, n, 'parked', '{open}', '', n, ARRAY[n], 1, 'no card ' || n FROM generate_series(1, 10050) n`);
    for (const each of [table, { list: table.list }]) {
      const groups = await groupRows(each, { status: 'parked' });
      expect(groups.length).toBe(10_001);
      expect(groups.filter(({ count }) => count > 1)).toMatchObject([
        { count: 50, details: { error: '(other errors)' } },
      ]);
    }
  });
}

function testViews(): void {
  test('the SQL of the manual finds sums and an approver, and lists use its index', async () => {
    const manual = readFileSync(new URL('../../../docs/reference/postgres.md', import.meta.url), 'utf8');
    const [sums = '', approver = '', index = ''] = manual.split('## Views')[1]?.match(/(?<=```sql)[^`]+/g) ?? [];
    const machine = createMachine({
      context: ({ input }) => input as { country: string; total: number },
      initial: 'review',
      states: { review: { on: { APPROVE: 'approved' } }, approved: {} },
    });
    const pool = postgresPool(server.url, { idleTimeoutMillis: 100 });
    const options = { system: await startStoreSystem(), store: postgresStore(pool), name: 'claim', historyMs: 1e9 };
    const claims = await entities({ ...options, machine, uncheckedShape: true, fields: ({ context }) => context });
    for (const total of [15, 16, 17]) await claims.get(`${total}`).create({ country: 'UK', total });
    for (const by of ['ann', 'bob']) await claims.get('17').send({ type: 'APPROVE' }, { by });
    expect((await admin.query(sums)).rows).toEqual([{ country: 'UK', total: '31' }]);
    expect((await admin.query(approver)).rows).toEqual([{ at: expect.any(Date), approver: 'ann' }]);
    await admin.query(`INSERT INTO synod.entities SELECT 1, 0, 1, NULL, 7, 'x' || n, 'done', '{}', '', 1, '{}', 1, NULL,
      '{"country": "FR"}' FROM generate_series(1, 2000) n`);
    for (const sql of [index, 'ANALYZE synod.entities']) await admin.query(sql);
    expect((await claims.list({ where: { country: 'UK' } }).next()).value).toMatchObject({ fields: { total: 15 } });
    await claims.close();
    const used = `SELECT FROM pg_stat_user_indexes WHERE indexrelname = 'entities_country' AND idx_scan > 0`;
    await expect.poll(async () => (await admin.query(used)).rowCount).toBe(1);
  });
}

describe.skipIf(lacksPostgres)('the data of the PostgreSQL store', { tags: ['exhaustive'] }, () => {
  beforeAll(async () => {
    server = await startPostgresServer({ settings: { fsync: 'off', default_transaction_isolation: 'serializable' } });
    admin = new pg.Pool({ connectionString: server.url }).on('error', () => {});
  });
  beforeEach(async () => void (await admin.query('DROP SCHEMA IF EXISTS synod, copy CASCADE')));
  afterAll(async () => {
    await admin?.end();
    await server?.close();
  });

  testDump();
  testRestore();
  testScans();
  testViews();
});
