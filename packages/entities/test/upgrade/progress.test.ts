/** @module-tag slow */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres } from '@synod/test-support/postgres';
import { describe, expect, it } from 'vitest';
import { type EntityProgress, progressOf } from '../../src/index.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment } from './deployment.ts';

function machineOf({ xstate }: Build) {
  const ask = xstate.fromPromise(({ signal }) => new Promise(() => progressOf(signal).append('text')));
  return xstate.createMachine({ invoke: { src: 'ask' } }, { actors: { ask } });
}

describe.skipIf(lacksPostgres)('progress beside 0.5.0', needsBuildOf('0.5.0'), () => {
  it('is empty at an old owner, and begins at a new one', async () => {
    const old = await loadOldBuild(releasesFrom('0.5.0')[0]);
    const { start } = await createDeployment('postgres', old);
    const open = async (node: string, build: Build, host = true) =>
      (await start(node, build)).open('run', machineOf(build), { host, handOverMs: 0 });
    const first = await open('a', old);
    await first.get('1').create();
    const seen: EntityProgress[] = [];
    const subscription = (await open('web', NEW_BUILD, false)).get('1').progress$.subscribe((each) => seen.push(each));
    await expect.poll(() => seen, { timeout: 30_000 }).toEqual([{}]);
    await open('b', NEW_BUILD);
    await first.close();
    await expect.poll(() => seen.at(-1)?.ask?.text, { timeout: 30_000 }).toBe('text');
    subscription.unsubscribe();
  });
});
