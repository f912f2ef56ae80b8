import { expect, it } from 'vitest';
import { range, TestInstances } from '../instances.ts';
import { ADD, claimMachine, claimsApi, messagesOf, requestOf } from './served-claims.ts';

/** Opens a stream of missing claims on one instance, and returns the claims of another. */
async function awaitedClaims(ids: string[], host: boolean) {
  const world = new TestInstances();
  const claims = await world.open('a', claimMachine);
  const { api } = claimsApi(await world.open('web', claimMachine, { host }));
  const next = messagesOf(await api(requestOf('ann', 'POST -', { ids })));
  expect(await world.settle(Promise.all(ids.map(next)))).toMatchObject(ids.map(() => ({ error: { status: 404 } })));
  const messageAfter = async (change: Promise<unknown>, withinMs: number) => {
    await world.settle(change);
    return world.settle(Promise.race([next(), world.sleep(withinMs)]));
  };
  return { world, claims, next, messageAfter };
}

it.each([true, false])('a stream with host: %s soon sees a creation and a deletion elsewhere', async (host) => {
  const { claims, messageAfter } = await awaitedClaims(['1'], host);
  const claim = claims.get('1');
  const by = { id: 'meg', role: 'manager' };
  expect(await messageAfter(claim.create({ owner: 'ann' }), 1_200)).toMatchObject({ view: { cents: 0 } });
  expect(await messageAfter(claim.send(ADD), 500)).toMatchObject({ view: { cents: 5 } });
  expect(await messageAfter(claim.send({ type: 'APPROVE' }, { by }), 500)).toMatchObject({ can: { LEAVE: false } });
  expect(await messageAfter(claim.delete(), 1_200)).toMatchObject({ error: { status: 404 } });
});

it('many missing entities take turns, also after an outage of the store', async () => {
  const { world, claims, messageAfter } = await awaitedClaims(range(300).map(String), false);
  world.storeFault = (node) => (node === 'web' ? 'refused' : undefined);
  await world.settle(world.sleep(1_500));
  world.storeFault = () => undefined;
  for (const id of ['299', '0'])
    expect(await messageAfter(claims.get(id).create({ owner: 'ann' }), 2_500)).toMatchObject({ id, revision: 1 });
});

it('the reads of a missing entity end with its last stream', async () => {
  const { world, next } = await awaitedClaims(['1'], false);
  await next.close();
  const calls: string[] = [];
  world.storeFault = (node, method) => void calls.push(`${node} ${method}`);
  await world.settle(world.sleep(3_000));
  expect(calls).not.toContain('web load');
});
