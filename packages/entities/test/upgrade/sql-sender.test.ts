/** @module-tag slow */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool } from '@synod/test-support/postgres';
import { describe, expect, it, vi } from 'vitest';
import { fromSql, sqlSender } from '../../src/index.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment } from './deployment.ts';

const machineOf = ({ xstate }: Build) =>
  xstate.createMachine({
    context: { text: '' },
    on: { ADD: { actions: xstate.assign({ text: ({ context, event }) => context.text + event.text }) } },
  });

const IDS = Array.from({ length: 30 }, (_, at) => `${at}`);
const SLOWLY = { timeout: 30_000 };

describe.skipIf(lacksPostgres)('messages from SQL beside 0.5.0', needsBuildOf('0.5.0'), () => {
  it('can be sent once a new host has opened, although no other host has admitted it', async () => {
    const old = await loadOldBuild(releasesFrom('0.5.0')[0]);
    const { start, site } = await createDeployment('postgres', old);
    const unreachable = await start('a', old);
    await unreachable.open('note', machineOf(old));
    await unreachable.kill();
    const notes = await (await start('b', NEW_BUILD)).open('note', machineOf(NEW_BUILD));
    const pool = postgresPool(site.databaseUrl);
    await sqlSender(notes).create(pool, '1');
    expect((await pool.query('SELECT id FROM synod.entity_inbox')).rows).toEqual([{ id: '1' }]);
  });

  it('reach the entities of both hosts once, and wait through a rollback', async () => {
    const old = await loadOldBuild(releasesFrom('0.5.0')[0]);
    const { start, site } = await createDeployment('postgres', old);
    const pool = postgresPool(site.databaseUrl);
    const waiting = async () => (await pool.query('SELECT FROM synod.entity_inbox')).rowCount;
    const first = await (await start('a', old)).open('note', machineOf(old));
    for (const id of IDS.slice(0, 10)) await first.get(id).create();
    const second = await (await start('b', NEW_BUILD)).open('note', machineOf(NEW_BUILD));
    const sender = sqlSender(second);
    const add = (text: string) =>
      Promise.all(IDS.map((id) => sender.send(pool, id, { type: 'ADD', text }, { key: text })));

    for (const id of IDS.slice(10)) await sender.create(pool, id);
    for (const text of 'aab') await add(text);
    await expect.poll(() => second.status().shards, SLOWLY).toBeGreaterThan(0);
    await add('c');
    await expect.poll(waiting, SLOWLY).toBe(0);
    expect(first.status().shards).toBeGreaterThan(0);

    await second.close();
    for (const text of 'cd') await add(text);
    expect(await waiting()).toBe(60);
    const third = await (await start('c', NEW_BUILD)).open('note', machineOf(NEW_BUILD));
    await expect.poll(waiting, SLOWLY).toBe(0);
    for (const id of IDS) expect((await first.get(id).getSnapshot())?.context.text).toBe('abcd');
    expect((await third.keptMessages.list().next()).done).toBe(true);
  });
});

describe.skipIf(lacksPostgres)('fromSql on the schema of 0.5.0', needsBuildOf('0.5.0'), () => {
  it("waits for the owner's migration, and needs no new grant", async () => {
    const old = await loadOldBuild(releasesFrom('0.5.0')[0]);
    const { start, site, logs } = await createDeployment('restricted postgres', old);
    const work = vi.fn(async () => 1);
    const machine = NEW_BUILD.xstate.createMachine({
      initial: 'working',
      states: { working: { invoke: { src: fromSql(work), onDone: 'worked' } }, worked: {} },
    });
    const job = (await (await start('a', NEW_BUILD)).open('job', machine)).get('1');
    await job.create();
    await expect
      .poll(() => logs.find(({ code }) => code === 'ENTITY_SQL_DELAYED')?.text, SLOWLY)
      .toMatch('not migrated');
    expect(work).not.toHaveBeenCalled();
    await postgresPool(site.databaseUrl).query(NEW_BUILD.postgresSchema());
    await job.waitFor(({ value }) => value === 'worked', { timeoutMs: SLOWLY.timeout });
    expect(work).toHaveBeenCalledOnce();
  });
});
