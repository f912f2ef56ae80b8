/** @module-tag slow */

import { createSystem, type LogEntry } from '@synod/runtime';
import {
  lacksPgbouncer,
  lacksPostgres,
  type PostgresServer,
  postgresPool,
  startPgbouncer,
  startPostgresServer,
} from '@synod/test-support/postgres';
import pg from 'pg';
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { postgresSchema, postgresStore } from '../../src/stores/postgres/index.ts';
import { assignment, entityWrite, MEMBER, numberedIds, revisionOf, SHARDS } from './support.ts';

let server: PostgresServer;
let admin: pg.Pool;
let starts = 0;

const SLOWLY = { timeout: 20_000 };

/** The server names a standby that never connects. Only sessions with `synchronous_commit = on` wait for it. */
const settings = { synchronous_standby_names: 'absent', synchronous_commit: 'local', fsync: 'off' };

async function open(pool = postgresPool(server.url), name = 'order') {
  const logs: LogEntry[] = [];
  const system = await createSystem({ node: 'a', log: (entry) => logs.push(entry) });
  const onReset = vi.fn();
  const table = await postgresStore(pool).open({ system, name, shards: SHARDS, onReset });
  onTestFinished(() => table.close().then(() => system.shutdown()));
  const id = `${++starts}`;
  let heartbeat = 0;
  const beat = (assign: ReturnType<typeof assignment>['assign'] = []) =>
    table.updateOwnership({ member: { ...MEMBER, id, heartbeat: ++heartbeat }, evict: [], assign });
  return { table, beat, onReset, logs };
}

/** Runs `sql` in a transaction that stays open. */
async function hold(sql: string) {
  const client = await admin.connect();
  onTestFinished(() => client.release(true));
  await client.query(`BEGIN; ${sql}`);
  return () => client.query('COMMIT');
}

function recordingPool(url = server.url) {
  const texts: string[] = [];
  const pool = postgresPool(url).on('connect', (client) => {
    const query = client.query.bind(client);
    client.query = ((config: pg.QueryConfig) => texts.push(config.text) && query(config)) as never;
  });
  return { pool, texts };
}

function testDurability(): void {
  test.for([
    ['read committed', 'directly'],
    ['serializable', 'directly'],
    ['serializable', 'through PgBouncer'],
  ])('a write whose wait for the standby is cancelled fails, with %s, %s', async ([isolation, way], { skip }) => {
    skip(way !== 'directly' && lacksPgbouncer);
    await open();
    const control = await admin.connect();
    onTestFinished(() => control.query('ALTER ROLE postgres RESET ALL').then(() => control.release()));
    for (const setting of [
      'synchronous_commit = on',
      'client_min_messages = error',
      `default_transaction_isolation = '${isolation}'`,
    ])
      await control.query(`ALTER ROLE postgres SET ${setting}`);
    const { table, beat } = await open(postgresPool(way === 'directly' ? server.url : await startPgbouncer(server)));
    const cancel = () =>
      control.query(`SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`);
    const assign = () => table.updateOwnership({ ...assignment(1, 0), member: { ...MEMBER, leaseMs: 60_000 } });
    for (const write of [() => table.commit([entityWrite('x')]), beat, assign]) {
      const outcome = write().catch((error) => error);
      await expect.poll(cancel, SLOWLY).toMatchObject({ rowCount: 1 });
      expect(await outcome).toMatchObject({ definite: false, message: expect.stringContaining('standby') });
    }
  });

  test('a commit that statement_timeout ends before the standby has it fails', async () => {
    await open();
    const { table } = await open(
      postgresPool(server.url, { options: '-c synchronous_commit=on -c statement_timeout=500' }),
    );
    await expect(table.commit([entityWrite('x')])).rejects.toThrow('standby');
  });
}

function testLease(): void {
  test('one query has the heartbeats of all names, and a locked member fails alone', async () => {
    const { pool, texts } = recordingPool();
    const kinds = await Promise.all(numberedIds(8).map((name) => open(pool, name)));
    await Promise.all(kinds.map(({ beat }) => beat()));
    await hold(
      'SELECT FROM synod.entity_members WHERE set_id = 1 FOR UPDATE; SELECT FROM synod.entity_sets FOR UPDATE',
    );
    texts.length = 0;
    const results = await Promise.allSettled(kinds.map(({ beat }) => beat()));
    expect(results.filter(({ status }) => status === 'fulfilled')).toHaveLength(7);
    expect(texts.filter((text) => /INSERT|CALL/.test(text))).toHaveLength(1);
  });

  test('a transaction that creates another schema, as an import does, delays no start', async () => {
    await hold(postgresSchema('other'));
    await admin.query('DROP SCHEMA IF EXISTS synod CASCADE');
    expect((await open()).table.shards).toBe(SHARDS);
  });

  test('an assignment that waits for a commit renews the lease, and lands later', async () => {
    const { beat } = await open();
    const end = await hold('SELECT pg_advisory_xact_lock_shared(1400467055, 1)');
    const { members, shards } = await beat(assignment(0, 0).assign);
    expect([members.length, shards[0]?.token]).toEqual([1, 0]);
    await end();
    await expect.poll(async () => (await beat()).shards[0]?.token).toBe(1);
  });
}

