/** @module-tag slow */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import { describe, expect, it } from 'vitest';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment } from './deployment.ts';

const machineOf = ({ xstate }: Build) =>
  xstate.createMachine({
    initial: 'open',
    states: { open: { on: { NOTE: { actions: 'note' }, PAY: 'paid' } }, paid: {} },
  });

const HOUR = 3_600_000;

const loadOld = () => loadOldBuild(releasesFrom('0.5.0')[0]);

describe.skipIf(lacksPostgres)('beside 0.5.0', needsBuildOf('0.5.0'), () => {
  it('a host migrates the schema, both use the same keys, and the view shows a rollback to 0.5.0', async () => {
    const old = await loadOld();
    const { start, logs, site } = await createDeployment('postgres', old);
    const pool = postgresPool(site.databaseUrl);
    const first = await (await start('a', old)).open('order', machineOf(old));
    await first.get('1').create();
    await first.get('1').send({ type: 'NOTE' }, { key: 'old' });
    await pool.query('CREATE VIEW report AS SELECT name, status, error FROM synod.entities_view');

    const second = await (await start('b', NEW_BUILD)).open('order', machineOf(NEW_BUILD), { version: 2 });
    expect((await pool.query('TABLE synod.entity_schema')).rows).toEqual([{ version: 1, migration: 3 }]);
    // The receipt of 0.5.0 does not tell its type.
    expect((await second.get('1').send({ type: 'PAY' }, { key: 'old' })).outcome).toEqual({
      taken: true,
      repeated: true,
    });
    await second.get('1').send({ type: 'NOTE' }, { key: 'new' });
    expect((await first.get('1').send({ type: 'NOTE' }, { key: 'new' })).outcome).toEqual({ taken: true });
    expect(logs.filter(({ code }) => code === 'ENTITY_KEY_REUSED')).toEqual([]);
    expect((await pool.query('TABLE report')).rows).toEqual([{ name: 'order', status: 'active', error: null }]);

    await second.close();
    expect((await pool.query('TABLE report')).rows).toMatchObject([
      { status: 'parked', error: expect.stringContaining('version 2') },
    ]);
    await pool.query(old.postgresSchema());
    const third = await (await start('c', old)).open('order', machineOf(old), { version: 2 });
    expect((await third.get('1').send({ type: 'PAY' }, { key: 'new' })).value).toBe('open');
    expect((await third.get('1').send({ type: 'PAY' })).value).toBe('paid');
  });

  it('a host of 0.5.0 resumes an entity that a change without a version has parked, when its timer is due', async () => {
    const old = await loadOld();
    const { start } = await createDeployment('postgres', old);
    const timed = ({ xstate }: Build, state: string) =>
      xstate.createMachine({ initial: state, states: { [state]: { after: { [HOUR]: 'paid' } }, paid: {} } });
    const first = await (await start('a', old)).open('order', timed(old, 'open'));
    await first.get('1').create();
    await first.close();
    const wrong = await (await start('b', NEW_BUILD)).open('order', timed(NEW_BUILD, 'cart'));
    await expect(wrong.get('1').send({ type: 'PAY' })).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    await wrong.close();
    const undone = await (await start('c', old, HOUR)).open('order', timed(old, 'open'));
    await expect.poll(async () => (await undone.count({ state: 'paid' })).total, { timeout: 20_000 }).toBe(1);
  });

  it("a role that may not migrate gets a warning, and needs no new grant after the owner's migration", async () => {
    const { start, logs, site } = await createDeployment('restricted postgres', await loadOld());
    const orders = await (await start('a', NEW_BUILD)).open('order', machineOf(NEW_BUILD));
    await orders.get('1').create();
    expect(logs).toMatchObject([{ code: 'POSTGRES_MIGRATION_NEEDED', text: expect.stringContaining('schema 3') }]);
    const pool = postgresPool(site.databaseUrl);
    await pool.query(NEW_BUILD.postgresSchema());
    const { rows } = await pool.query(`SELECT has_table_privilege('app', 'synod.entity_reports', 'INSERT') AS may`);
    expect(rows).toEqual([{ may: true }]);
  });
});
