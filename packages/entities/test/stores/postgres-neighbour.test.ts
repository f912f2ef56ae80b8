/** @module-tag slow */

import {
  lacksPgbouncer,
  lacksPostgres,
  type PostgresServer,
  postgresPool,
  STATEMENT_STATISTICS,
  startPgbouncer,
  startPostgresServer,
  statementsAddedBy,
} from '@synod/test-support/postgres';
import type pg from 'pg';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { createMachine } from 'xstate';
import type { EntityTable } from '../../src/contract/store.ts';
import { entities, fromSql, sqlSender } from '../../src/index.ts';
import { postgresSchema, postgresStore } from '../../src/stores/postgres/index.ts';
import { ALL_DUE, DETAILS, entityWrite, historyRows, MEMBER, numberedIds, startStoreSystem } from './support.ts';

const SLOWLY = { timeout: 20_000 };

describe.skipIf(lacksPostgres)('the PostgreSQL store beside an app', { timeout: 60_000 }, () => {
  let server: PostgresServer;
  beforeAll(async () => {
    // Only sessions with `synchronous_commit = on` wait for the absent standby.
    const standby = { synchronous_standby_names: 'absent', synchronous_commit: 'local' };
    server = await startPostgresServer({ settings: { ...STATEMENT_STATISTICS, ...standby, fsync: 'off' } });
  }, 60_000);
  afterAll(() => server.close());

  async function open(pool: pg.Pool, schema: string, name = 'order', timeoutMs = 20_000) {
    const table = await postgresStore(pool, { schema, timeoutMs }).open({
      system: await startStoreSystem(),
      name,
      shards: 8,
    });
    onTestFinished(() => table.close());
    return table;
  }

  /** Gives settings to all later sessions. Returns a pool without them. */
  async function setForRole(...settings: string[]) {
    const admin = postgresPool(server.url, { options: '-c statement_timeout=0 -c synchronous_commit=local' });
    onTestFinished(async () => void (await admin.query('ALTER ROLE postgres RESET ALL')));
    for (const setting of settings) await admin.query(`ALTER ROLE postgres SET ${setting}`);
    return admin;
  }

  test('calls with other values and sizes add no entry to pg_stat_statements', async () => {
    const pool = postgresPool(server.url);
    const tables: EntityTable[] = [];
    for (const name of numberedIds(5, 'kind')) tables.push(await open(pool, 'calls', name));
    const table = tables[0] as EntityTable;
    async function work(size: number) {
      const ids = numberedIds(size, `${size} '"\\`);
      const shards = ids.map((_, at) => at);
      const update = { member: { ...MEMBER, heartbeat: size }, evict: [], assign: [] };
      await Promise.all(tables.slice(0, size).map((each) => each.updateOwnership(update)));
      const details = { details: DETAILS, history: { put: historyRows(0, size) } };
      for (const revision of [1, 2])
        await table.commit(ids.map((id) => entityWrite(id, { ...details, revision, states: ['open', id] })));
      expect(await table.load(ids, () => {}, { shards, found() {} })).toHaveLength(size);
      await table.due({ ...ALL_DUE, shards });
      await table.list({ after: ids[0], limit: size });
      await table.list({ state: 'open', limit: size });
      await table.search?.({ state: 'open', where: { [`field${size}`]: size }, limit: size });
      await table.groups?.({ state: 'open' });
      await table.estimate?.();
      await table.history?.({ id: `${ids[0]}`, from: 0, limit: size });
      await table.report?.(MEMBER.id, { unfit: [], senders: ids, sleepers: ids });
    }
    await work(2);
    expect(await statementsAddedBy(server, () => work(3).then(() => work(5)))).toEqual([]);
  });

  test('more events from sqlSender and more runs of fromSql add no entry each', async () => {
    const pool = postgresPool(server.url);
    let finished = 0;
    const src = fromSql(async ({ client }) => (await client.query('SELECT random()')).rows);
    const machine = createMachine({
      initial: 'open',
      states: {
        open: { on: { PAY: 'paying' } },
        paying: { invoke: { src, onDone: 'paid' } },
        paid: { entry: () => void finished++ },
      },
    });
    const system = await startStoreSystem();
    const sender = sqlSender(await entities({ system, name: 'order', machine, store: postgresStore(pool) }));
    const client = await pool.connect();
    onTestFinished(() => client.release());
    async function work(sizes: number[]) {
      for (const size of sizes) {
        finished = 0;
        await client.query('BEGIN');
        for (const id of numberedIds(size, `${size}-`)) {
          await sender.create(client, id, {});
          await sender.send(client, id, { type: 'PAY' }, { key: id, by: id });
        }
        await client.query('COMMIT');
        await expect.poll(() => finished, SLOWLY).toBe(size);
      }
    }
    await work([1, 2]);
    const added = await statementsAddedBy(server, () => work([3, 4, 5, 6, 7, 8]));
    // Work in the background may run for the first time. Variants of one statement differ only in their values.
    const shapes = added.map((text) =>
      [...new Set(text.replace(/'[^']*'|\/\*.*?\*\//g, '').match(/\b[a-z_]+\b/gi))].join(' '),
    );
    expect(shapes).toEqual([...new Set(shapes)]);
  });

  test.skipIf(lacksPgbouncer)('an unanswered commit leaves no session behind a pooler', async () => {
    await open(postgresPool(server.url), 'unanswered');
    const admin = await setForRole('synchronous_commit = on');
    const table = await open(postgresPool(await startPgbouncer(server)), 'unanswered', 'order', 2_000);
    const waiting = async () =>
      (await admin.query(`SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)).rowCount;
    await expect(table.commit([entityWrite('x')])).rejects.toThrow('no response');
    await expect.poll(waiting, SLOWLY).toBe(0);
  });

  test.for(['direct', 'pipelined', 'pooled'])(
    'the build of an index outlasts all time limits of a %s connection',
    async (way, { skip }) => {
      skip(way === 'pooled' && lacksPgbouncer);
      const admin = await setForRole('statement_timeout = 900', 'lock_timeout = 100');
      await admin.query(postgresSchema(way));
      const url = way === 'pooled' ? await startPgbouncer(server, { size: 1 }) : server.url;
      const config = { query_timeout: 1_000, pipeline: way === 'pipelined' };
      const pool = postgresPool(url, config);
      const table = await open(pool, way);
      const backup = await admin.connect();
      onTestFinished(() => backup.release(true));
      await backup.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
      const until = (text: string) => expect.poll(async () => (await admin.query(text)).rowCount, SLOWLY).toBe(1);
      const builds = 'pg_stat_progress_create_index JOIN pg_stat_activity USING (pid)';
      const expectUsualLimits = async () => {
        const { rows } = await postgresPool(url).query(
          `SELECT current_setting('statement_timeout') AS statement, current_setting('lock_timeout') AS lock`,
        );
        expect(rows).toEqual([{ statement: '900ms', lock: '100ms' }]);
      };
      const lists = setInterval(() => table.index?.('owner'), 50);
      onTestFinished(() => clearInterval(lists));
      if (way === 'pooled') {
        // A cancelled build leaves an invalid index, and cannot restore the settings.
        await until(`SELECT pg_cancel_backend(pid) FROM ${builds} WHERE wait_event_type = 'Lock'`);
        await expectUsualLimits();
      }
      await until(`SELECT FROM ${builds} WHERE now() - query_start > '1.2 s'`);
      expect(pool.totalCount - pool.idleCount).toBe(1);
      await backup.query('COMMIT');
      await until(`SELECT FROM pg_index WHERE indexrelid::regclass::text ^@ '${way}.entities_field' AND indisvalid`);
      await until(`SELECT FROM pg_stat_user_tables WHERE schemaname = '${way}' AND last_analyze IS NOT NULL`);
      await expectUsualLimits();
    },
  );
});
