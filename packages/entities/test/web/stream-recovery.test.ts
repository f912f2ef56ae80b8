import { createSystem } from '@synod/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { entities } from '../../src/index.ts';
import { TestInstances } from '../instances.ts';
import { ADD, claimMachine, claimsApi, messagesOf, requestOf } from './served-claims.ts';

const streamRequest = () => requestOf('ann', 'POST -', { ids: ['1'] });

it('a stream outlasts an outage of the store, and the death of the owner', async () => {
  const world = new TestInstances();
  await world.settle((await world.open('a', claimMachine)).get('1').create({ owner: 'ann' }));
  const { api } = claimsApi(await world.open('web', claimMachine, { host: false }));
  world.storeFault = (node) => (node === 'web' ? 'refused' : undefined);
  const next = messagesOf(await api(streamRequest()));
  expect(await world.settle(next())).toMatchObject({ id: '1', error: { status: 503 } });
  world.storeFault = () => undefined;
  expect((await world.settle(next())).view).toEqual({ cents: 0 });
  await world.kill('a');
  await world.settle((await world.open('b', claimMachine)).get('1').send(ADD));
  expect((await world.settle(next())).view).toEqual({ cents: 5 });
});

it('a hot reload ends the streams, and an earlier handler opens new ones', async () => {
  const system = await createSystem({ node: 'a', reuse: 'stream-recovery' });
  onTestFinished(() => system.shutdown());
  const load = () => entities({ system, name: 'claim', machine: claimMachine, shards: 2 });
  const claims = await load();
  await claims.get('1').create({ owner: 'ann' });
  const { api } = claimsApi(claims);
  const before = messagesOf(await api(streamRequest()));
  await before();
  await load();
  expect(await before()).toBeUndefined();
  const after = messagesOf(await api(streamRequest()));
  await after();
  await api(requestOf('ann', 'POST 1', ADD));
  expect((await after()).view).toEqual({ cents: 5 });
});

it.each(['route', undefined])('a further handler ends the earlier streams only with reuse: %s', async (reuse) => {
  const system = await createSystem({ node: 'a', reuse });
  onTestFinished(() => system.shutdown());
  const claims = await entities({ system, name: 'claim', machine: claimMachine, shards: 2 });
  await claims.get('1').create({ owner: 'ann' });
  const { api } = claimsApi(claims);
  const open = messagesOf(await api(streamRequest()));
  await open();
  const opening = api(streamRequest());
  claimsApi(claims, { view: () => undefined });
  await claims.get('1').send(ADD);
  for (const next of [open, messagesOf(await opening)]) expect((await next())?.id).toBe(reuse ? undefined : '1');
  expect((await messagesOf(await api(streamRequest()))()).view).toEqual({ cents: 5 });
});

it('one stream takes the room of another whose end arrives late', async () => {
  const world = new TestInstances();
  const { api } = claimsApi(await world.open('a', claimMachine), { maxSubscriptions: 10 });
  const old = await api(streamRequest());
  void world.sleep(100).then(() => old.body?.cancel());
  const answers = await world.settle(Promise.all([api(streamRequest()), api(streamRequest())]));
  expect(answers.map(({ status }) => status)).toEqual([200, 429]);
});
