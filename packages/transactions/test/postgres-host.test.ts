/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import { describe, expect, it, onTestFinished } from 'vitest';
import { postgresResource, type Resource, transactions } from '../src/index.ts';
import { ADD, sharedDatabase } from './postgres-support.ts';

const PATIENT = { timeout: 20_000 };

describe.skipIf(lacksPostgres)('postgresResource in a host', { tags: ['exhaustive'], timeout: 60_000 }, () => {
  const db = sharedDatabase();
  const gids = () => db.sql('SELECT gid FROM pg_prepared_xacts');

  /** The resource `sql` runs its operation. The resource `other` calls `prepare`. */
  async function start(prepare: Resource['prepare'], nodes = new MemoryNodes({})) {
    const sql = postgresResource<string>(postgresPool(db.server.url), (client, text) =>
      client.query(text).then(() => true),
    );
    onTestFinished(() => nodes.shutdown());
    const resources = { sql, other: { prepare, commit() {}, abort() {} } };
    return transactions({
      system: await nodes.start('a', {}),
      resources,
      preparation: 'parallel',
      prepareTimeoutMs: 15_000,
    });
  }

  it('runs the example of the manual', async () => {
    await db.sql("ALTER TABLE accounts ADD name text DEFAULT 'ann'");
    await db.sql('CREATE TABLE entries (key text, account text, cents int)');
    const page = readFileSync(new URL('../../docs/book/transactions.md', import.meta.url), 'utf8');
    const code = /(postgresResource\(pool.*?)```/s.exec(page)?.[1]?.replace(/: \{.*?\}/, '');
    const ledger = new Function('postgresResource', 'pool', `return ${code}`)(
      postgresResource,
      postgresPool(db.server.url),
    );
    const nodes = new MemoryNodes({});
    onTestFinished(() => nodes.shutdown());
    const tx = await transactions({ system: await nodes.start('a', {}), resources: { ledger } });
    const change = async (cents: number) => (await tx.run({ 'ledger@a': { account: 'ann', cents } })).decision;
    expect([await change(5), await change(-6), await db.cents()]).toEqual(['commit', 'abort', 5]);
  });

  it('tells the caller of max_prepared_transactions', async () => {
    const tx = await start(() => {});
    const bank = db.open();
    for (const id of '1234') await bank.prepare(id, () => {});
    const { reason } = await tx.run({ 'sql@a': ADD });
    for (const id of '1234') await bank.abort(id);
    expect(reason).toMatch(/POSTGRES_CANNOT_PREPARE.*max_prepared_transactions/);
  });

  it('ends a running statement when another resource refuses', async () => {
    const tx = await start(() => db.waits('PgSleep').then(() => false));
    expect(await tx.run({ 'sql@a': `${ADD}; SELECT pg_sleep(600)`, 'other@a': 1 })).toMatchObject({
      reason: 'other@a refused.',
    });
    await expect.poll(() => tx.inDoubt(), PATIENT).toEqual([]);
  });

  it('commits more transactions on one row than the pool has connections', async () => {
    const tx = await start(() => {});
    await Promise.all(Array.from({ length: 32 }, () => tx.run({ 'sql@a': ADD, 'other@a': 1 })));
    expect(await db.cents()).toBe(32);
  });

  it('rolls back after a restart of the node', async () => {
    const nodes = new MemoryNodes({});
    const tx = await start(() => new Promise(() => {}), nodes);
    void tx.run({ 'sql@a': ADD, 'other@a': 1 }).catch(() => {});
    await expect.poll(gids, PATIENT).toHaveLength(1);
    await nodes.kill('a');
    await start(() => {}, nodes);
    await expect.poll(gids, PATIENT).toEqual([]);
    expect(await db.cents()).toBe(0);
  });

  it('lists a lost transaction until it is repaired', async () => {
    let gid = '';
    const tx = await start(async () => {
      await expect.poll(gids, PATIENT).toHaveLength(1);
      [gid] = await gids();
      await expect.poll(() => db.sql(`ROLLBACK PREPARED '${gid}'`), PATIENT).toEqual([]);
    });
    const running = tx.run({ 'sql@a': ADD, 'other@a': 1 });
    await expect.poll(() => JSON.stringify(tx.inDoubt()), PATIENT).toContain('POSTGRES_PREPARED_LOST');
    expect(JSON.stringify(tx.inDoubt())).toContain(gid);
    await db.sql(`BEGIN; ${ADD}; PREPARE TRANSACTION '${gid}'`);
    expect(await running).toMatchObject({ decision: 'commit' });
    await expect.poll(db.cents, PATIENT).toBe(1);
  });
});
