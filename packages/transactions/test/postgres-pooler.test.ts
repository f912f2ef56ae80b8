/** @module-tag slow */

import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { lacksPgbouncer, lacksPostgres, postgresPool, startPgbouncer } from '@synod/test-support/postgres';
import type pg from 'pg';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { postgresDecisions, postgresResource, transactions } from '../src/index.ts';
import { ADD, add, resourceOn, sharedDatabase, type Work } from './postgres-support.ts';

describe.skipIf(lacksPostgres || lacksPgbouncer)('behind a pooler', { tags: ['exhaustive'], timeout: 60_000 }, () => {
  const db = sharedDatabase();

  async function start(pool: pg.Pool, work: Work, store?: pg.Pool, prepareTimeoutMs = 20_000) {
    const nodes = new MemoryNodes({});
    const logged = [] as string[];
    onTestFinished(() => nodes.shutdown());
    const tx = await transactions({
      system: await nodes.start('a', { log: ({ code }) => void logged.push(code) }),
      resources: { ledger: postgresResource(pool, work) },
      decisions: store && postgresDecisions(store),
      prepareTimeoutMs,
    });
    return { logged, run: () => tx.run({ 'ledger@a': 1 }) };
  }

  it.each([20, 2])('commits a burst of three instances on one row, with %i server connections', async (size) => {
    const url = await startPgbouncer(db.server, { size });
    const work = vi.fn<Work>(async (client) => {
      await client.query(
        'SET TRANSACTION ISOLATION LEVEL REPEATABLE READ; SET TRANSACTION ISOLATION LEVEL READ COMMITTED',
      );
      // This parameter keeps the waiter from being displaced.
      await client.query(`${ADD} WHERE $1`, [{ toPostgres: () => 'true' }]);
    });
    const pools = [1, 2, 3].map(() => postgresPool(url));
    const instances = await Promise.all(pools.map((pool) => start(pool, work, pool)));
    const results = await Promise.all(instances.flatMap(({ run }) => Array.from({ length: 10 }, run)));
    expect(results.map(({ decision, reason }) => reason ?? decision)).toEqual(Array(30).fill('commit'));
    expect([await db.cents(), work.mock.calls.length]).toEqual([30, 30]);
  });

  it('commits with one server connection', async () => {
    const { run } = await start(postgresPool(await startPgbouncer(db.server, { size: 1 })), add);
    expect(await run()).toMatchObject({ decision: 'commit' });
  });

  it('lets others pass the waiters for a lock, and lets its holder commit', async () => {
    const url = await startPgbouncer(db.server, { size: 4 });
    const holder = resourceOn(postgresPool(url), 'holder');
    const bank = resourceOn(postgresPool(url));
    await holder.prepare('0');
    const waiters = [...'123456'].map((id) => bank.prepare(id).then(() => bank.commit(id)));
    await db.waits('tuple');
    await bank.prepare('other', (client) => client.query('SELECT'));
    await bank.commit('other');
    await holder.commit('0');
    await Promise.all(waiters);
    expect(await db.cents()).toBe(7);
  });

  it("lets the holder of a lock commit after the app's own queries have filled the pooler", async () => {
    const url = await startPgbouncer(db.server, { size: 3 });
    const holder = resourceOn(postgresPool(url), 'holder');
    const app = postgresPool(url);
    const { run, logged } = await start(postgresPool(url), add);
    const waiting = () => db.sql("SELECT pid FROM pg_stat_activity WHERE wait_event_type = 'Lock'");
    await holder.prepare('0');
    const waiters: Promise<unknown>[] = [run(), run()];
    await expect.poll(waiting, { timeout: 10_000 }).toHaveLength(2);
    waiters.push(app.query(ADD), app.query(ADD));
    await expect.poll(async () => (await waiting()).length, { timeout: 10_000 }).toBeGreaterThan(2);
    await holder.commit('0').finally(() => db.open({}, 'holder').abort('0'));
    await Promise.all(waiters);
    expect([await db.cents(), logged.filter((code) => code.startsWith('POSTGRES'))]).toEqual([5, []]);
  });

  it('lets a slow statement finish in a full pooler', async () => {
    const { run } = await start(postgresPool(await startPgbouncer(db.server, { size: 1 })), async (client) => {
      await client.query(`${ADD} RETURNING now()`);
      await client.query('SELECT pg_sleep(1.2)');
    });
    expect([(await run()).decision, await db.cents()]).toEqual(['commit', 1]);
  });

  it.each([
    ['transaction', 'shared decisions'],
    ['session', 'its own storage'],
  ] as const)('names a pooler in %s mode that other clients fill, with %s', async (mode, store) => {
    const url = await startPgbouncer(db.server, { size: 1, mode });
    const decisions = store === 'shared decisions' ? postgresPool(db.server.url) : undefined;
    const { run, logged } = await start(postgresPool(url, { maxUses: 1 }), add, decisions, 1_500);
    const other = await postgresPool(url).connect();
    await other.query('BEGIN');
    const { reason } = await run().finally(() => other.release(true));
    expect(reason).toMatch(/did not vote.*pooler/);
    expect(logged).toContain('POSTGRES_POOLER_FULL');
  });

  it('does not blame the pooler for a lock', async () => {
    const holder = db.open();
    const { run } = await start(postgresPool(await startPgbouncer(db.server)), add, undefined, 1_000);
    await run();
    await holder.prepare('1');
    const { reason } = await run();
    await holder.abort('1');
    expect(reason).toBe('ledger@a did not vote within 1000 ms.');
  });
});
