/** @module-tag slow */

import { MemoryNodes } from '@synod/test-support/memory-nodes';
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
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { DecisionStore } from '../src/decisions.ts';
import { postgresDecisions, postgresResource, transactions } from '../src/index.ts';
import { resourceOn, type Work } from './postgres-support.ts';

const SETTING = 'pg_stat_statements.track_utility';

describe.skipIf(lacksPostgres)('transactions in pg_stat_statements', { timeout: 60_000 }, () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgresServer({
      settings: { ...STATEMENT_STATISTICS, max_prepared_transactions: 4, fsync: 'off' },
    });
  }, 60_000);
  afterAll(() => server.close());

  async function urlOfNewUser(name: string) {
    await server.sql(`CREATE USER ${name} PASSWORD '${name}'`);
    return Object.assign(new URL(server.url), { username: name, password: name }).href;
  }

  it.for(['direct', 'pooled'])(
    "adds no entries on a %s connection, and leaves the app's statements tracked",
    async (way, { skip }) => {
      skip(way === 'pooled' && lacksPgbouncer);
      const pool = postgresPool(way === 'pooled' ? await startPgbouncer(server, { size: 1 }) : server.url, { max: 1 });
      const bank = resourceOn(pool, way);
      const work: Work = async (client) => {
        await client.query('SET TRANSACTION ISOLATION LEVEL SERIALIZABLE');
        expect((await client.query(`SHOW ${SETTING}`)).rows).toEqual([{ [SETTING]: 'on' }]);
      };
      async function run(round: number) {
        for (const decision of ['commit', 'abort'] as const) {
          await bank.prepare(decision + round, work);
          // The server refuses the repeated decision.
          for (const _ of [1, 2]) {
            await bank[decision](decision + round);
            expect((await pool.query(`SHOW ${SETTING}`)).rows).toEqual([{ [SETTING]: 'on' }]);
          }
        }
      }
      await bank.prepared();
      await run(1);
      expect(await statementsAddedBy(server, () => run(2))).toEqual([]);
      expect(await bank.prepared()).toEqual([]);
    },
  );

  it.for(['direct', 'pooled'])(
    'leaves no timer on a %s connection whose queries a tracer copies',
    async (way, { skip }) => {
      skip(way === 'pooled' && lacksPgbouncer);
      const pool = postgresPool(way === 'pooled' ? await startPgbouncer(server, { size: 1 }) : server.url);
      let ownObjects = 0;
      pool.on('connect', (client) => {
        const { query } = client;
        Object(client).query = (first: { text?: string; submit?: unknown }, ...rest: unknown[]) => {
          if (first.submit) ownObjects++;
          return Reflect.apply(query, client, [first.text ? { ...first, text: `${first.text} /**/` } : first, ...rest]);
        };
      });
      const set = vi.spyOn(globalThis, 'setTimeout');
      const clear = vi.spyOn(globalThis, 'clearTimeout');
      onTestFinished(() => void vi.restoreAllMocks());
      const bank = resourceOn(pool, `traced-${way}`);
      await bank.prepared();
      await bank.prepare('1', () => {});
      await bank.commit('1');
      // The server refuses the repeated decision.
      await bank.commit('1');
      const long = set.mock.results.filter((_, at) => set.mock.calls[at]?.[1] === 2 ** 31 - 1);
      const cleared = new Set(clear.mock.calls.flat());
      expect(new Set(long.map(({ value }) => cleared.has(value)))).toEqual(new Set([true]));
      expect(ownObjects > 0).toBe(way === 'pooled');
    },
  );

  it('adds no entries for batches of decisions', async () => {
    const store = postgresDecisions(postgresPool(server.url)) as DecisionStore;
    await store.open('store');
    async function run(size: number) {
      const ids = Array.from({ length: size }, (_, at) => `${size}-${at}`);
      await Promise.all(
        ids.map((id) => store.begin({ id, key: id, leaseMs: size, resources: ['a'], operations: Buffer.from(id) })),
      );
      await Promise.all(
        ids.map((id, at) =>
          store.update(at % 2 ? { id, leaseMs: at } : { id, decision: 'abort', reason: id, keepMs: at }),
        ),
      );
      await store.takeOverdue(ids, size);
    }
    await run(5);
    expect(await statementsAddedBy(server, () => run(9))).toEqual([]);
  });

  it('needs only the right to set the parameter, and commits after losing it', async () => {
    const bank = resourceOn(postgresPool(await urlOfNewUser('granted')));
    await server.sql(`GRANT SET ON PARAMETER ${SETTING} TO granted`);
    const run = (id: string) => bank.prepare(id, () => {}).then(() => bank.commit(id));
    await bank.prepared();
    await run('1');
    expect(await statementsAddedBy(server, () => run('2'))).toEqual([]);
    await bank.prepare('3', () => {});
    await server.sql(`REVOKE SET ON PARAMETER ${SETTING} FROM granted`);
    await expect(bank.commit('3')).rejects.toThrow('permission denied');
    await bank.commit('3');
    await run('4');
    expect(await bank.prepared()).toEqual([]);
  });

  it('warns if the role lacks that right', async () => {
    const sql = postgresResource(postgresPool(await urlOfNewUser('plain')), () => {});
    const logged: unknown[] = [];
    const system = await new MemoryNodes({}).start('a', { log: ({ code }) => void logged.push(code) });
    onTestFinished(() => system.kill());
    await transactions({ system, resources: { sql } });
    await expect.poll(() => logged, { timeout: 20_000 }).toContain('POSTGRES_STATEMENTS_TRACKED');
  });
});
