/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import { eq, sql } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { integer, pgTable, text } from 'drizzle-orm/pg-core';
import { Kysely, PostgresDialect } from 'kysely';
import type pg from 'pg';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { outsideTransaction, postgresResource, type Resource, transactions } from '../src/index.ts';
import { ADD, add, sharedDatabase } from './postgres-support.ts';

type Work = (client: pg.PoolClient, pool: pg.Pool) => unknown;
type Tables = { accounts: { id: string; cents: number } };

const OUTSIDE = { decision: 'abort', reason: expect.stringContaining('used a pool instead of its client') };
const UNUSED = 'POSTGRES_CLIENT_UNUSED';

const accounts = pgTable('accounts', { id: text(), cents: integer() });
const drizzleUpdate = (client: pg.Pool | pg.PoolClient) => drizzle({ client }).update(accounts).set({ cents: 1 });
const kyselyUpdate = (db: Kysely<Tables>) => db.updateTable('accounts').set({ cents: 1 });

function kyselyOn(client: pg.PoolClient) {
  const dialect = new PostgresDialect({ pool: { connect: async () => client, end: async () => {}, options: {} } });
  return new Kysely<Tables>({ dialect });
}

describe.skipIf(lacksPostgres)('work and its client', { tags: ['exhaustive'], timeout: 60_000 }, () => {
  const db = sharedDatabase();
  beforeAll(async () => void (await db.sql("ALTER TABLE accounts ADD id text DEFAULT 'ann'")));

  async function host(ledger: Resource, prepareTimeoutMs = 20_000) {
    const nodes = new MemoryNodes({});
    const logged = [] as string[];
    onTestFinished(() => nodes.shutdown());
    const system = await nodes.start('a', { log: ({ code }) => void logged.push(code) });
    const vote = { prepare: (_: string, agrees: boolean) => agrees, commit() {}, abort() {} };
    const tx = await transactions({ system, resources: { ledger, vote }, prepareTimeoutMs });
    // The start warns of the storage in memory.
    logged.length = 0;
    return { logged, run: (change = {}, agrees = true) => tx.run({ 'ledger@a': change, 'vote@a': agrees }) };
  }

  const start = (work: Work, pool = postgresPool(db.server.url)) =>
    host(postgresResource(pool, (client) => work(client, pool)));

  it.each(['Drizzle', 'Kysely'])("commits and aborts the manual's example of %s", async (name) => {
    const page = readFileSync(new URL('../../docs/reference/transactions.md', import.meta.url), 'utf8');
    const code = new RegExp(`### ${name}.*?export const ledger = (.*?)\`\`\``, 's').exec(page)?.[1];
    const pool = postgresPool(db.server.url);
    const scope = { postgresResource, pool, accounts, drizzle, eq, sql, Kysely, PostgresDialect };
    const create = new Function(...Object.keys(scope), `return ${code?.replace(/: Change|<Tables>/g, '')}`);
    const { run, logged } = await host(create(...Object.values(scope)));
    expect(await run({ account: 'ann', cents: 5 })).toMatchObject({ decision: 'commit' });
    expect(await run({ account: 'ann', cents: 7 }, false)).toMatchObject({ reason: 'vote@a refused.' });
    expect(await run({ account: 'bob', cents: 9 })).toMatchObject({ reason: 'ledger@a refused.' });
    expect([await db.cents(), logged]).toEqual([5, []]);
  });

  it.each<[string, Work, string[]]>([
    ['runs only outside', () => outsideTransaction(() => db.sql(ADD)).then(() => true), [UNUSED]],
    ['drops a lazy query', (client) => void drizzleUpdate(client), [UNUSED]],
    ['returns a lazy query that runs when it is awaited', (client) => drizzleUpdate(client), []],
    ['refuses without a query', () => false, []],
  ])('logs what is wrong if work %s', async (_, work, codes) => {
    const { run, logged } = await start(work);
    await run();
    expect(logged).toEqual(codes);
  });

  it.each<[string, Work]>([
    ['Drizzle on the pool', (_, pool) => drizzleUpdate(pool)],
    ['Kysely on the pool', (_, pool) => kyselyUpdate(new Kysely({ dialect: new PostgresDialect({ pool }) })).execute()],
    ['a query on another pool', () => db.sql(ADD)],
    ['Drizzle on a pool of its own', () => drizzle(db.server.url).update(accounts).set({ cents: 1 })],
    ['a query on the pool', (_, pool) => pool.query(ADD)],
    ['a query on the pool whose error is caught', (_, pool) => pool.query(ADD).catch(() => true)],
    ['a query on the pool with a callback', (_, pool) => new Promise((resolve) => pool.query(ADD, resolve))],
  ])('aborts, and changes nothing, for %s', async (_, work) => {
    const { run, logged } = await start((client, pool) => client.query('SELECT').then(() => work(client, pool)));
    expect(await run()).toMatchObject(OUTSIDE);
    expect([await db.cents(), logged]).toEqual([0, []]);
  });

  it('refuses the pool to work that outlasts its abort', async () => {
    let resume = () => {};
    let late: Promise<unknown> | undefined;
    const pool = postgresPool(db.server.url);
    const work = () => {
      late = new Promise<void>((resolve) => {
        resume = resolve;
      }).then(() => pool.query(ADD));
      return late;
    };
    const { run } = await host(postgresResource(pool, work), 2_000);
    expect(await run()).toMatchObject({ decision: 'abort' });
    resume();
    await expect(late).rejects.toMatchObject({ code: 'POSTGRES_WORK_OUTSIDE' });
    expect(await db.cents()).toBe(0);
  });

  it.each([0, 0n, null, '', Number.NaN, 1, 'yes', { rowCount: 0 }])(
    'aborts if work or prepare returns %o',
    async (result) => {
      const aborted = {
        decision: 'abort',
        reason: expect.stringContaining('return true to agree, or false to refuse.'),
      };
      const unclear = await start((client) => client.query(ADD).then(() => result));
      expect(await unclear.run()).toMatchObject(aborted);
      const agreeing = await start(add);
      expect(await agreeing.run({}, result as never)).toMatchObject(aborted);
      expect(await db.cents()).toBe(0);
    },
  );

  it('keeps a write of outsideTransaction after an abort', async () => {
    const { run } = await start((_, pool) => outsideTransaction(() => drizzleUpdate(pool)).then(() => false));
    expect([(await run()).reason, await db.cents()]).toEqual(['ledger@a refused.', 1]);
  });

  it('leaves the pool to what work has started, once the transaction has ended', async () => {
    const { promise: ended, resolve } = Promise.withResolvers<void>();
    let later: Promise<unknown> | undefined;
    const { run } = await start((client, pool) => {
      later = ended.then(() => pool.query(ADD));
      return add(client);
    });
    expect(await run()).toMatchObject({ decision: 'commit' });
    resolve();
    await later;
    expect(await db.cents()).toBe(2);
  });

  it("refuses a query on another resource's pool", async () => {
    const other = postgresPool(db.server.url);
    postgresResource(other, add);
    const { run } = await start((client) => Promise.all([add(client), other.query('SELECT')]));
    expect(await run()).toMatchObject(OUTSIDE);
  });

  it('aborts work whose result has a cycle and a settled promise', async () => {
    const { run } = await start(async (client) => {
      const result = [add(client)];
      result.push(await result[0], result, null);
      return result;
    });
    expect((await run()).reason).toContain('returned an object');
  });

  it('commits work that has nothing to do, and logs it once', async () => {
    const { run, logged } = await start(() => {});
    for (let count = 0; count < 10; count++) expect(await run()).toMatchObject({ decision: 'commit' });
    expect(logged).toEqual([UNUSED]);
  });

  it("does not blame work for the app's other queries, or for its move to another connection", async () => {
    const pool = postgresPool(db.server.url, { max: 1 });
    const holder = db.open();
    const { run, logged } = await start((client) => drizzleUpdate(client).then(() => true), pool);
    await holder.prepare('1');
    const result = run();
    await db.waits('transactionid');
    await pool.query('SELECT');
    await holder.abort('1');
    expect([(await result).decision, logged]).toEqual(['commit', []]);
  });

  it.each<[string, Work, string]>([
    ["Drizzle's transaction", (client) => drizzle({ client }).transaction((tx) => tx.execute(ADD)), 'ran begin'],
    [
      "Kysely's transaction",
      (client) =>
        kyselyOn(client)
          .transaction()
          .execute((tx) => kyselyUpdate(tx).execute()),
      'ran begin',
    ],
    ['a returned query that never ran', (client) => kyselyUpdate(kyselyOn(client)), 'call its execute()'],
    ['an array of Drizzle queries', (client) => [drizzleUpdate(client)], 'call its execute()'],
    ['Promise.all of Kysely queries', (client) => Promise.all([kyselyUpdate(kyselyOn(client))]), 'call its execute()'],
    ['a query deep in the result', (client) => ({ all: new Set([[drizzleUpdate(client)]]) }), 'call its execute()'],
    ['a Drizzle query that is not awaited', (client) => void drizzleUpdate(client).catch(() => {}), 'await every'],
    [
      'a Kysely query that is not awaited',
      (client) =>
        void kyselyUpdate(kyselyOn(client))
          .execute()
          .catch(() => {}),
      'await every',
    ],
  ])('aborts for %s', async (_, work, reason) => {
    const { run } = await start((client, pool) => client.query(ADD).then(() => work(client, pool)));
    expect(await run()).toMatchObject({ decision: 'abort', reason: expect.stringContaining(reason) });
    expect(await db.cents()).toBe(0);
  });

  it('rejects and logs a query on the client of an earlier transaction', async () => {
    let first: Kysely<Tables> | undefined;
    const { run, logged } = await start((client) => {
      first ??= kyselyOn(client);
      return kyselyUpdate(first)
        .execute()
        .then(() => true);
    });
    await run();
    expect((await run()).reason).toContain('after it returned');
    expect(logged).toEqual(['POSTGRES_WORK_INVALID']);
  });
});
