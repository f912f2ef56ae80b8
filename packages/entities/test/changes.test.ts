/** @module-tag slow */

import { createSystem, createVirtualClock } from '@synod/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { createMachine } from 'xstate';
import { partsOfEntities } from '../src/client/parts.ts';
import { type Entities, entities } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';

const lamp = createMachine({
  id: 'lamp',
  initial: 'off',
  states: { off: { on: { PRESS: 'on' } }, on: { on: { PRESS: 'off' } } },
});

/** Opens two hosts, and follows them from one of them or from a client. */
async function follow(role = 'host') {
  const world = new TestInstances();
  const a = await world.open('a', lamp);
  const b = await world.open('b', lamp);
  const follower: Pick<Entities, 'name'> = role === 'host' ? a : await world.open('c', lamp, { host: false });
  const seen: string[] = [];
  partsOfEntities.get(follower)?.changes.follow(({ changes, isComplete }) => {
    seen.push(...changes.map(({ id, before, after }) => `${id} ${before?.states} ${after?.states}`));
    if (!isComplete) seen.push('gap');
  });
  const within = (ms: number) => world.settle(world.sleep(ms)).then(() => seen.splice(0));
  expect(await within(20_000)).toContain('gap');
  expect(b.status().shards).toBeGreaterThan(0);
  return { world, lamps: a, within };
}

it.for(['host', 'client'])('a %s hears of each write of all hosts, and of nothing else', async (role) => {
  const { world, lamps, within } = await follow(role);
  const use = async (id: number) => {
    await lamps.get(`${id}`).create();
    await lamps.get(`${id}`).send({ type: 'PRESS' });
    await lamps.get(`${id}`).delete();
  };
  await world.settle(Promise.all(range(20).map(use)));
  const expected = range(20).flatMap((id) => [`${id} undefined off`, `${id} off on`, `${id} on undefined`]);
  expect((await within(400)).sort()).toEqual(expected.sort());
  expect(await within(30_000)).toEqual([]);
});

it.for(['host', 'client'])('a %s has gaps while a host is silent, and until its shards have moved', async (role) => {
  const { world, within } = await follow(role);
  await world.kill('b');
  for (const _ of range(3)) expect(await within(1_200)).toContain('gap');
  await within(20_000);
  expect(await within(5_000)).toEqual([]);
});

it('a commit whose answer is lost causes a gap', async () => {
  const { world, lamps, within } = await follow();
  let commits = 0;
  world.storeFault = (_, method) => (method === 'commit' && commits++ === 0 ? 'lost' : undefined);
  await world.settle(lamps.get('1').create());
  expect(await within(400)).toContain('gap');
});

it('a followed kind counts the rows that lack a field again only after such a row has changed', async () => {
  const world = new TestInstances();
  const lamps = await world.open('a', lamp, { fields: ({ value }) => (value === 'off' ? { room: 'hall' } : {}) });
  partsOfEntities.get(lamps)?.changes.follow(() => {});
  let reads = 0;
  world.storeFault = (_, method) => void (method === 'list' && reads++);
  const listAfter = async (change: Promise<unknown>) => {
    await world.settle(change);
    await world.clock.advance(61_000);
    reads = 0;
    await world.ids(lamps.list({ where: { room: 'hall' } }));
    return reads;
  };
  expect(await listAfter(lamps.get('1').create())).toBeGreaterThan(1);
  expect(await listAfter(lamps.get('2').create())).toBe(1);
  expect(await listAfter(lamps.get('2').send({ type: 'PRESS' }))).toBeGreaterThan(1);
  await listAfter(lamps.get('2').send({ type: 'PRESS' }));
  expect(await listAfter(Promise.resolve())).toBe(1);
});

it('a follower hears of a write although a virtual clock stands still', async () => {
  const system = await createSystem({ node: 'a', clock: createVirtualClock() });
  onTestFinished(() => system.shutdown());
  const lamps = await entities({ system, name: 'lamp', machine: lamp });
  const ids: string[] = [];
  partsOfEntities.get(lamps)?.changes.follow(({ changes }) => ids.push(...changes.map(({ id }) => id)));
  for (const id of ['1', '2']) {
    await lamps.get(id).create();
    await expect.poll(() => ids).toContain(id);
  }
});
