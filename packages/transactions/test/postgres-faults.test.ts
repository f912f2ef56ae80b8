/** @module-tag slow */

import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { connectionsOf, type PostgresPool } from '@synod/runtime/internal/postgres';
import {
  lacksPgbouncer,
  lacksPostgres,
  postgresPool,
  startPgbouncer,
  startPostgres,
} from '@synod/test-support/postgres';
import pg from 'pg';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { Branch } from '../src/postgres/branch.ts';
import { openDatabase } from '../src/postgres/database.ts';
import { ADD, add, agreeing, holdingLink, resourceOn, sharedDatabase, type Work } from './postgres-support.ts';

const FAILED = { code: 'POSTGRES_FAILED' };

describe.skipIf(lacksPostgres)('postgresResource under faults', { tags: ['exhaustive'], timeout: 60_000 }, () => {
  const db = sharedDatabase();

  it.each(['before', 'after'])('undoes a PREPARE of a lost connection that arrives %s the abort', async (when) => {
    const { bank, held } = await holdingLink(db.server, 'PREPARE TRANSACTION');
    const preparing = bank.prepare('1');
    const query = await held;
    query.cut();
    await expect(preparing).rejects.toMatchObject(FAILED);
    if (when === 'before') await query.deliver();
    expect(await bank.prepared()).toEqual(when === 'before' ? ['1'] : []);
    await db.open().abort('1');
    if (when === 'after') await query.deliver();
    expect([await bank.prepared(), await db.cents()]).toEqual([[], 0]);
  });

  it('gives up on a commit without an answer, and then finds that it succeeded', async () => {
    const { bank, held } = await holdingLink(db.server, 'COMMIT PREPARED');
    await bank.prepare('1');
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    onTestFinished(() => void vi.useRealTimers());
    const committing = bank.commit('1');
    await (await held).deliver();
    vi.advanceTimersByTime(5_000).useRealTimers();
    await expect(committing).rejects.toThrow('no response');
    await bank.commit('1');
    expect(await db.cents()).toBe(1);
  });

  it('finds that the commit of a repaired transaction succeeded, although its answer was lost', async () => {
    const pool = postgresPool(db.server.url, { max: 1 });
    const bank = resourceOn(pool);
    await bank.prepare('1');
    await db.sql("ROLLBACK PREPARED 'synod:bank:1'");
    await expect(bank.commit('1')).rejects.toMatchObject({ code: 'POSTGRES_PREPARED_LOST' });
    await db.sql(`BEGIN; ${ADD}; PREPARE TRANSACTION 'synod:bank:1'`);
    const client = await pool.connect();
    const query = client.query.bind(client);
    vi.spyOn(client, 'query').mockImplementation(async (config) => {
      const result = await query(config);
      return JSON.stringify(config).includes('COMMIT PREPARED') ? Promise.reject(new Error('no answer')) : result;
    });
    client.release();
    await expect(bank.commit('1')).rejects.toThrow('no answer');
    await bank.commit('1');
    expect(await db.cents()).toBe(1);
  });

  it('leaves no session behind when it gives up on a decision that waits for a standby', async () => {
    const bank = db.open({ max: 2 });
    const waiting = () => db.sql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    const requireStandby = async (names: string) => {
      await db.sql(`ALTER SYSTEM SET synchronous_standby_names = '${names}'`);
      await db.server.restart();
      await expect.poll(() => db.sql('SELECT 1')).toEqual([1]);
    };
    await bank.prepare('1');
    for (const id of '234') await bank.prepare(id, (client) => client.query('SELECT txid_current()'));
    await requireStandby('*');
    const attempts = Promise.allSettled([bank.commit('1'), ...[...'234'].map(bank.abort)]);
    await expect.poll(waiting, { timeout: 4_000 }).toHaveLength(4);
    expect((await attempts).map(({ status }) => status)).toEqual(Array(4).fill('rejected'));
    const left = await waiting();
    await requireStandby('');
    expect(left).toEqual([]);
    await Promise.all([bank.commit('1'), ...[...'234'].map(bank.abort)]);
    expect(await db.cents()).toBe(1);
  });

  it('frees the locks of work that never returns', async () => {
    const bank = db.open({ max: 1 });
    const stop = new AbortController();
    const preparing = bank.prepare(
      '1',
      async (client) => {
        await add(client);
        await new Promise(() => stop.abort(new Error('too late')));
      },
      stop.signal,
    );
    await expect(preparing).rejects.toThrow('too late');
    await bank.abort('1');
  });

  it('survives a crash of the server with idle and busy clients', async () => {
    const bank = db.open();
    await Promise.all([bank.prepare('1'), bank.prepared()]);
    await expect(bank.prepare('2', () => db.server.crash())).rejects.toMatchObject(FAILED);
    await expect(bank.commit('1')).rejects.toMatchObject(FAILED);
    await expect(bank.prepare('3')).rejects.toMatchObject(FAILED);
    await bank.abort('3');
    await db.server.restart();
    expect(await bank.prepared()).toEqual(['1']);
    await bank.abort('2');
    await db.open().commit('1');
    expect(await db.cents()).toBe(1);
  });

  it('names max_prepared_transactions when it is 0, and notices a server that lacks a transaction', async () => {
    const pool = postgresPool(db.server.url, { maxUses: 1 });
    const bank = resourceOn(pool);
    await bank.prepare('1');
    pool.options.connectionString = (await startPostgres()).url;
    await expect(bank.commit('1')).rejects.toMatchObject({ code: 'POSTGRES_PREPARED_LOST' });
    await expect(bank.prepare('2', () => {})).rejects.toThrow('max_prepared_transactions is 0');
    await bank.abort('2');
    pool.options.connectionString = db.server.url;
    await bank.commit('1');
  });

  it('finishes nothing on a standby or while the transaction is busy, and commits after a failover', async () => {
    const standby = await db.server.startStandby();
    onTestFinished(standby.close);
    const pool = postgresPool(standby.url);
    const bank = db.open();
    const second = resourceOn(pool);
    await bank.prepare('1');
    await expect(second.prepare('2')).rejects.toThrow('read-only');
    expect(pool.totalCount).toBe(0);
    const wrap = (cause: unknown) => Promise.reject(new Error('Failed query', { cause }));
    await expect(second.prepare('3', (client) => client.query(ADD).catch(wrap))).rejects.toThrow('Failed query');
    expect(pool.totalCount).toBe(0);
    await expect(second.commit('1')).rejects.toMatchObject(FAILED);
    await expect(second.abort('unknown')).rejects.toMatchObject(FAILED);
    await standby.promote();
    await second.commit('1');
    expect((await pool.query('TABLE accounts')).rows).toEqual([{ cents: 1 }]);

    for (const level of ['off', 'local']) {
      const hasty = db.open({ options: `-c synchronous_commit=${level}` });
      const stop = new AbortController();
      const preparing = hasty.prepare(level, () => {}, stop.signal);
      await db.waits('SyncRep');
      stop.abort(new Error('too late'));
      await expect(preparing).rejects.toThrow('too late');
      await hasty.abort(level);
    }

    const waiting = bank.commit('1').catch(String);
    await db.waits('SyncRep');
    await expect(db.open().commit('1')).rejects.toThrow('is busy');
    await db.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'");
    expect(await waiting).toContain('synchronous standby');
    await db.sql('ALTER SYSTEM RESET synchronous_standby_names');
    await db.sql('SELECT pg_reload_conf()');
  });
});

