/** @module-tag slow */

import { expect, it, vi } from 'vitest';
import { type AnyEventObject, assign, createMachine, enqueueActions } from 'xstate';
import { type EntityTable, sendToEntity } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';
import { journalMachine } from './machines.ts';

/**
 * `POST` sends numbered messages along routes.
 * Each entity on a route passes the message on, and the last one keeps its number.
 */
const relay = (id: string) =>
  createMachine({
    id,
    context: { got: [] as number[] },
    on: {
      POST: {
        actions: enqueueActions(({ enqueue, event }) => {
          for (const { route, ...rest } of (event as AnyEventObject).messages) {
            const [name, to] = route[0]?.split('/') ?? [];
            const next = { type: 'POST', messages: [{ ...rest, route: route.slice(1) }] };
            if (name) enqueue(sendToEntity(name, to, { ...next, text: 'x'.repeat(rest.bytes) }, { input: null }));
            else enqueue(assign({ got: ({ context }) => [...context.got, rest.number] }));
          }
        }),
      },
    },
  });

const post = (count: number, bytes: number, routeOf: (at: number) => string[]) => ({
  type: 'POST',
  messages: range(count).map((number) => ({ number, bytes, route: routeOf(number) })),
});

const pagesOf = async (table: EntityTable | undefined) =>
  (await table?.due({ shards: range(16), from: 0, until: 1e15, limit: 9_999 }))?.filter(({ id }) =>
    id.startsWith('\x01m'),
  );

it('megabytes of messages wait behind a relay, outlast a crash and a day, arrive in order, and leave no pages', async () => {
  const test = new TestInstances();
  const user = (await test.open('a', relay('user'))).get('ann');
  await test.settle(Promise.all([user.create(), user.send(post(60, 100_000, () => ['user/room', 'archive/main']))]));
  await test.clock.advance(3_000);
  await test.kill('a');
  await test.clock.advance(86_400_000);
  await test.open('a', relay('user'));
  await test.clock.advance(3_000);
  expect((await pagesOf(test.tables.get('user')))?.length).toBeGreaterThan(10);
  await test.kill('a');
  await test.open('a', relay('user'));
  const archive = (await test.open('a', relay('archive'))).get('main');
  await test.clock.advance(60_000);
  expect((await test.settle(archive.getSnapshot()))?.context.got).toEqual(range(60));
  await test.kill('a');
  await test.clock.advance(3_600_000);
  await test.open('a', relay('user'));
  await test.clock.advance(3_000);
  expect(await pagesOf(test.tables.get('user'))).toEqual([]);
});

it('congested entities that send to each other do not deadlock', async () => {
  const test = new TestInstances();
  const users = await test.open('a', relay('user'));
  const send = (from: string, to: string) =>
    users.get(from).send(post(20, 300_000, () => [`user/${to}`, `user/${from}`]));
  await test.settle(Promise.all([users.get('1').create(), users.get('2').create()]));
  await test.settle(Promise.all([send('1', '2'), send('2', '1')]));
  await expect(test.settle(send('1', '2'))).rejects.toMatchObject({ code: 'ENTITY_BUSY', definite: true });
  await test.clock.advance(60_000);
  for (const id of '12') expect((await test.settle(users.get(id).getSnapshot()))?.context.got).toEqual(range(20));
});

it('the bytes that a sender writes grow linearly with its messages', { tags: 'exhaustive' }, async () => {
  const test = new TestInstances();
  const topics = await test.open('a', relay('topic'));
  const inboxes = await test.open('a', createMachine({ id: 'inbox' }));
  const commit = vi.spyOn(test.tables.get('topic') as EntityTable, 'commit');
  const bytesFor = async (count: number) => {
    const topic = topics.get(`${count}`);
    commit.mockClear();
    await test.settle(Promise.all([topic.create(), topic.send(post(count, 0, () => [`inbox/${count}`]))]));
    await test.clock.advance(5_000);
    expect((await test.settle(inboxes.get(`${count}`).getSnapshot()))?.revision).toBe(count + 1);
    return commit.mock.calls.flat(2).reduce((sum, { data }) => sum + (data?.length ?? 0), 0);
  };
  expect((await bytesFor(800)) / (await bytesFor(200))).toBeLessThan(5);
});

it('entities whose messages cannot be delivered make room for others, and deliver them later', async () => {
  const test = new TestInstances();
  const users = await test.open('a', relay('user'), { maxActive: 2 });
  for (const user of range(6).map((id) => users.get(`${id}`))) {
    await test.settle(Promise.all([user.create(), user.send(post(1, 0, () => ['archive/main'])), user.delete()]));
    await test.clock.advance(200);
  }
  await test.clock.advance(100_000);
  const archive = (await test.open('a', relay('archive'))).get('main');
  await test.clock.advance(40_000);
  expect((await test.settle(archive.getSnapshot()))?.context.got).toHaveLength(6);
});

it('a new entity does not hear of the messages of a deleted one with its id', async () => {
  const test = new TestInstances();
  const journal = (await test.open('a', journalMachine)).get('1');
  const forward = (to: string) => journal.send({ type: 'FORWARD', to, note: 'x' });
  await test.settle(
    Promise.all([journal.create(), forward('old'), journal.delete(), journal.create(), forward('new')]),
  );
  await test.clock.advance(1_000);
  expect((await test.settle(journal.getSnapshot()))?.context.notes).toEqual(['x', 'ENTITY_NOT_FOUND new']);
});

it.each(['the same instance', 'the next instance'])(
  'a message that waited while the clock was a day ahead is delivered by %s',
  async (owner) => {
    const test = new TestInstances();
    const wall = vi.spyOn(test.clock, 'wall').mockImplementation(() => test.clock.now() + 86_400_000);
    const open = () => test.open('a', relay('user'), { idleMs: 1_000 });
    const user = (await open()).get('ann');
    await test.settle(Promise.all([user.create(), user.send(post(1, 0, () => ['archive/main']))]));
    await test.clock.advance(10_000);
    wall.mockImplementation(() => test.clock.now());
    if (owner === 'the next instance') await test.kill('a').then(open);
    const archive = (await test.open('a', relay('archive'))).get('main');
    await test.clock.advance(40_000);
    expect((await test.settle(archive.getSnapshot()))?.context.got).toEqual([0]);
  },
);

it.each([1_000, 600_000])('a timer is on time while a message waits, with an idleMs of %i', async (idleMs) => {
  const test = new TestInstances();
  const rings: number[] = [];
  const machine = createMachine({
    id: 'alarm',
    entry: sendToEntity('absent', '1', { type: 'PING' }),
    after: { 50000: { actions: () => rings.push(test.clock.now()) } },
  });
  const open = () => test.open('a', machine, { idleMs });
  await test.settle((await open()).get('1').create());
  const dueAt = test.clock.now() + 50_000;
  await test.kill('a').then(open);
  await test.clock.advance(60_000);
  expect(rings).toEqual([expect.closeTo(dueAt, -3)]);
});
