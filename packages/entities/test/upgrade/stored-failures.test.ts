/** @module-tag exhaustive */
/** @module-tag upgrade */

import { releasesFrom } from '@synod/test-support/old-build';
import { lacksPostgres } from '@synod/test-support/postgres';
import { describe, expect, it } from 'vitest';
import { NEW_BUILD } from './builds.ts';
import { type Instance, listedIds } from './deployment.ts';
import { storedDeployment } from './stored-deployment.ts';

const HOUR_MS = 3_600_000;

function openOrders({ build: { xstate }, open }: Instance, host = true) {
  const actors = {
    charge: xstate.fromPromise(() => Promise.reject(new Error('the bank is down'))),
    pack: xstate.fromPromise(() => new Promise(() => {})),
  };
  const machine = xstate.setup({ actors }).createMachine({
    initial: 'cart',
    on: { CANCEL: '.cart' },
    states: {
      cart: { on: { PAY: 'paying', RENEW: 'renewing', PACK: 'packing' } },
      paying: { invoke: { id: 'pay', src: 'charge', onError: 'stalled' } },
      stalled: {},
      renewing: { invoke: { src: 'charge', onError: 'pausing' } },
      pausing: { after: { [3 * HOUR_MS]: 'renewing' } },
      packing: { invoke: { src: 'pack' }, after: { [HOUR_MS]: 'cart' } },
    },
  });
  return open('order', machine, { host, leaseMs: 2_000, handOverMs: 0 });
}

describe.each(releasesFrom('0.8.0'))('the troubles that $version has stored', (release) => {
  it.for(['local', 'replicated', 'custom', 'exported', ...(lacksPostgres ? [] : (['postgres'] as const))] as const)(
    'are counted before any entity is loaded (%s)',
    async (source) => {
      const { restart } = await storedDeployment(release, source, 'failures', async (restart, old) => {
        const [orders] = await Promise.all((await restart(old)).map((instance) => openOrders(instance)));
        const rests = { stalled: 'PAY', cancelled: 'PAY', pausing: 'RENEW', packing: 'PACK' };
        for (const [id, type] of Object.entries(rests)) {
          await orders?.get(id).create();
          await orders?.get(id).send({ type } as never);
          await orders?.get(id).waitFor(({ value }) => value !== 'paying' && value !== 'renewing');
        }
        await orders?.get('cancelled').send({ type: 'CANCEL' });
      });
      const instances = await restart(NEW_BUILD, 2 * HOUR_MS);
      const [orders = expect.fail('no instance')] = await Promise.all(instances.map((each) => openOrders(each, false)));
      const one = { count: 1, since: expect.any(Number) };
      expect(await orders.summary()).toMatchObject({ failed: one, retrying: one, overdue: one, parked: { count: 0 } });
      // A row of 0.8.0 lacks the name of the actor, so the id of its promise stands in.
      const actor = release.version === '0.8.0' ? 'pay' : 'charge';
      expect((await orders.list({ trouble: 'failed' }).next()).value).toMatchObject({
        id: 'stalled',
        failed: { actor, error: expect.stringContaining('the bank is down') },
      });
      expect(await listedIds(orders.list({ trouble: 'retrying' }))).toEqual(['pausing']);
      expect(await listedIds(orders.list({ trouble: 'overdue' }))).toEqual(['packing']);
    },
  );
});
