/** @module-tag slow */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { expect, it } from 'vitest';
import { serveEntities } from '../../src/web/server/index.ts';
import { requestOf } from '../web/served-claims.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment } from './deployment.ts';

const machineOf = ({ xstate }: Build) => xstate.createMachine({ on: { GO: { actions: 'note' } } });

it('a step of 0.5.0 between refused events fails a precondition', needsBuildOf('0.5.0'), async () => {
  const old = await loadOldBuild(releasesFrom('0.5.0')[0]);
  const { start } = await createDeployment('custom', old);
  const open = async (node: string, build: Build) => (await start(node, build)).open('claim', machineOf(build));
  const first = await open('a', NEW_BUILD);
  await first.get('1').create();
  await first.get('1').send({ type: 'UNKNOWN' });
  await first.close();
  const second = await open('b', old);
  expect((await second.get('1').send({ type: 'GO' })).revision).toBe(3);
  await second.close();

  const third = await open('c', NEW_BUILD);
  const api = serveEntities(third, { caller: () => 'ann', events: { GO: true }, view: () => ({}) });
  const go = async (revision: number) =>
    (await api(requestOf('ann', 'POST 1', { type: 'GO' }, { 'if-match': `"${revision}"` }))).status;
  expect([await go(1), await go(2)]).toEqual([412, 412]);
  await third.get('1').send({ type: 'UNKNOWN' });
  expect([await go(1), await go(2), await go(3)]).toEqual([412, 412, 200]);
});
