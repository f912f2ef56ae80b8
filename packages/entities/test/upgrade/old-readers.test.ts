/** @module-tag slow */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { expect, it } from 'vitest';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment } from './deployment.ts';

const machineOf = ({ xstate }: Build) => xstate.createMachine({ context: { total: 1 }, on: { GO: {} } });

it('the snapshots of a later version on a host of 0.6.0 count as too new', needsBuildOf('0.6.0'), async () => {
  const old = await loadOldBuild(releasesFrom('0.6.0')[0]);
  const { start } = await createDeployment('custom', old);
  const migrate = { 1: { context: ({ total }: { total: number }) => ({ total: 100 * total }) } };
  const later = await (await start('a', old)).open('claim', machineOf(old), { version: 2, migrate });
  await later.get('1').create();
  const host = await (await start('b', NEW_BUILD)).open('claim', machineOf(NEW_BUILD));
  const client = await (await start('c', NEW_BUILD)).open('claim', machineOf(NEW_BUILD), { host: false });
  expect((await host.get('1').send({ type: 'GO' })).isTooNew).toBe(true);
  expect((await client.get('1').getSnapshot())?.isTooNew).toBe(true);
});