function testIdentity(): void {
  test.each([
    ['dropped', 'DROP SCHEMA synod CASCADE', []],
    ['recreated', `DROP SCHEMA synod CASCADE; ${postgresSchema()}`, ['order']],
    [
      'renumbered',
      `UPDATE synod.entity_sets SET name = 'other', id = DEFAULT; ALTER TABLE synod.entity_sets ALTER id RESTART`,
      ['invoice'],
    ],
  ])('tables that were %s are refused', async (_, sql, names) => {
    const writer = await open();
    const reader = await open();
    const idle = await open();
    await admin.query(sql);
    for (const name of names) await open(undefined, name);
    const changed = { code: 'POSTGRES_STORE_CHANGED' };
    await expect(idle.beat()).rejects.toMatchObject(changed);
    await expect(reader.table.load(['x'])).rejects.toMatchObject(changed);
    const { table, logs } = writer;
    await expect(table.commit([entityWrite('x')])).rejects.toMatchObject(changed);
    expect(logs).toMatchObject([changed]);
  });

  test('a restart is reported before the next answer, and so is a lost heartbeat', async () => {
    const { table, beat, onReset, logs } = await open();
    await server.restart();
    await expect.poll(() => table.commit([entityWrite('x')])).toEqual([]);
    await beat();
    await beat();
    expect([onReset.mock.calls.length, logs]).toEqual([1, []]);
    await admin.query('UPDATE synod.entity_members SET heartbeat = 1');
    await beat();
    expect([onReset.mock.calls.length, logs]).toMatchObject([2, [{ code: 'POSTGRES_WENT_BACK' }]]);
  });

  test('a new name opens although the sequence of ids is behind', async () => {
    await (await open()).table.commit([entityWrite('x')]);
    await admin.query('ALTER TABLE synod.entity_sets ALTER id RESTART');
    expect(await revisionOf((await open(undefined, 'invoice')).table, 'x')).toBe(0);
  });
}

function testPool(): void {
  test("leases and commits pass a pool that the app fills, and the app's own waits have no limit", async () => {
    const { hostname: host, port, password } = new URL(server.url);
    const pool = new pg.Pool({ host, port: Number(port), user: 'postgres', password, max: 1 });
    pool.on('connect', (client) => void client.query(`SET application_name = 'shop'`));
    const { table, beat } = await open(pool);
    const busy = await pool.connect();
    await beat();
    await table.commit([entityWrite('x')]);
    const sessions = async () =>
      (await admin.query(`SELECT FROM pg_stat_activity WHERE application_name = 'shop'`)).rowCount;
    expect([await sessions(), pool.options.connectionTimeoutMillis]).toEqual([3, undefined]);
    await table.close();
    busy.release();
    await pool.end();
    await expect.poll(sessions).toBe(0);
  });

  test('a commit that times out while it waits for the standby leaves no session', async () => {
    await open();
    const { table } = await open(postgresPool(server.url, { options: '-c synchronous_commit=on' }));
    const waiting = async () =>
      (await admin.query(`SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)).rowCount;
    const outcome = table.commit([entityWrite('x')]).catch(String);
    await expect.poll(waiting, SLOWLY).toBe(1);
    expect(await outcome).toContain('no response');
    await expect.poll(waiting, SLOWLY).toBe(0);
  }, 60_000);

  test('a connection has an error listener when the pool hands it over', async () => {
    const listeners: number[] = [];
    const verify = (client: pg.Client, done: () => void) => listeners.push(client.listenerCount('error')) && done();
    await open(postgresPool(server.url, { verify } as pg.PoolConfig));
    expect(listeners).toEqual([1]);
  });
}

function testRows(): void {
  test('only the first commit waits for a locked row', async () => {
    const { table } = await open();
    const locked = `\\'é😀`;
    await table.commit([entityWrite(locked)]);
    const end = await hold('SELECT FROM synod.entities FOR UPDATE');
    const commit = () => table.commit([entityWrite(locked, { revision: 2 })]);
    await expect(commit()).rejects.toThrow('lock timeout');
    await expect(commit()).rejects.toThrow('could not obtain lock');
    await table.commit([entityWrite('y')]);
    await end();
    expect(await commit()).toEqual([]);
  });

  test('an estimate counts the entities in each state', async () => {
    const { table } = await open();
    await table.commit([['a', 'a.b'], ['a'], ['a']].map((states, at) => entityWrite(`${at}`, { states })));
    expect(Object.fromEntries((await table.estimate?.()) ?? [])).toEqual({ a: 3, 'a.b': 1 });
  });

  test('a load postpones the rows after the first megabyte', async () => {
    const { table } = await open();
    const ids = numberedIds(4);
    const postponed = [] as string[];
    for (const id of ids) await table.commit([entityWrite(id, { data: new Uint8Array(600_000) })]);
    expect(await table.load(ids, (id) => postponed.push(id))).toHaveLength(2);
    expect(postponed).toEqual(['2', '3']);
  });
}

describe.skipIf(lacksPostgres)('the PostgreSQL store in operation', { tags: ['exhaustive'] }, () => {
  beforeAll(async () => {
    server = await startPostgresServer({ settings });
    admin = new pg.Pool({ connectionString: server.url }).on('error', () => {});
  });
  beforeEach(async () => void (await admin.query('DROP SCHEMA IF EXISTS synod CASCADE')));
  afterAll(async () => {
    await admin?.end();
    await server?.close();
  });

  describe('on an existing schema', () => {
    beforeEach(async () => void (await admin.query(postgresSchema())));
    testDurability();
    testLease();
    testIdentity();
  });
  testPool();
  testRows();
});
