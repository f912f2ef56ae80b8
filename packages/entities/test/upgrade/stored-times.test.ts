/** @module-tag exhaustive */
/** @module-tag upgrade */

import { type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres } from '@synod/test-support/postgres';
import { expect, it } from 'vitest';
import type { EntitiesApi } from '../../src/index.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { type Restart, storedDeployment } from './stored-deployment.ts';

const machineOf = ({ xstate }: Build) =>
  xstate.createMachine({ initial: 'open', states: { open: { on: { PAY: 'paid' } }, paid: {} } });

async function deploy(restart: Restart, build: Build) {
  const instances = await restart(build);
  const [orders] = await Promise.all(instances.map(({ open }) => open('order', machineOf(build), { leaseMs: 2_000 })));
  return orders ?? expect.fail('no instance');
}

async function timesOf(orders: Pick<EntitiesApi, 'list'>): Promise<unknown[]> {
  const times: unknown[] = [];
  for await (const { id, createdAt } of orders.list({ orderBy: 'createdAt' })) times.push([id, createdAt]);
  return times;
}

it.for(['local', 'replicated', ...(lacksPostgres ? [] : (['postgres'] as const))] as const)(
  'the time of creation survives a rollback from 0.8.0 to 0.5.0, and is never made up (%s)',
  async (kind) => {
    const release = releasesFrom('0.5.0')[0] as OldRelease;
    const { restart, written: createdAt } = await storedDeployment(release, kind, 'times', async (restart, old) => {
      const first = await deploy(restart, await loadOldBuild(releasesFrom('0.8.0')[0] as OldRelease));
      for (const id of ['b', 'c']) await first.get(id).create();
      const { updatedAt } = await first.get('a').create();
      const orders = await deploy(restart, old);
      await orders.get('a').send({ type: 'PAY' });
      await orders.get('b').delete();
      await orders.get('b').create();
      // These two steps can share a write.
      await Promise.all([orders.get('c').delete(), orders.get('c').create()]);
      await orders.get('d').create();
      return updatedAt;
    });
    const orders = await deploy(restart, NEW_BUILD);
    const wanted = [...['b', 'c', 'd'].map((id) => [id, undefined]), ['a', createdAt]];
    expect(await timesOf(orders)).toEqual(wanted);
    for (const id of 'dcb') await orders.get(id).send({ type: 'PAY' });
    expect(await timesOf(orders)).toEqual(wanted);
  },
);
