/** @module-tag slow */
/** @module-tag core */

import {
  lacksPgbouncer,
  lacksPostgres,
  type PostgresServer,
  postgresPool,
  startPgbouncer,
  startPostgresServer,
} from '@synod/test-support/postgres';
import { startTransport, testTransportContract } from '@synod/test-support/transport/contract';
import { afterTest, eventually, numberedEnvelope, receivedNumbers } from '@synod/test-support/transport/support';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { createPostgresTransport, postgresSchema, postgresTransportSchema } from '../../src/stores/postgres/index.ts';
import { postgresTransport } from '../../src/stores/postgres/transport/index.ts';
import { createRole, deliver, newSchema, nodesOn } from './transport-support.ts';

describe.skipIf(lacksPostgres)('a transport through PostgreSQL', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgresServer();
  });
  afterAll(() => server.close());

  function network(url: string) {
    const options = { cluster: 'test', pool: postgresPool(url), schema: newSchema() };
    return (name: string) => startTransport(name, postgresTransport(options, { forgetMs: 300 }));
  }

  describe('with notifications', () => testTransportContract(() => network(server.url)));

  describe.skipIf(lacksPgbouncer)('behind a pooler', () =>
    testTransportContract(async () => network(await startPgbouncer(server, { size: 2 }))),
  );

  it('queues a message until its receiver starts, and keeps clusters apart', async () => {
    const start = nodesOn(server.url);
    const [n1, foreign] = await Promise.all([start('n.1'), start('n.2', { cluster: 'other' })]);
    n1.transport.send(numberedEnvelope('n.1', 'n.2', 1));
    const n2 = await start('n.2');
    await eventually(() => expect(receivedNumbers(n2)).toEqual([1]));
    expect(foreign.received).toEqual([]);
  });

  it('gives a name to one of two nodes that start at once', async () => {
    const start = nodesOn(server.url);
    const results = await Promise.allSettled([start('n1'), start('n1')]);
    expect(results.filter(({ status }) => status === 'rejected')).toMatchObject([{ reason: { code: 'NODE_TAKEN' } }]);
  });

  it('needs no connection of a full pool, and works at any isolation level', async () => {
    const options = '-c default_transaction_isolation=serializable';
    const pool = postgresPool(server.url, { max: 1, options });
    const client = await pool.connect();
    afterTest(() => client.release());
    const start = nodesOn(server.url);
    const [n1, n2] = await Promise.all([start('n1', { pool }), start('n2', { pool })]);
    await deliver(n1, n2, 1);
    expect([pool.waitingCount, n1.drops, n1.noted('POSTGRES_FAILED')]).toEqual([0, [], []]);
  });

  it('reports a row that no node has written', async () => {
    const schema = newSchema();
    const start = nodesOn(server.url, schema);
    const [n1, n2] = await Promise.all([start('n1'), start('n2')]);
    await server.sql(
      `INSERT INTO ${schema}.node_messages VALUES ('test/n2', pg_current_xact_id(), 'test/n9', '\\x01')`,
    );
    await eventually(() => expect(n2.drops).toMatchObject([{ reason: 'invalid-frame' }]));
    await deliver(n1, n2, 1);
  });

  it('names a wrong option', () => {
    const pool = postgresPool(server.url);
    const wrong = [{ pool: server.url as never }, { schema: 'a"b' }, { timeoutMs: 0 }];
    for (const options of wrong)
      expect(() => createPostgresTransport({ cluster: 'test', pool, ...options })).toThrow(
        expect.objectContaining({ code: 'POSTGRES_INVALID' }),
      );
  });

  describe('roles', () => {
    /** The privileges of `role` on the transport's tables and routines. */
    const rightsOf = (role: string, schema: string) =>
      server.sql(`SELECT concat(
        has_table_privilege('${role}', '${schema}.node_messages', 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, TRIGGER'),
        has_table_privilege('${role}', '${schema}.node_names', 'SELECT, INSERT, UPDATE, DELETE, TRUNCATE, TRIGGER'),
        has_function_privilege('${role}', '${schema}.node_claim'::regproc, 'EXECUTE'))`);

    async function talk(url: string, schema: string): Promise<void> {
      const start = nodesOn(url, schema);
      await deliver(await start('n1'), await start('n2'), 1);
    }

    it('creates its tables for the role of the app alone, despite default privileges', async () => {
      const url = await createRole(server, 'owner');
      await server.sql(`CREATE ROLE other; CREATE SCHEMA own AUTHORIZATION owner;
        ALTER DEFAULT PRIVILEGES FOR ROLE owner IN SCHEMA own GRANT ALL ON TABLES TO other, PUBLIC;
        ALTER DEFAULT PRIVILEGES FOR ROLE owner GRANT ALL ON FUNCTIONS TO other`);
      await talk(url, 'own');
      expect(await rightsOf('other', 'own')).toMatch('fff');
    });

    it("says what an administrator must run, who gives access only to the store's writers", async () => {
      const url = await createRole(server, 'app');
      await server.sql(`CREATE ROLE sender; ${postgresSchema('given')}
        GRANT USAGE ON SCHEMA given TO app, sender;
        GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA given TO app;
        GRANT EXECUTE ON FUNCTION given.entity_send TO sender;
        ALTER DEFAULT PRIVILEGES IN SCHEMA given GRANT ALL ON TABLES TO sender`);
      await expect(talk(url, 'given')).rejects.toMatchObject({
        code: 'POSTGRES_INVALID',
        message: expect.stringContaining("postgresTransportSchema('given')"),
      });
      await server.sql(postgresTransportSchema('given'));
      await talk(url, 'given');
      expect(await rightsOf('sender', 'given')).toMatch('fff');
    });

    it('warns if a later grant opens the messages to a reader', async () => {
      await server.sql(
        `CREATE ROLE reader; ${postgresSchema('open')} ${postgresTransportSchema('open')} GRANT SELECT ON ALL TABLES IN SCHEMA open TO reader`,
      );
      const start = nodesOn(server.url, 'open');
      const [{ text = '' } = {}] = (await start('n1')).noted('POSTGRES_TRANSPORT_EXPOSED');
      expect(text).toMatch(/^reader may use/);
      await server.sql(text.slice(text.indexOf('REVOKE')));
      expect((await start('n2')).notes).toEqual([]);
    });

    it("is not part of the store's SQL, whose tables a backup's default privileges cover", () => {
      expect(postgresSchema()).not.toContain('node_messages');
    });

    it('names the grants that a further role needs', async () => {
      const url = await createRole(server, 'script');
      await server.sql(postgresTransportSchema('shared'));
      const { message } = (await talk(url, 'shared').catch((error: unknown) => error)) as Error;
      await server.sql(message.slice(message.indexOf('GRANT USAGE')));
      await talk(url, 'shared');
    });
  });
});
