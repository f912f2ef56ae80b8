import { createMemoryStorage, createSystem } from '@synod/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { entities } from '../../src/index.ts';
import { range, TestInstances } from '../instances.ts';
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
  const system = await createSystem({ node: 'a', reuse: 'stream-recovery', storage: createMemoryStorage() });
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
  const system = await createSystem({ node: 'a', reuse, storage: createMemoryStorage() });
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

it('a stream reports an entity whose owner does not answer, and then its current view', async () => {
  const world = new TestInstances();
  const claims = await world.open('a', claimMachine);
  await world.settle(claims.get('1').create({ owner: 'ann' }));
  const next = messagesOf(await claimsApi(await world.open('web', claimMachine, { host: false })).api(streamRequest()));
  await world.settle(next());
  world.deliveries = () => [];
  world.storeFault = (node) => (node === 'web' ? 'refused' : undefined);
  expect(await world.settle(next())).toMatchObject({ id: '1', error: { code: expect.any(String) } });
  await world.settle(claims.get('1').send(ADD));
  world.deliveries = () => [1];
  world.storeFault = () => undefined;
  expect((await world.settle(next())).view).toEqual({ cents: 5 });
});

it('streams do not count against maxPending, and leave room in memory', async () => {
  const world = new TestInstances();
  const claims = await world.open('a', claimMachine, { maxPending: 2, maxActive: 8 });
  const { api } = claimsApi(claims, { caller: ({ headers }) => headers.get('user'), view: ({ context }) => context });
  const open = (id: string) => world.settle(api(requestOf(id, 'POST -', { ids: [id] })));
  const streams = [];
  for (const id of 'abcd') {
    await world.settle(claims.get(id).create({ owner: id }));
    streams.push(messagesOf(await open(id)));
    await world.settle(streams.at(-1)?.() as Promise<unknown>);
  }
  expect(await (await open('e')).json()).toMatchObject({ status: 503, code: 'ENTITY_BUSY' });
  await world.settle(claims.get('e').create({ owner: 'e' }));
  for (const [at, id] of [...'abcd'].entries()) {
    await world.settle(claims.get(id).send(ADD));
    expect(await world.settle(streams[at]?.() as Promise<unknown>)).toMatchObject({ view: { cents: 5 } });
  }
  expect(world.logs).toMatchObject([{ code: 'ENTITY_BUSY' }]);
});

it('callers with their full share leave room for others', async () => {
  const world = new TestInstances();
  const options = { caller: ({ headers }: Request) => headers.get('user'), maxSubscriptions: 100 };
  const { api } = claimsApi(await world.open('a', claimMachine), options);
  const open = async (user: number, count: number) =>
    (await world.settle(api(requestOf(`${user}`, 'POST -', { ids: range(count).map(String) })))).status;
  const statuses = [];
  for (const user of range(12)) statuses.push(await open(user, 10));
  expect(statuses).toEqual([...Array(5).fill(200), ...Array(7).fill(429)]);
  expect(await open(12, 1)).toBe(200);
});

it('a quiet stream sends a comment every five seconds, and ends if its caller hangs', async () => {
  const world = new TestInstances();
  let caller: unknown = 'ann';
  const { api } = claimsApi(await world.open('a', claimMachine), { caller: () => caller });
  const comments: unknown[] = [];
  const count = (chunk: Uint8Array) => void (Buffer.from(chunk).toString().startsWith(':') && comments.push(chunk));
  const piped = (await api(streamRequest())).body?.pipeTo(new WritableStream({ write: count }));
  await world.clock.advance(21_000);
  expect(comments).toHaveLength(5);
  caller = new Promise(() => {});
  await world.clock.advance(60_000);
  await piped;
  expect([comments.length, world.logs[0]?.text]).toEqual([6, expect.stringContaining('took over 10000 ms')]);
});