const SLOWLY = { timeout: 20_000 };

const wrapperOf = (pool: pg.Pool): PostgresPool => ({
  totalCount: 0,
  options: pool.options,
  connect: () => pool.connect(),
  on: (event, listener) => void pool.on(event, listener),
  off: (event, listener) => void pool.off(event, listener),
});

const POOLS: [string, (pool: pg.Pool) => PostgresPool][] = [
  ['pool', (pool) => pool],
  ['wrapper', wrapperOf],
];

let branches = 0;

/** Prepares and commits, or aborts and resolves with the reason. */
async function run(pool: pg.Pool, work: Work, timeoutMs = 50_000, signal = new AbortController().signal) {
  const branch = new Branch(openDatabase(pool), `synod:test:${++branches}`);
  return branch.prepare(signal, agreeing(work) as never, timeoutMs).then(
    () => branch.commit().then(() => 'commit'),
    (error) => branch.abort().then(() => String(error)),
  );
}

describe.skipIf(lacksPostgres)('sessions', { tags: ['exhaustive'], timeout: 60_000 }, () => {
  const db = sharedDatabase();

  /** A link whose connections open only when `pass` is called. */
  async function slowLink() {
    const link = createServer().listen(0, '127.0.0.1');
    await once(link, 'listening');
    onTestFinished(() => void link.close());
    const url = Object.assign(new URL(db.server.url), { port: (link.address() as AddressInfo).port }).href;
    const next = async () => ((await once(link, 'connection'))[0] as Socket).on('error', () => {});
    const pass = (near: Socket) => near.pipe(connect(db.server.port, '127.0.0.1').on('error', () => {})).pipe(near);
    return { url, next, pass };
  }

  function fakeTimers() {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'], shouldClearNativeTimers: true });
    onTestFinished(() => void vi.useRealTimers());
  }

  it.each(POOLS)("limits the opening of its own connections, and not the app's, with a %s", async (_, wrap) => {
    const { url, next, pass } = await slowLink();
    const pool = postgresPool(url, { max: 1 });
    const connections = connectionsOf(wrap(pool));
    fakeTimers();
    const hang = async (connecting: Promise<unknown>) => {
      await next();
      vi.advanceTimersByTime(5_000);
      await expect(connecting).rejects.toThrow();
      while (pool.totalCount > 0) await new Promise(setImmediate);
    };
    await hang(connections.connect('rows', 5_000));
    const own = pool.connect();
    const socket = await next();
    vi.advanceTimersByTime(3_600_000);
    pass(socket);
    const client = await own;
    const queued = connections.connect('rows', 5_000);
    client.release(true);
    await hang(queued);
    expect(pool.options.connectionTimeoutMillis).toBeUndefined();
  });

  it('waits as long for the connection of a decision as for that of a vote', async () => {
    const { url, next, pass } = await slowLink();
    const pool = postgresPool(url, { maxUses: 1 });
    fakeTimers();
    const done = run(pool, add, 30_000).then(() => openDatabase(pool).transact('SELECT cents FROM accounts'));
    for (const _ of ['prepare', 'commit', 'transact']) {
      const socket = await next();
      vi.advanceTimersByTime(6_000);
      pass(socket);
    }
    expect(await done).toEqual([1]);
  });

  it.each(['SELECT 1', 'SELECT pg_sleep(600)'])('frees the locks of a client that pauses after %s', async (text) => {
    const reason = await run(
      postgresPool(db.server.url),
      async (client) => {
        await client.query(`${ADD}; ${text}`).catch(() => {});
        await db.sql("SET LOCAL lock_timeout = '20s'; LOCK accounts");
      },
      300,
    );
    expect(reason).not.toMatch(/^commit|lock timeout/);
  });

  it("keeps the role's limits only for the statements of the work, and changes no session", async () => {
    const all = "SELECT json_object_agg(name, setting) AS all FROM pg_settings WHERE context = 'user'";
    const names = await db.sql(`SELECT name FROM pg_settings WHERE name ~ '^(statement|lock|.*transaction.*)_timeout'`);
    const options = `${names.map((name) => `-c ${name}=9000`).join(' ')} -c client_min_messages=error -c synchronous_commit=off`;
    const pool = postgresPool(db.server.url, { max: 1, options });
    const read = async (client: pg.Pool | pg.PoolClient) => (await client.query(all)).rows[0].all;
    const limits = (each: Record<string, string> = {}) =>
      ['statement', 'lock', 'idle_in_transaction_session', 'transaction'].map((name) =>
        Number(each[`${name}_timeout`] ?? 0),
      );
    const before = await read(pool);
    const work: Work = async (client) => expect(limits(await read(client))).toEqual([9_000, 9_000, 50_000, 0]);
    for (const _ of ['new', 'known']) expect(await run(pool, work, 40_000)).toBe('commit');
    const [own] = await openDatabase(pool).transact<Record<string, string>>(all);
    expect(limits(own)).toEqual([5_000, 4_000, 5_000, 0]);
    expect(await read(pool)).toEqual(before);
  });

  it('notices cancelled waits for a standby although warnings are off, and ends those that time out', async () => {
    const { url } = await startPostgres({
      settings: {
        max_prepared_transactions: 4,
        fsync: 'off',
        synchronous_standby_names: 'absent',
        client_min_messages: 'error',
      },
    });
    const pool = postgresPool(url);
    const local = postgresPool(url, { options: '-c synchronous_commit=local' });
    const waiting = async (column = '') =>
      (await local.query(`SELECT ${column} FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)).rowCount;
    const bank = resourceOn(pool);
    await local.query('CREATE TABLE log ()');
    const write = 'INSERT INTO log DEFAULT VALUES';
    for (const call of [
      () => bank.prepare('1', () => {}),
      () => bank.commit('1'),
      () => openDatabase(local).transact(write),
    ]) {
      let outcome: unknown;
      void call()
        .then(String, String)
        .then((text) => (outcome = text));
      await expect.poll(() => waiting('pg_cancel_backend(pid)').then(() => outcome), SLOWLY).toBeDefined();
      expect(outcome).toContain('synchronous standby');
    }
    for (const [, wrap] of POOLS) {
      fakeTimers();
      const outcome = openDatabase(wrap(postgresPool(url, { max: 1 }))).transact(write);
      while ((await waiting()) === 0);
      vi.advanceTimersByTime(5_000).useRealTimers();
      await expect(outcome).rejects.toThrow('no response');
      expect(await waiting()).toBe(0);
    }
  });
});

describe.skipIf(lacksPostgres)('waits for locks', { tags: ['exhaustive'], timeout: 60_000 }, () => {
  const db = sharedDatabase();

  async function hold(text: string) {
    const client = await postgresPool(db.server.url).connect();
    onTestFinished(() => client.release(true));
    await client.query(`BEGIN; ${text}`);
    return () => client.query('COMMIT');
  }

  /** Passes only once the transactions before it have left a connection free. */
  const overtake = async (pool: pg.Pool) => expect(await run(pool, () => {})).toBe('commit');

  it.each([ADD, 'LOCK accounts'])('lets others pass 50 transactions that wait for %s', async (text) => {
    const pool = postgresPool(db.server.url);
    const free = await hold(text);
    const work = vi.fn(add);
    const waiters = Array.from({ length: 50 }, () => run(pool, work));
    await overtake(pool);
    const [sessions] = await db.sql("SELECT count(*)::int FROM pg_stat_activity WHERE application_name LIKE 'synod:%'");
    expect(sessions).toBeLessThanOrEqual(10);
    await free();
    expect(await Promise.all(waiters)).toEqual(Array(50).fill('commit'));
    expect([work.mock.calls.length, await db.cents()]).toEqual([50, text === ADD ? 51 : 50]);
  });

  it.each([
    ['locks at once', 'SET LOCAL jit = off'],
    ['first reads the row', 'TABLE accounts'],
    ['first reads the time', 'SELECT clock_timestamp()'],
  ])('lets others pass a slow queue whose holder keeps changing, if work %s', async (_, first) => {
    const pool = postgresPool(db.server.url);
    let holdSeconds = 0.12;
    const work: Work = async (client) => {
      await client.query(first);
      await add(client);
      await client.query('SELECT pg_sleep($1)', [holdSeconds]);
    };
    const waiters = Array.from({ length: 100 }, () => run(pool, work));
    await overtake(pool);
    const before = await db.cents();
    holdSeconds = 0;
    expect(await Promise.all(waiters)).toEqual(Array(100).fill('commit'));
    expect(before).toBeLessThan(90);
    expect(await db.cents()).toBe(100);
  });

  it('does not displace repeated work from the queue that forms when a long lock ends', async () => {
    const pool = postgresPool(db.server.url);
    const free = await hold(ADD);
    const work = vi.fn<Work>(async (client) => {
      await client.query('TABLE accounts');
      await add(client);
      await client.query('SELECT pg_sleep(0.05)');
    });
    const waiters = Array.from({ length: 30 }, () => run(pool, work));
    await overtake(pool);
    await free();
    expect(await Promise.all(waiters)).toEqual(Array(30).fill('commit'));
    // Each work runs at most twice, but a holder that stalls on a busy computer displaces a few waiters again.
    expect(work.mock.calls.length).toBeLessThan(2.5 * waiters.length);
  });

  it.skipIf(lacksPgbouncer)('resumes each waiter when its own lock is free, through PgBouncer', async () => {
    const lock = 'SELECT pg_advisory_xact_lock(7)';
    const pool = postgresPool(await startPgbouncer(db.server), { max: 2 });
    const freeRow = await hold(ADD);
    const freeLock = await hold(lock);
    const first = run(pool, add);
    const second = run(pool, (client) => client.query(lock));
    await overtake(pool);
    await freeLock();
    expect(await second).toBe('commit');
    await freeRow();
    expect(await first).toBe('commit');
  });

  it('repeats statements with their first values, also failed ones, callbacks and those sent at once', async () => {
    await db.sql('CREATE TABLE notes (note json)');
    const pool = postgresPool(db.server.url, { max: 1 });
    const free = await hold(ADD);
    const waiter = run(pool, async (client) => {
      const note = { tags: ['first'] };
      (await client.query('INSERT INTO notes VALUES ($1) RETURNING note', [note])).rows.pop();
      note.tags.pop();
      await client.query('SAVEPOINT s; SELECT 1 / 0').catch(() => client.query('ROLLBACK TO s'));
      await Promise.all([new Promise((resolve) => client.query(ADD, resolve)), add(client)]);
    });
    await overtake(pool);
    await free();
    expect([await waiter, await db.cents(), await db.sql('TABLE notes')]).toEqual(['commit', 3, [{ tags: ['first'] }]]);
  });

  it('repeats work whose earlier result has changed, although it ignores the error, and aborts a waiter that is too late', async () => {
    const pool = postgresPool(db.server.url, { max: 1 });
    const free = await hold(ADD);
    const stop = new AbortController();
    const reader = run(pool, async (client) => {
      const { rows } = await client.query('TABLE accounts');
      await client.query('UPDATE accounts SET cents = $1', [rows[0].cents + 10]).catch(() => {});
    });
    const late = run(pool, add, undefined, stop.signal);
    await overtake(pool);
    stop.abort(new Error('too late'));
    expect(await late).toContain('too late');
    await free();
    expect([await reader, await db.cents()]).toEqual(['commit', 11]);
  });

  it.each<[string, Work]>([
    ['a cursor', (client) => once(client.query(new pg.Query('SET LOCAL jit = off')), 'end')],
    ['a lock of its session', (client) => client.query('DO $$ BEGIN PERFORM pg_advisory_lock(8); END $$')],
    ['a value that cannot be copied', (client) => client.query('SELECT WHERE $1', [{ toPostgres: () => 'false' }])],
  ])('leaves its connection to a waiter with %s', async (_, first) => {
    const pool = postgresPool(db.server.url, { max: 2 });
    const free = await hold(ADD);
    const plain = run(pool, add);
    await db.waits('transactionid');
    const special = run(pool, async (client) => {
      await first(client);
      await client.query(`${ADD} -- special`);
    });
    await overtake(pool);
    const waiting = () => db.sql("SELECT query FROM pg_stat_activity WHERE wait_event_type = 'Lock'");
    await expect.poll(waiting, SLOWLY).toEqual([`${ADD} -- special`]);
    await free();
    expect([await plain, await special]).toEqual(['commit', 'commit']);
  });
});
