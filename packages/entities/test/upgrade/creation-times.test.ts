/** @module-tag slow */

import { join } from 'node:path';
import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import { describe, expect, it } from 'vitest';
import { type Entities, exportEntities, importEntities } from '../../src/index.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment } from './deployment.ts';

const machineOf = ({ xstate }: Build) =>
  xstate.createMachine({ initial: 'open', states: { open: { on: { PAY: 'paid' } }, paid: {} } });

const loadOld = () => loadOldBuild(releasesFrom('0.5.0')[0]);

async function timesOf(orders: Entities): Promise<unknown[]> {
  const times: unknown[] = [];
  for await (const { id, createdAt } of orders.list({ orderBy: 'createdAt' })) times.push([id, createdAt]);
  return times;
}

describe.skipIf(lacksPostgres)('the time of creation', needsBuildOf('0.5.0'), () => {
  it.for(['local', 'replicated', 'postgres'] as const)(
    'survives steps of 0.5.0, and is never made up (%s)',
    async (kind) => {
      const old = await loadOld();
      const { start } = await createDeployment(kind, old);
      async function deploy<T>(build: Build, use: (orders: Entities) => Promise<T>): Promise<T> {
        const { open, system, kill } = await start('a', build);
        const raft = { heartbeatIntervalMs: 20, electionTimeoutMs: [50, 100] } as const;
        const options = kind === 'replicated' ? { store: build.replicatedStore({ peers: [], raft }) } : {};
        return use(await open('order', machineOf(build), options)).finally(() => system.shutdown().then(kill));
      }
      const { updatedAt } = await deploy(NEW_BUILD, async (orders) => {
        for (const id of ['b', 'c']) await orders.get(id).create();
        return orders.get('a').create();
      });
      await deploy(old, async (orders) => {
        await orders.get('a').send({ type: 'PAY' });
        await orders.get('b').delete();
        await orders.get('b').create();
        // These two steps can share a write.
        await Promise.all([orders.get('c').delete(), orders.get('c').create()]);
        await orders.get('d').create();
      });
      await deploy(NEW_BUILD, async (orders) => {
        const wanted = [...['b', 'c', 'd'].map((id) => [id, undefined]), ['a', updatedAt]];
        expect(await timesOf(orders)).toEqual(wanted);
        expect(await orders.migrateAll()).toMatchObject({ migrated: 0 });
        for (const id of 'dcb') await orders.get(id).send({ type: 'PAY' });
        expect(await timesOf(orders)).toEqual(wanted);
      });
    },
  );

  it('survives an import by a role that may not migrate, which refuses messages from SQL', async () => {
    const { start, site, logs } = await createDeployment('restricted postgres', await loadOld());
    const { open, system } = await start('a', NEW_BUILD);
    const pool = postgresPool(site.databaseUrl);
    const from = join(site.directory, 'export');
    const source = NEW_BUILD.postgresStore(pool, { schema: 'source' });
    const original = await open('order', machineOf(NEW_BUILD), { store: source });
    const wanted = [['a', (await original.get('a').create()).updatedAt]];
    await original.close();
    const url = Object.assign(new URL(site.databaseUrl), { username: 'app' }).href;
    const copy = async () => {
      await exportEntities({ system, store: source, to: from });
      return importEntities({ system, store: NEW_BUILD.postgresStore(postgresPool(url)), from });
    };
    await pool.query(`SELECT source.entity_send('order', 'a', '{"type": "PAY"}')`);
    await expect(copy()).rejects.toMatchObject({ code: 'ENTITY_UNSUPPORTED' });
    await pool.query('DELETE FROM source.entity_inbox');
    expect(await copy()).toMatchObject({ entities: 1 });
    expect(logs.map(({ code }) => code)).toEqual(['POSTGRES_MIGRATION_NEEDED']);
    expect(await timesOf(await open('order', machineOf(NEW_BUILD)))).toEqual(wanted);
  });

  it('orders lists on schema 2, and reaches its column through an import or migrateAll', async () => {
    const { start, site } = await createDeployment('restricted postgres', await loadOld());
    const { open, system } = await start('a', NEW_BUILD);
    const orders = await open('order', machineOf(NEW_BUILD));
    const wanted: unknown[] = [];
    for (const id of 'ab') wanted.push([id, (await orders.get(id).create()).updatedAt]);
    expect(await timesOf(orders)).toEqual(wanted);
    expect((await orders.list({ orderBy: 'updatedAt', descending: true }).next()).value).toMatchObject({ id: 'b' });

    const pool = postgresPool(site.databaseUrl);
    const file = join(site.directory, 'export');
    const columnOf = async (schema: string) =>
      (await pool.query(`SELECT id, created_at::float8 FROM ${schema}.entities ORDER BY id`)).rows.map(Object.values);
    await NEW_BUILD.exportEntities({ system, store: NEW_BUILD.postgresStore(pool), to: file });
    await importEntities({ system, store: NEW_BUILD.postgresStore(pool, { schema: 'copied' }), from: file });
    expect(await columnOf('copied')).toEqual(wanted);

    await pool.query(NEW_BUILD.postgresSchema());
    await expect.poll(() => orders.migrateAll().then(() => columnOf('synod')), { timeout: 20_000 }).toEqual(wanted);
    expect(await timesOf(orders)).toEqual(wanted);
  });
});
