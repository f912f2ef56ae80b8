import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { type PostgresServer, postgresPool, startPostgresServer } from '@synod/test-support/postgres';
import pg from 'pg';
import { afterAll, afterEach, beforeAll, beforeEach, expect, onTestFinished } from 'vitest';
import { postgresResource } from '../src/index.ts';

export type Work = (client: pg.PoolClient) => unknown;

export const ADD = 'UPDATE accounts SET cents = cents + 1';
export const add: Work = (client) => client.query(ADD).then(() => true);

/** Work that agrees unless it returns `false`. */
export const agreeing = (work: Work) => async (client: pg.PoolClient) => (await work(client)) !== false;

/** Calls a resource as the host does. Each operation is its own work. */
export function resourceOn(pool: pg.Pool, owner = 'bank') {
  const resource = postgresResource(pool, (client, work: Work) => agreeing(work)(client));
  const call = { owner, signal: new AbortController().signal };
  return {
    prepare: async (id: string, work = add, signal = new AbortController().signal) =>
      resource.prepare(id, work, { owner, signal }),
    commit: async (id: string) => resource.commit(id, add, call),
    abort: async (id: string) => resource.abort(id, add, call),
    prepared: async () => resource.prepared(call),
  };
}

/** One server for a file. After each test, no transaction may be prepared, and no lock held. */
export function sharedDatabase() {
  let admin: pg.Pool;
  const db = {
    server: undefined as unknown as PostgresServer,
    sql: async (text: string) => (await admin.query({ text, rowMode: 'array' })).rows?.flat(),
    cents: async () => (await db.sql('SELECT cents FROM accounts'))[0],
    waits: (event: string) =>
      expect.poll(() => db.sql('SELECT wait_event FROM pg_stat_activity'), { timeout: 10_000 }).toContain(event),
    open: (config?: pg.PoolConfig, owner?: string) => resourceOn(postgresPool(db.server.url, config), owner),
  };
  beforeAll(async () => {
    db.server = await startPostgresServer({ settings: { max_prepared_transactions: 4, fsync: 'off' } });
    admin = new pg.Pool({ connectionString: db.server.url }).on('error', () => {});
    await db.sql('CREATE TABLE accounts AS SELECT 0 AS cents; GRANT ALL ON accounts TO PUBLIC');
  }, 60_000);
  beforeEach(async () => void (await db.sql('UPDATE accounts SET cents = 0')));
  afterEach(async () => {
    const prepared = await db.sql('SELECT gid FROM pg_prepared_xacts');
    // Their locks would block each later test until its time limit.
    for (const gid of prepared) await db.sql(`ROLLBACK PREPARED ${pg.escapeLiteral(gid)}`);
    expect(prepared).toEqual([]);
    await db.sql("SET LOCAL lock_timeout = '3s'; LOCK accounts");
  });
  afterAll(async () => {
    await admin.end();
    await db.server.close();
  });
  return db;
}

/** A link to the server that holds back the first query with `text`, and passes nothing more on that connection. */
export async function holdingLink(server: PostgresServer, text: string) {
  const sockets: Socket[] = [];
  let isArmed = true;
  const link = createServer((near) => {
    const far = connect(server.port, '127.0.0.1');
    for (const socket of [near, far]) sockets.push(socket.on('error', () => {}));
    const closed = new Promise((resolve) => far.on('close', resolve));
    far.pipe(near);
    near.on('end', () => far.end());
    near.on('data', (data) => {
      if (!isArmed || !data.includes(text)) return void far.write(data);
      isArmed = false;
      near.removeAllListeners('data').removeAllListeners('end');
      far.unpipe(near).resume();
      link.emit('held', { cut: () => near.destroy(), deliver: () => far.end(data) && closed });
    });
  }).listen(0, '127.0.0.1');
  await once(link, 'listening');
  onTestFinished(() => {
    for (const socket of sockets) socket.destroy();
    link.close();
  });
  const url = Object.assign(new URL(server.url), { port: (link.address() as AddressInfo).port });
  const held = once(link, 'held').then(([query]) => query as { cut(): void; deliver(): Promise<void> });
  return { bank: resourceOn(postgresPool(url.href)), held };
}
