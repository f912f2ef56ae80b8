/** @module-tag slow */

import { createMemoryNetwork, createSystem, createWebSocketTransport, type Transport } from '@synod/runtime';
import {
  lacksPostgres,
  type PostgresServer,
  postgresPool,
  STATEMENT_STATISTICS,
  startPostgresServer,
  statementsAddedBy,
} from '@synod/test-support/postgres';
import { afterTest, eventually, numberedEnvelope, receivedNumbers } from '@synod/test-support/transport/support';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { entities } from '../../src/index.ts';
import { createPostgresTransport, postgresStore } from '../../src/stores/postgres/index.ts';
import { createRole, deliver, megabyte, newSchema, nodesOn } from './transport-support.ts';

describe.skipIf(lacksPostgres)('a transport through PostgreSQL, under faults', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgresServer({ settings: STATEMENT_STATISTICS });
  });
  afterAll(() => server.close());

  const numberOf = (selected: string) => server.sql(`SELECT ${selected}`).then(Number);

  it.each(['stop', 'crash'] as const)('goes on after a %s of the server', async (end) => {
    const start = nodesOn(server.url);
    const [n1, n2] = await Promise.all([start('n1'), start('n2')]);
    await deliver(n1, n2, 1);
    await server[end]();
    await eventually(() => expect(n1.noted('POSTGRES_FAILED')).toHaveLength(1));
    n1.transport.send(numberedEnvelope('n1', 'n2', 2));
    await expect(start('n3')).rejects.toMatchObject({ code: 'POSTGRES_FAILED' });
    await server.restart();
    await deliver(n2, n1, 3);
    await eventually(() => expect(receivedNumbers(n2)).toEqual([1, 2]));
    expect(n1.noted('POSTGRES_RECONNECTED')).toHaveLength(1);
  });

  it('frees the name and the rows of a node that stops reading, and stops that node if it returns', async () => {
    const schema = newSchema();
    const start = nodesOn(server.url, schema);
    const n1 = await start('n1');
    const url = await createRole(server, 'cut');
    await server.sql('ALTER ROLE cut SUPERUSER');
    const old = await nodesOn(url, schema)('n2');
    await deliver(n1, old, 1);
    await server.sql('ALTER ROLE cut NOLOGIN');
    await server.sql(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename = 'cut'`);
    const rows = () => numberOf(`count(*) FROM ${schema}.node_messages`);
    n1.transport.send(megabyte('n1', 'n2'));
    await eventually(async () => expect(await rows()).toBeGreaterThan(0));
    const successor = start('n2');
    await eventually(async () =>
      expect(await numberOf(`count(*) FROM ${schema}.node_messages WHERE length(data) > 1e6`)).toBe(0),
    );
    await deliver(n1, await successor, 2);
    await server.sql('ALTER ROLE cut LOGIN');
    await eventually(() => expect(old.noted('NODE_TAKEN')).toHaveLength(1));
    await (await successor).transport.stop();
    n1.transport.send(numberedEnvelope('n1', 'n2', 3));
    await eventually(async () =>
      expect([await numberOf(`count(*) FROM ${schema}.node_names`), await rows()]).toEqual([1, 0]),
    );
  });

  /** Holds what `pg_dump` holds on the server at `url`: a snapshot, and a lock on each table. */
  async function duringBackup(schema: string, url: string) {
    const client = await postgresPool(url).connect();
    afterTest(() => client.release(true));
    await eventually(() => client.query(`SELECT '${schema}.node_messages'::regclass`));
    await client.query('BEGIN ISOLATION LEVEL REPEATABLE READ; SELECT 1');
    await client.query(`LOCK ${schema}.node_names, ${schema}.node_messages IN ACCESS SHARE MODE`);
    return client;
  }

  it('does not hold up a standby that makes a backup, and uses its space again after a vacuum', async () => {
    const primary = await startPostgresServer();
    afterTest(() => primary.close());
    const schema = newSchema();
    const start = nodesOn(primary.url, schema);
    const [n1, n2] = await Promise.all([start('n1'), start('n2')]);
    const standby = await primary.startStandby('async');
    afterTest(() => standby.close());
    const backup = await duringBackup(schema, standby.url);
    const read = (selected: string) => primary.sql(`SELECT ${selected}`).then(Number);
    async function sizeAfterMegabytes(first: number, last: number): Promise<number> {
      for (let count = first; count <= last; count++) {
        n1.transport.send(megabyte('n1', 'n2'));
        await deliver(n1, n2, count);
      }
      const expiry = () => read(`extract(epoch FROM min(expires_at)) FROM ${schema}.node_names`);
      const before = await expiry();
      await eventually(async () => expect(await expiry()).toBeGreaterThan(before));
      return read(`pg_total_relation_size('${schema}.node_messages')`);
    }
    const size = await sizeAfterMegabytes(1, 8);
    await primary.sql(`VACUUM ${schema}.node_messages`);
    await primary.sql(`CREATE TABLE ${schema}.later ()`);
    await eventually(() => standby.sql(`TABLE ${schema}.later`));
    await backup.query('COMMIT');
    await primary.sql(`VACUUM ${schema}.node_messages`);
    expect(await sizeAfterMegabytes(9, 14)).toBeLessThan(size + 2e6);
    expect([n2.received.length, n1.drops]).toEqual([28, []]);
  });

  it('reads no more for a message the longer a backup runs', async () => {
    const schema = newSchema();
    const start = nodesOn(server.url, schema);
    const [n1, n2] = await Promise.all([start('n1'), start('n2')]);
    await server.sql('CREATE EXTENSION IF NOT EXISTS pg_stat_statements');
    await duringBackup(schema, server.url);
    const writer = await postgresPool(server.url).connect();
    afterTest(() => writer.release(true));
    await writer.query('BEGIN; SELECT pg_current_xact_id()');
    let sent = 0;
    async function blocksPerExchange(): Promise<number> {
      await server.sql(`ANALYZE ${schema}.node_messages; SELECT pg_stat_statements_reset()`);
      for (let count = 0; count < 30; count++) await deliver(n1, n2, ++sent);
      return numberOf(`sum(shared_blks_hit + shared_blks_read) / sum(calls) FROM pg_stat_statements
        WHERE query LIKE 'CALL %${schema}%node_exchange%'`);
    }
    const early = await blocksPerExchange();
    await server.sql(`INSERT INTO ${schema}.node_messages SELECT 'test/n' || node, n::text::xid8, '', repeat('x', 500)::bytea
      FROM generate_series(1, 2) node, generate_series(1, 500) n`);
    await server.sql(`DELETE FROM ${schema}.node_messages WHERE sender = ''`);
    expect(early).toBeGreaterThan(0);
    expect(await blocksPerExchange()).toBeLessThan(2 * early);
  });

  it('adds no entries to pg_stat_statements', async () => {
    const start = nodesOn(server.url);
    const [n1, n2] = await Promise.all([start('n1'), start('n2')]);
    await deliver(n1, n2, 1);
    const added = await statementsAddedBy(server, async () => {
      for (let count = 2; count < 30; count++) await deliver(n1, n2, count);
    });
    expect(added.filter((text) => text.includes('node_'))).toEqual([]);
  });

  describe('entities', () => {
    const machine = setup({}).createMachine({ initial: 'off', states: { off: { on: { Press: 'on' } }, on: {} } });
    type Kind = 'postgres' | 'websocket' | 'another' | 'none';

    async function startInstance(node: string, schema: string, kind: Kind) {
      const pool = postgresPool(server.url);
      const transports: Record<Kind, () => { transport?: Transport }> = {
        postgres: () => ({ transport: createPostgresTransport({ cluster: 'test', pool, schema }) }),
        another: () => ({ transport: createMemoryNetwork().transport() }),
        websocket: () => ({ transport: createWebSocketTransport({ cluster: 'test' }) }),
        none: () => ({}),
      };
      const log: string[] = [];
      const system = await createSystem({ node, ...transports[kind](), log: ({ text }) => void log.push(text) });
      afterTest(() => system.shutdown());
      const options = { system, machine, name: 'lamp', shards: 4, leaseMs: 2_000 };
      const timeoutMs = kind === 'postgres' && node === 'a' ? 30_000 : 3_000;
      return { log, lamps: await entities({ ...options, timeoutMs, store: postgresStore(pool, { schema }) }) };
    }

    it('share their shards with only a database', async () => {
      const schema = newSchema();
      const [a, b] = await Promise.all([
        startInstance('a', schema, 'postgres'),
        startInstance('b', schema, 'postgres'),
      ]);
      await eventually(() => expect([a, b].map(({ lamps }) => lamps.status().shards)).toEqual([2, 2]));
      for (const id of 'abcdefgh') await a.lamps.get(id).create();
      for (const id of 'abcdefgh') expect((await a.lamps.get(id).send({ type: 'Press' })).value).toBe('on');
    });

    it('log that their transport has lost the database', async () => {
      const schema = newSchema();
      const { log } = await startInstance('a', schema, 'postgres');
      await server.sql(`ALTER ROUTINE ${schema}.node_exchange RENAME TO gone`);
      await eventually(() => expect(log.join('\n')).toMatch(/node_exchange.* does not exist/));
    });

    it.each<[Kind, Kind]>([
      ['none', 'none'],
      ['another', 'another'],
      ['postgres', 'websocket'],
      ['websocket', 'postgres'],
      ['postgres', 'none'],
    ])('name this transport if the first instance has %s, and the second %s', async (first, second) => {
      const schema = newSchema();
      const a = await startInstance('a', schema, first);
      await a.lamps.get('1').create();
      const b = await startInstance('b', schema, second);
      await expect(b.lamps.get('1').send({ type: 'Press' })).rejects.toThrow('createPostgresTransport');
      await eventually(() => expect(b.log.join('\n')).toMatch(/takes no shards.*createPostgresTransport/));
    });
  });
});
