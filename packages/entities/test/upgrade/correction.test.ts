/** @module-tag slow */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { openKind, postgresAccess, resumeStored } from '../../src/operator/index.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment } from './deployment.ts';

const ignore = () => {};
const event = { type: 'PAY' };

const machineOf = ({ xstate }: Build, initial = 'cart') =>
  xstate.createMachine({ initial, states: { [initial]: { on: { PAY: 'paid' } }, paid: {} } });

it('a call to resume with an event does not go to an owner of 0.7.0', needsBuildOf('0.7.0'), async () => {
  const old = await loadOldBuild(releasesFrom('0.7.0')[0]);
  const { start } = await createDeployment('custom', old);
  await (await (await start('a', old)).open('order', machineOf(old))).get('1').create();
  const orders = await (await start('script', NEW_BUILD)).open('order', machineOf(NEW_BUILD), { host: false });
  await expect(orders.get('1').resume({ event, timeoutMs: 500 })).rejects.toMatchObject({
    definite: true,
    message: expect.stringContaining('cannot resume with an event'),
  });
});

const OPTIONS = { ...needsBuildOf('0.7.0'), ...(lacksPostgres && { skip: true }) };

it('the command refuses beside a host of 0.7.0, and its event outlasts a rollback', OPTIONS, async () => {
  const old = await loadOldBuild(releasesFrom('0.7.0')[0]);
  const pool = postgresPool((await startPostgres()).url);
  async function start(build: Build, state?: string) {
    const system = await build.runtime.createSystem({ node: 'a', log: ignore });
    onTestFinished(() => system.shutdown());
    const store = build.postgresStore(pool);
    const orders = await build.entities({ system, store, name: 'order', machine: machineOf(build, state) });
    return { system, orders, order: orders.get('1') };
  }
  const system = await NEW_BUILD.runtime.createSystem({ node: 'command', log: ignore });
  onTestFinished(() => system.shutdown());
  const options = { event, by: 'ada', signal: new AbortController().signal, onProgress: ignore, onFailure: ignore };
  const resume = () => openKind(postgresAccess(system, pool), 'order', (kind) => resumeStored(kind, '1', options));
  // The second machine lacks the order's state, which parks the order.
  for (const state of ['cart', 'basket']) {
    const app = await start(old, state);
    if (state === 'cart') await app.order.create();
    else await expect(app.order.send(event)).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    await expect(resume()).rejects.toMatchObject({ code: 'ENTITY_UNSUPPORTED' });
    await app.system.shutdown();
  }
  expect((await resume()).changed).toBe(1);

  const rolledBack = await start(old);
  await expect(rolledBack.order.resume()).rejects.toMatchObject({ code: 'ENTITY_UNREADABLE' });
  await rolledBack.system.shutdown();

  const upgraded = await start(NEW_BUILD);
  await expect.poll(() => upgraded.orders.count({ state: 'paid' }), { timeout: 30_000 }).toMatchObject({ total: 1 });
  await upgraded.system.shutdown();
  expect((await (await start(old)).order.getSnapshot())?.value).toBe('paid');
});
