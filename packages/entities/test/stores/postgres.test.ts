/** @module-tag slow */
/** @module-tag core */

import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import {
  lacksPgbouncer,
  lacksPostgres,
  type PostgresServer,
  postgresPool,
  startPgbouncer,
  startPostgresServer,
} from '@synod/test-support/postgres';
import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test } from 'vitest';
import { postgresSchema, postgresStore } from '../../src/stores/postgres/index.ts';
import { testStoreContract } from './contract.ts';
import { testHistoryContract } from './history-contract.ts';
import { testQueryContract } from './query-contract.ts';
import {
  ALL_DUE,
  assignment,
  entityWrite,
  MEMBER,
  numberedIds,
  openOrders,
  revisionOf,
  SHARDS,
  startStoreSystem,
} from './support.ts';

let server: PostgresServer;
let admin: pg.Pool;

/** The server settings that are most likely to break the store. */
const settings = {
  default_transaction_isolation: 'serializable',
  synchronous_commit: 'off',
  wal_writer_delay: '10s',
  bytea_output: 'escape',
  autovacuum: 'off',
};

const open = (url = server.url, config: pg.PoolConfig = {}) => openOrders(postgresStore(postgresPool(url, config)));

async function openPairs(url: string, config: pg.PoolConfig = {}) {
  const system = await startStoreSystem();
  const store = postgresStore(postgresPool(url, config));
  const table = (name: string) => store.open({ system, name, shards: SHARDS });
  return (name: string) => Promise.all([table(name), table(name)]);
}

/** A proxy to the server. `forward` selects the bytes of a client that the server gets. */
async function startProxy() {
  const sockets: Socket[] = [];
  const listener = createServer((client) => {
    const upstream = connect(server.port, '127.0.0.1');
    sockets.push(client, upstream);
    for (const socket of [client, upstream]) socket.on('error', () => {});
    client.on('data', (bytes: Buffer) => upstream.write(proxy.forward(bytes)));
    upstream.pipe(client);
  }).listen(0, '127.0.0.1');
  await once(listener, 'listening');
  const proxy = {
    url: server.url.replace(`:${server.port}/`, `:${(listener.address() as AddressInfo).port}/`),
    forward: (bytes: Buffer) => bytes,
    cut: () => {
      for (const socket of sockets) socket.destroy();
    },
  };
  onTestFinished(() => {
    proxy.cut();
    listener.close();
  });
  return proxy;
}

const waitingLocks = async () => (await admin.query('SELECT FROM pg_locks WHERE NOT granted')).rowCount;

function testSchema(): void {
  test('instances that start at once create one schema, and agree on the shards', async () => {
    const stores = numberedIds(6).map(() => postgresStore(postgresPool(server.url), { schema: 'user' }));
    const tables = await Promise.all(stores.map((store, at) => openOrders(store, undefined, at + 1)));
    expect(new Set(tables.map(({ shards }) => shards)).size).toBe(1);
  });

  test('a newer schema is refused', async () => {
    await admin.query(`${postgresSchema()} UPDATE synod.entity_schema SET version = version + 1`);
    await expect(open()).rejects.toMatchObject({ code: 'POSTGRES_SCHEMA_VERSION' });
  });

  test('a role that cannot create anything works once the schema exists', async () => {
    await admin.query(`CREATE ROLE app LOGIN PASSWORD '${new URL(server.url).password}'`);
    const url = server.url.replace('//postgres:', '//app:');
    await expect(open(url)).rejects.toThrow(/permission denied.*postgresSchema\('synod'\)/);
    const [, grants] =
      /```sql\n(.*?)```/s.exec(readFileSync(new URL('../../../docs/reference/postgres.md', import.meta.url), 'utf8')) ??
      [];
    await admin.query(`${postgresSchema()} REVOKE EXECUTE ON ALL ROUTINES IN SCHEMA synod FROM PUBLIC; ${grants}`);
    const table = await open(url);
    await table.updateOwnership(assignment(0, 0));
    expect(await table.commit([entityWrite('x', { token: 1 })])).toEqual([]);
  });

  test('wrong arguments and a Latin-1 database are refused', async () => {
    const invalid = expect.objectContaining({ code: 'POSTGRES_INVALID' });
    for (const pool of [undefined, server.url, new pg.Client(server.url)])
      expect(() => postgresStore(pool as never)).toThrow(invalid);
    for (const options of [{ schema: 'a"b' }, { timeoutMs: Number.NaN }])
      expect(() => postgresStore(admin, options)).toThrow(invalid);
    await admin.query(`CREATE DATABASE postgres_latin ENCODING 'LATIN1' TEMPLATE template0`);
    await expect(open(`${server.url}_latin`)).rejects.toEqual(invalid);
  });
}

