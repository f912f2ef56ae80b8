/** @module-tag exhaustive */
/** @module-tag upgrade */

import { createSystem } from '@synod/runtime';
import { importOld, type OldRelease, releaseOf, releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { releasedData, restorePostgres, savePostgres } from '@synod/test-support/released-data';
import { unpack } from 'msgpackr';
import type pg from 'pg';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { entities, sqlSender } from '../../src/index.ts';
import {
  createPostgresTransport,
  postgresSchema,
  postgresStore,
  postgresTransportSchema,
} from '../../src/stores/postgres/index.ts';
import { autocommit } from '../autocommit.ts';
import { openOrders, startStoreSystem } from '../stores/support.ts';
import { loadOldBuild, RELEASES } from './builds.ts';

/** The releases whose tables have today's versions. */
const UNMIGRATED = releasesFrom('0.9.0');
const MIGRATED = RELEASES.filter((release) => !UNMIGRATED.includes(release));

/** A server with a fixture of a release. */
async function restored({ version }: OldRelease, name: string, write: (directory: string) => Promise<unknown>) {
  const { directory } = await releasedData(new URL(`released/${version}/${name}.tar.br`, import.meta.url), write);
  const { url } = await startPostgres();
  await restorePostgres(url, directory);
  return { url, admin: postgresPool(url) };
}

const withOrders = (release: OldRelease) =>
  restored(release, 'orders-postgres', () => expect.fail('stored.test.ts creates this fixture'));

/** The tables of the store and the transport, as a killed node has left them. */
const withTransport = (release: OldRelease) =>
  restored(release, 'transport-postgres', async (directory) => {
    const old = await importOld(release, 'packages/entities/dist/stores/postgres/index.js');
    const { url } = await startPostgres();
    await postgresPool(url).query(`${old.postgresSchema()} ${old.postgresTransportSchema()}
      SELECT synod.node_claim('shop/' || node, node, 1000) FROM unnest('{a,b}'::text[]) node`);
    const parts = JSON.stringify([{ receiver: 'shop/b', channel: 'b', start: 0, size: 1 }]);
    await postgresPool(url).query(`CALL synod.node_exchange('shop/a', 'a', '1:1:', $1, 'x', NULL)`, [parts]);
    savePostgres(url, directory);
  });

/** The definitions of everything in a schema, without its name. */
async function definitionsOf(admin: pg.Pool, schema: string): Promise<string[]> {
  const { rows } = await admin.query(
    `SELECT pg_get_functiondef(oid) AS text FROM pg_proc WHERE pronamespace = $1::text::regnamespace
    UNION ALL SELECT concat_ws(' ', table_name, column_name, udt_name, is_nullable, column_default, collation_name)
      FROM information_schema.columns WHERE table_schema = $1
    UNION ALL SELECT indexdef FROM pg_indexes WHERE schemaname = $1
    UNION ALL SELECT definition FROM pg_views WHERE schemaname = $1`,
    [schema],
  );
  expect(rows.length).toBeGreaterThan(25);
  return rows.map(({ text }) => text.replaceAll(schema, 'synod')).sort();
}

async function createRole(admin: pg.Pool, url: string, name: string, grants: string): Promise<pg.Pool> {
  await admin.query(`CREATE ROLE "${name}" LOGIN PASSWORD '${new URL(url).password}';
    GRANT USAGE ON SCHEMA synod TO "${name}"; ${grants.replaceAll(';', ` TO "${name}";`)}`);
  return postgresPool(Object.assign(new URL(url), { username: name }).href);
}

const APP_GRANTS = `GRANT EXECUTE ON ALL ROUTINES IN SCHEMA synod;
  GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA synod;`;

async function rowsInDump(pool: pg.Pool) {
  const found: [string, Uint8Array][] = [];
  for await (const part of postgresStore(pool).dump?.(await startStoreSystem()) ?? [])
    if (part.type === 'rows') for (const { id, data } of part.rows) found.push([id, data]);
  return found;
}

describe.skipIf(lacksPostgres).each(MIGRATED)('the PostgreSQL schema of $version', (release) => {
  it('is dumped as it is, and then migrated by several instances at once, without a rewrite of its rows', async () => {
    const { url, admin } = await withOrders(release);
    const fileOfRows = async () => (await admin.query(`SELECT pg_relation_filenode('synod.entities')`)).rows;
    const [file, definitions] = await Promise.all([fileOfRows(), definitionsOf(admin, 'synod')]);
    const rows = await rowsInDump(admin);
    expect(rows.length).toBeGreaterThan(9);
    expect(await definitionsOf(admin, 'synod')).toEqual(definitions);

    await Promise.all([1, 2, 3].map(() => openOrders(postgresStore(postgresPool(url)))));
    await admin.query(postgresSchema('fresh'));
    expect(await definitionsOf(admin, 'synod')).toEqual(await definitionsOf(admin, 'fresh'));
    expect([await fileOfRows(), await rowsInDump(admin)]).toEqual([file, rows]);
  });

  it('names its SQL to a role that may not migrate, which then needs no new grant', async () => {
    const { url, admin } = await withOrders(release);
    await admin.query(`ALTER DEFAULT PRIVILEGES REVOKE EXECUTE ON ROUTINES FROM PUBLIC;
      REVOKE EXECUTE ON ALL ROUTINES IN SCHEMA synod FROM PUBLIC; CREATE PUBLICATION everything FOR ALL TABLES`);
    const app = await createRole(admin, url, 'the app', APP_GRANTS);
    const machine = createMachine({ initial: 'open', states: { open: { on: { PAY: 'paid' } }, paid: {} } });
    const open = async () =>
      entities({ system: await startStoreSystem(), store: postgresStore(app), name: 'bill', machine });
    await expect(open()).rejects.toMatchObject({
      code: 'POSTGRES_MIGRATION_NEEDED',
      message: expect.stringContaining("postgresSchema('synod')"),
    });
    await admin.query(postgresSchema());
    const bills = await open();
    await bills.get('1').create();
    await sqlSender(bills).send(autocommit(app), '1', { type: 'PAY' });
    await bills.get('1').waitFor(({ value }) => value === 'paid');
    await bills.close();
  });
});

const MESSAGES_FOR_C = `SELECT sender, encode(data, 'hex') AS data FROM synod.node_messages WHERE receiver = 'shop/c' ORDER BY sender`;

/** The transport's tables while two nodes run, with a payload for a third one, which has crashed. */
const withRunningNodes = (release: OldRelease) =>
  restored(release, 'transport-postgres', async (directory) => {
    const old = await loadOldBuild(release);
    const { url } = await startPostgres();
    const pool = postgresPool(url);
    await pool.query(old.postgresSchema() + old.postgresTransportSchema());
    await pool.query(`SELECT synod.node_claim('shop/c', 'crashed', 600000, version) FROM synod.node_schema`);
    for (const node of ['a', 'b']) {
      const transport = old.createPostgresTransport({ cluster: 'shop', pool });
      const system = await old.runtime.createSystem({ node, log: false, transport });
      onTestFinished(() => system.kill());
    }
    await expect.poll(async () => (await pool.query(MESSAGES_FOR_C)).rowCount).toBe(2);
    savePostgres(url, directory);
  });

describe.skipIf(lacksPostgres).each(UNMIGRATED)('the PostgreSQL tables of $version', (release) => {
  it('have version 4, and serve a restricted role without a migration', async () => {
    const { url, admin } = await withOrders(release);
    const identities = async () =>
      (await admin.query(`SELECT identity FROM synod.entity_sets WHERE name = 'order'`)).rows;
    const [sets, rows] = await Promise.all([identities(), rowsInDump(admin)]);
    expect((await admin.query('TABLE synod.entity_schema')).rows).toEqual([{ version: 4 }]);
    expect(rows.length).toBeGreaterThan(9);
    await admin.query(postgresSchema() + postgresSchema('fresh'));
    expect(await definitionsOf(admin, 'synod')).toEqual(await definitionsOf(admin, 'fresh'));

    const app = await createRole(admin, url, 'the app', APP_GRANTS);
    await Promise.all([1, 2, 3].map(() => openOrders(postgresStore(app))));
    expect([await identities(), await rowsInDump(app)]).toEqual([sets, rows]);
  });

  it('have the marks of trouble in their columns', async () => {
    const { admin } = await restored(release, 'failures-postgres', () =>
      expect.fail('stored-failures.test.ts creates this fixture'),
    );
    await openOrders(postgresStore(admin));
    const failed = await admin.query(
      'SELECT id, failure FROM synod.entities_view WHERE failure IS NOT NULL ORDER BY id',
    );
    expect(failed.rows).toMatchObject(
      ['pausing', 'stalled'].map((id) => ({ id, failure: { actor: 'charge', error: 'the bank is down' } })),
    );
    const timed = await admin.query(`SELECT id, round((timer_at - updated_at) / 6e4)::integer AS minutes
      FROM synod.entities WHERE timer_at IS NOT NULL`);
    expect(timed.rows).toEqual([{ id: 'packing', minutes: 60 }]);
  });

  it('of the transport have version 2, and keep their names and payloads when a node starts', async () => {
    const { url, admin } = await withRunningNodes(release);
    expect((await admin.query('TABLE synod.node_schema')).rows).toEqual([{ version: 2 }]);
    // The clock of the database cannot be set, so the claims move in time instead. That of `b` has run out.
    await admin.query(`UPDATE synod.node_names
      SET expires_at = now() + CASE name WHEN 'shop/b' THEN interval '0' ELSE interval '1 hour' END`);
    const names = async () => (await admin.query('SELECT name, life FROM synod.node_names ORDER BY name')).rows;
    const payloads = async () => (await admin.query(MESSAGES_FOR_C)).rows;
    const [[a, b, c], waiting] = await Promise.all([names(), payloads()]);
    expect(waiting.map(({ sender, data }) => [sender, unpack(Buffer.from(data, 'hex'))])).toEqual(
      [a, b].map(({ name, life }) => [name, [{ kind: 'here', life }]]),
    );

    const pool = await createRole(admin, url, 'app', APP_GRANTS);
    const transport = createPostgresTransport({ cluster: 'shop', pool });
    const system = await createSystem({ node: 'b', log() {}, transport });
    onTestFinished(() => system.kill());
    expect(await names()).toEqual([a, { name: 'shop/b', life: expect.not.stringContaining(b.life) }, c]);
    expect(await payloads()).toEqual(expect.arrayContaining(waiting));
    await admin.query(postgresSchema('fresh') + postgresTransportSchema('fresh'));
    expect(await definitionsOf(admin, 'synod')).toEqual(await definitionsOf(admin, 'fresh'));
  });
});

describe.skipIf(lacksPostgres)('a migration', () => {
  const release = releaseOf('0.8.0');

  it('leaves sending to the roles that could send, and to no other', async () => {
    const { url, admin } = await withOrders(release);
    await admin.query('REVOKE EXECUTE ON FUNCTION synod.entity_send, synod.entity_create FROM PUBLIC');
    const webhook = await createRole(admin, url, 'webhook', 'GRANT EXECUTE ON FUNCTION synod.entity_send;');
    const reader = await createRole(admin, url, 'reader', 'ALTER DEFAULT PRIVILEGES GRANT EXECUTE ON ROUTINES;');
    await admin.query(postgresSchema());
    const sender = sqlSender({ name: 'order', machine: createMachine({}), version: 1 });
    await sender.send(autocommit(webhook), 'keys', { type: 'ADD' });
    await expect(sender.create(autocommit(webhook), 'new')).rejects.toThrow('permission denied');
    await expect(sender.send(autocommit(reader), 'keys', { type: 'ADD' })).rejects.toThrow('permission denied');
  });

  it('fails without an effect while a table stays locked', async () => {
    const { admin } = await withOrders(release);
    const before = await definitionsOf(admin, 'synod');
    const backup = await admin.connect();
    onTestFinished(() => backup.release(true));
    await backup.query('BEGIN; SELECT FROM synod.entities');
    await expect(openOrders(postgresStore(admin))).rejects.toThrow('lock timeout');
    expect(await definitionsOf(admin, 'synod')).toEqual(before);
  });

  it.for(['the owner', 'a restricted role'])('of the transport lets %s start', async (who) => {
    const { url, admin } = await withTransport(release);
    const pool = who === 'the owner' ? admin : await createRole(admin, url, 'app', APP_GRANTS);
    const start = () =>
      createSystem({ node: 'b', log() {}, transport: createPostgresTransport({ cluster: 'shop', pool }) });
    if (pool !== admin) {
      await expect(start()).rejects.toMatchObject({
        code: 'POSTGRES_MIGRATION_NEEDED',
        message: expect.stringContaining("postgresTransportSchema('synod')"),
      });
      await admin.query(postgresTransportSchema());
    }
    const system = await start();
    expect((await admin.query('SELECT name FROM synod.node_names')).rows).toEqual([{ name: 'shop/b' }]);
    await system.shutdown();
    await admin.query(postgresSchema() + postgresSchema('fresh') + postgresTransportSchema('fresh'));
    expect(await definitionsOf(admin, 'synod')).toEqual(await definitionsOf(admin, 'fresh'));

    await admin.query('UPDATE synod.node_schema SET version = 99');
    await expect(start()).rejects.toMatchObject({ code: 'POSTGRES_SCHEMA_VERSION' });
  });
});
