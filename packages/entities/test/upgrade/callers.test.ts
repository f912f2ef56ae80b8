/** @module-tag slow */

import { needsBuildOf } from '@synod/test-support/old-build';
import { expect, it, vi } from 'vitest';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment } from './deployment.ts';

it(
  'an owner of 0.3.0 gets no request with a caller, and its steps have no outcome',
  needsBuildOf('0.3.0'),
  async () => {
    const old = await loadOldBuild();
    const { start } = await createDeployment('custom', old);
    const guard = vi.fn(() => true);
    const machineOf = ({ xstate }: Build) => xstate.createMachine({ on: { GO: { guard, actions: 'note' } } });
    // The higher version keeps all shards at the old host.
    const owned = await (await start('a', old)).open('claim', machineOf(old), { version: 2 });
    await owned.get('1').create();
    const claim = (await (await start('b', NEW_BUILD)).open('claim', machineOf(NEW_BUILD))).get('1');
    expect((await claim.send({ type: 'GO' }, { key: 'old' })).outcome).toBeUndefined();
    await expect(claim.send({ type: 'GO' }, { by: 'ann', timeoutMs: 100 })).rejects.toMatchObject({
      definite: true,
      message: expect.stringContaining('runs Synod 0.3.0'),
    });
    expect(guard).toHaveBeenCalledTimes(1);

    const waiting = claim.send({ type: 'GO' }, { by: 'ann' });
    await (await start('c', NEW_BUILD)).open('claim', machineOf(NEW_BUILD), { version: 2 });
    await owned.close();
    expect((await waiting).outcome).toEqual({ taken: true });
    expect((await claim.send({ type: 'GO' }, { key: 'old' })).outcome).toBeUndefined();
  },
);