function testFaults(): void {
  test('an acknowledged commit survives a crash of the database, and the pool reconnects', async () => {
    const table = await open();
    await table.commit([entityWrite('x')]);
    await server.crash();
    await expect
      .poll(() => table.load(['x']).catch((error) => error))
      .toMatchObject({ code: 'POSTGRES_FAILED', definite: true });
    await server.restart();
    expect(await revisionOf(table, 'x')).toBe(1);
  });

  test('a commit that loses its connection is indefinite, and an assignment waits for it', async () => {
    const proxy = await startProxy();
    const table = await open(proxy.url);
    const other = await open();
    const blocker = await admin.connect();
    onTestFinished(() => blocker.release(true));
    await table.commit([entityWrite('x')]);
    await blocker.query('BEGIN; LOCK synod.entities IN EXCLUSIVE MODE');
    const lost = table.commit([entityWrite('x', { revision: 2 })]);
    await expect.poll(waitingLocks).toBe(1);
    proxy.cut();
    await expect(lost).rejects.toMatchObject({ code: 'POSTGRES_FAILED', definite: false });
    const seen = other
      .updateOwnership({ ...assignment(0, 0), member: { ...MEMBER, leaseMs: 60_000 } })
      .then(() => revisionOf(other, 'x'));
    await expect.poll(waitingLocks).toBe(2);
    const late = table.commit([entityWrite('y')]);
    await expect.poll(waitingLocks).toBe(3);
    await blocker.query('COMMIT');
    expect([await seen, await late]).toEqual([2, ['y']]);
  });

  test('a client that pauses before the last message of a commit holds no lock', async () => {
    const proxy = await startProxy();
    const table = await open(proxy.url);
    const other = await open();
    const sync = Buffer.from('S\0\0\0\x04');
    proxy.forward = (bytes) => (bytes.subarray(-sync.length).equals(sync) ? bytes.subarray(0, -sync.length) : bytes);
    const paused = table.commit([entityWrite('x')]).catch(() => 'unanswered');
    await expect.poll(() => revisionOf(other, 'x')).toBe(1);
    await other.updateOwnership(assignment(0, 0));
    proxy.cut();
    expect(await paused).toBe('unanswered');
  });

  test('in a partition, calls fail, the queue empties, and hanging connections are replaced', async () => {
    await admin.query(postgresSchema());
    const proxy = await startProxy();
    const pool = postgresPool(proxy.url, { max: 2 });
    const table = await openOrders(postgresStore(pool, { timeoutMs: 1_000 }));
    proxy.forward = () => Buffer.alloc(0);
    const codes = await Promise.all(numberedIds(100).map((id) => table.load([id]).catch(({ code }) => code)));
    expect([...new Set(codes), pool.waitingCount]).toEqual(['POSTGRES_FAILED', 0]);
    proxy.forward = (bytes) => bytes;
    await expect.poll(() => table.load(['x'])).toEqual([]);
  });
}

/**
 * 60,000 rows on more than 1,000 pages. Only the last ids are parked, or in the state `rare`.
 * Keys and tombstones lie among them.
 */
