/** @module-tag slow */

import { lacksPgbouncer, lacksPostgres, postgresPool, startPgbouncer } from '@synod/test-support/postgres';
import pg from 'pg';
import { describe, expect, it, vi } from 'vitest';
import { postgresResource } from '../src/index.ts';
import { ADD, add, resourceOn, sharedDatabase, type Work } from './postgres-support.ts';

const ignoring =
  (text: string): Work =>
  async (client) => {
    await add(client);
    await client.query(text).catch(() => {});
  };

it('rejects a client, a URL or a missing function', () => {
  for (const [pool, work] of [[new pg.Client(), add], ['postgres://', add], [new pg.Pool()]])
    expect(() => postgresResource(pool as never, work as never)).toThrow('needs a pool and a function');
});

describe.skipIf(lacksPostgres)('postgresResource', () => {
  const db = sharedDatabase();

  it.each([
    ['commit', 1],
    ['abort', 0],
  ] as const)('holds changes until %s, which can be repeated', async (decision, cents) => {
    const bank = db.open({ types: { getTypeParser: () => () => 'parsed' } }, 'o'.repeat(64));
    const id = "a'\\%;".padEnd(64, 'x');
    expect(await bank.prepare(id)).toBe(true);
    expect([await bank.prepared(), await db.cents()]).toEqual([[id], 0]);
    await bank[decision](id);
    await bank[decision](id);
    expect(await db.cents()).toBe(cents);
  });

  it('adds three round trips to the work, and two to a refusal', async () => {
    const pool = postgresPool(db.server.url, { max: 1 });
    const client = await pool.connect();
    const query = vi.spyOn(client, 'query');
    client.release();
    const bank = resourceOn(pool);
    await bank.prepare('1');
    await bank.commit('1');
    expect(query).toHaveBeenCalledTimes(4);
    expect(await bank.prepare('2', (each) => each.query(ADD).then(() => false))).toBe(false);
    await bank.abort('2');
    expect(query).toHaveBeenCalledTimes(7);
    expect(await db.cents()).toBe(1);
  });

  /** With this setting, the statements run although they seem to be part of a string. */
  const unseen = (client: pg.PoolClient, statements: string) =>
    client
      .query('SET LOCAL standard_conforming_strings = off')
      .then(() => client.query(`SELECT '\\''; ${statements} --'`));

  it.each<[string, Work, string]>([
    ['throws', (client) => client.query(`${ADD}; SELECT 1 / 0`), 'division by zero'],
    ['ignores an error', ignoring('SELECT 1 / 0'), 'ignored a failed statement'],
    ['commits', ignoring(' commit'), 'ran commit'],
    ['rolls back', ignoring('ROLLBACK'), 'ran ROLLBACK'],
    ['commits in a batch', ignoring(`${ADD}; COMMIT`), 'ran COMMIT'],
    ['rolls back unseen', (client) => unseen(client, 'ROLLBACK'), 'ended its transaction'],
    ['begins anew unseen', (client) => unseen(client, `ROLLBACK; BEGIN; ${ADD}`), 'ended its transaction'],
    ['commits after a comment', ignoring('/* app */ -- x\n COMMIT'), 'ran COMMIT'],
    ['commits after a semicolon', ignoring(';COMMIT'), 'ran COMMIT'],
    ['hides why BEGIN failed', (client) => client.query('begin').catch(() => Promise.reject(Error('no'))), 'ran begin'],
    ['commits after a comment that ends with CR', ignoring('-- x\rcommit'), 'ran commit'],
    ['does not await a query', (client) => void add(client), 'returned during a query'],
    ['prepares', ignoring("PREPARE TRANSACTION 'mine'"), 'ran PREPARE TRANSACTION'],
    ['continues after its end', (client) => unseen(client, 'ROLLBACK').then(() => add(client)), 'ended its'],
    ['refuses after its end', (client) => unseen(client, 'COMMIT').then(() => false), 'ended its'],
    ['notifies', ignoring('NOTIFY x'), 'cannot PREPARE'],
  ])('refuses if the work %s', async (_, work, message) => {
    const bank = db.open({ max: 1 });
    await expect(bank.prepare('1', work)).rejects.toThrow(message);
    await bank.abort('1');
    await bank.prepare('2');
    await bank.commit('2');
    expect(await db.cents()).toBe(1);
  });

  it('allows an isolation level, savepoints and release, but no late query', async () => {
    const bank = db.open();
    let kept!: pg.PoolClient;
    await bank.prepare('1', async (client) => {
      kept = client;
      for (const text of ['SET TRANSACTION ISOLATION LEVEL SERIALIZABLE', ADD, 'SAVEPOINT s', ADD, 'ROLLBACK TO s'])
        await client.query(text);
      await client.query('rollback /* orm */ to savepoint s');
      await client.query(`/* ${'x'.repeat(9_000_000)} */ SELECT 1`);
      client.release();
    });
    await bank.commit('1');
    await expect(kept.query(ADD)).rejects.toThrow('after it returned');
    expect(await new Promise((resolve) => kept.query(ADD, resolve))).toMatchObject({ code: 'POSTGRES_WORK_INVALID' });
    expect(await db.cents()).toBe(1);
  });

  it('leaves the transactions of other owners and databases alone', async () => {
    await db.sql('CREATE DATABASE other');
    const others = [db.open({}, 'bank-2'), resourceOn(postgresPool(db.server.url.replace(/postgres$/, 'other')))];
    for (const [id, other] of others.entries()) await other.prepare(`${id}`, () => {});
    const bank = db.open();
    expect(await bank.prepared()).toEqual([]);
    await bank.abort('0');
    await expect(bank.abort('1')).rejects.toThrow('another database');
    for (const [id, other] of others.entries()) await other.commit(`${id}`);
  });

  it('names max_prepared_transactions when it is used up', async () => {
    const bank = db.open();
    for (const id of '1234') await bank.prepare(id, () => {});
    await expect(bank.prepare('5')).rejects.toThrow('max_prepared_transactions is used up');
    for (const id of '12345') await bank.abort(id);
  });

  it('commits while the only connection of the pool waits for its lock', async () => {
    const pool = postgresPool(db.server.url, { max: 1 });
    const bank = resourceOn(pool);
    const shop = resourceOn(pool, 'shop');
    await bank.prepare('1');
    const waiting = [shop.prepare('2').then(() => shop.commit('2')), pool.query(ADD)];
    const queued = new AbortController();
    const third = bank.prepare('3', add, queued.signal);
    queued.abort();
    await expect(third).rejects.toThrow('Cannot get a connection');
    await db.waits('transactionid');
    await bank.commit('1');
    await Promise.all(waiting);
    await pool.query(ADD);
    expect(await db.cents()).toBe(4);
  });

  async function abortWhileWaiting(pool: pg.Pool, first: Work) {
    const bank = resourceOn(pool);
    await bank.prepare('1', first);
    const stop = new AbortController();
    const second = bank.prepare('2', (client) => client.query(`SELECT pg_advisory_xact_lock(7); ${ADD}`), stop.signal);
    await db.waits('transactionid');
    stop.abort(new Error('too late'));
    await expect(second).rejects.toThrow('too late');
    await bank.abort('2');
    await db.sql("SET LOCAL lock_timeout = '3s'; SELECT pg_advisory_xact_lock(7)");
    await bank.commit('1');
    expect(await db.cents()).toBe(1);
  }

  it('frees the locks of a waiting statement, as a plain user who switches roles', async () => {
    await db.sql("CREATE ROLE staff; CREATE ROLE tenant; CREATE USER app PASSWORD 'app' IN ROLE staff, tenant");
    const url = Object.assign(new URL(db.server.url), { username: 'app', password: 'app' });
    const pool = postgresPool(url.href, { options: '-c role=staff' });
    await abortWhileWaiting(pool, (client) => client.query(`SET LOCAL ROLE tenant; ${ADD}`));
  });

  it.skipIf(lacksPgbouncer)('commits and aborts through PgBouncer', async () => {
    await abortWhileWaiting(postgresPool(await startPgbouncer(db.server)), add);
    expect(await db.sql("SELECT pid FROM pg_stat_activity WHERE application_name LIKE 'synod:%'")).toEqual([]);
  });

  it('reports a transaction that was rolled back by hand, until it is prepared again', async () => {
    const bank = db.open();
    await bank.prepare('1');
    await db.sql("ROLLBACK PREPARED 'synod:bank:1'");
    for (const _ of [1, 2]) await expect(bank.commit('1')).rejects.toMatchObject({ code: 'POSTGRES_PREPARED_LOST' });
    await db.sql(`BEGIN; ${ADD}; PREPARE TRANSACTION 'synod:bank:1'`);
    await bank.commit('1');
    expect(await db.cents()).toBe(1);
  });
});