const FILL = `INSERT INTO synod.entities
  SELECT 1, n % 4, 1, n, hashtextextended(status || states::text, 0), n, status, states, repeat('x', 100)::bytea
  FROM generate_series(100000, 159999) n, LATERAL (SELECT
    CASE WHEN n > 159990 THEN 'parked' ELSE 'active' END status,
    ARRAY[CASE WHEN n > 159980 THEN 'rare' ELSE 'open' END] states) columns;
  INSERT INTO synod.entities SELECT 1, 0, 1, NULL, NULL, prefix || n, NULL, '{}', repeat('x', 100)::bytea
  FROM generate_series(1, 10000) n, unnest(ARRAY[E'\\x01k', '140000.']) prefix`;

function testPlans(): void {
  test('each query reads few pages of a large table, whether it was planned when empty, unanalysed or analysed', async () => {
    const pool = postgresPool(server.url, { max: 1 });
    const table = await openOrders(postgresStore(pool));
    let revision = 1;
    // Each of these makes one list for each status.
    const beforeKeys = [undefined, '140000'].map((after) => () => table.list({ after, limit: 10 }));
    const calls = [
      () =>
        table.commit([
          entityWrite('150000', { revision: ++revision }),
          entityWrite('z', { data: null }),
          entityWrite('zz', { revision, data: null }),
        ]),
      () => table.load(['150000', '150001', 'z']),
      () => table.due({ ...ALL_DUE, from: 130_000, limit: 10 }),
      ...beforeKeys,
      ...[{}, { state: 'open' }, { state: 'rare' }, { state: 'none' }, { status: 'parked' as const }].map(
        (filter) => () => table.list({ ...filter, after: '130000', limit: 10 }),
      ),
    ];
    const pagesRead = async () => {
      await pool.query('SELECT pg_stat_force_next_flush()');
      const { rows } = await pool.query(`SELECT heap_blks_read + heap_blks_hit + idx_blks_read + idx_blks_hit AS pages
        FROM pg_statio_user_tables WHERE relid = 'synod.entities'::regclass`);
      return Number(rows[0].pages);
    };
    await pool.query('VACUUM ANALYZE synod.entities');
    for (const call of calls) await call();
    revision = 1;
    for (const change of [FILL, 'DISCARD PLANS', 'ANALYZE synod.entities']) {
      await pool.query(change);
      for (const [at, call] of calls.entries()) {
        const before = await pagesRead();
        await call();
        const pages = (await pagesRead()) - before;
        expect(pages).toBeGreaterThan(0);
        expect(pages, `call ${at} after ${change}`).toBeLessThan(beforeKeys.some((each) => each === call) ? 120 : 60);
      }
    }
    expect(await table.list({ state: 'rare', limit: 100 })).toHaveLength(19);
  });
}

describe.skipIf(lacksPostgres)('the PostgreSQL store', { tags: ['exhaustive'] }, () => {
  beforeAll(async () => {
    server = await startPostgresServer({ settings });
    admin = new pg.Pool({ connectionString: server.url }).on('error', () => {});
  });
  beforeEach(async () => void (await admin.query('DROP SCHEMA IF EXISTS synod CASCADE')));
  afterAll(async () => {
    await admin?.end();
    await server?.close();
  });

  describe("with read committed and the app's own type parsers", () => {
    const options = '-c default_transaction_isolation=read\\ committed';
    const create = () => openPairs(server.url, { options, types: { getTypeParser: () => () => 'parsed' } });
    testStoreContract(create);
    testHistoryContract(create);
    testQueryContract(create);
  });
  describe.skipIf(lacksPgbouncer)('with serializable, behind PgBouncer in transaction mode', () => {
    const create = async () => openPairs(await startPgbouncer(server));
    testStoreContract(create);
    testQueryContract(create, 20);
  });
  testSchema();
  testFaults();
  testPlans();
});
