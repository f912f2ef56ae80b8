/** @module-tag slow */

import { expect, test } from 'vitest';
import { type AnyEventObject, createMachine, emit } from 'xstate';
import { claim, HOUR, set, start, storedRow } from './history-support.ts';
import { range, TestInstances } from './instances.ts';
import { servedClaims } from './web/served-claims.ts';

/** Few heartbeats keep long waits cheap. */
const OPTIONS = { keyTtlMs: HOUR, historyMs: 1_000, keepDoneMs: 1_000, idleMs: 0, leaseMs: HOUR, shards: 1 };

test.each([0, 20])('keys outlive the history and the entity, with %i later keys', async (later) => {
  const { t, entity } = await start({}, OPTIONS);
  await t.settle(entity.send(set({}), { key: 'taken' }));
  for (const n of range(later)) await t.settle(entity.send(set({}), { key: `${n}` }));
  await t.settle(entity.send({ type: 'CLOSE' }, { key: 'last' }));
  await t.clock.advance(HOUR - 10_000);
  await t.settle(entity.create());
  for (const [key, event] of Object.entries({
    taken: set({}),
    last: { type: 'CLOSE' },
  })) {
    const { value, outcome } = await t.settle(entity.send(event, { key }));
    expect([value, outcome]).toMatchObject(['open', { taken: true, repeated: true }]);
    await expect(t.settle(entity.send(set({ key }), { key }))).rejects.toMatchObject({ code: 'KEY_REUSED' });
  }
});

test('a key lasts for four days by default', async () => {
  const { t, entity } = await start({}, { leaseMs: HOUR, shards: 1, idleMs: 0 });
  for (const n of range(20)) await t.settle(entity.send(set({ n }), { key: `${n}` }));
  await t.shutdown('a');
  await t.clock.advance(96 * HOUR - 60_000);
  const later = (await t.open('a', claim)).get('1');
  await t.clock.advance(10_000);
  expect((await t.settle(later.send(set({ n: 0 }), { key: '0' }))).outcome).toEqual({ taken: true, repeated: true });
});

test('an event that a guard refuses leaves its key unused', async () => {
  const { t, entity } = await start({ isLarge: true });
  const approve = async () => (await t.settle(entity.send({ type: 'APPROVE' }, { key: 'k' }))).outcome;
  expect(await approve()).toEqual({ taken: false, guards: ['isSmall'] });
  await t.settle(entity.send(set({ isLarge: false })));
  expect([await approve(), await approve()]).toEqual([{ taken: true }, { taken: true, repeated: true }]);
});

test.each([
  ['changes the state', { target: 'b' }],
  ['runs an action', { actions: () => {} }],
  ['emits', { actions: emit({ type: 'seen' }) }],
])('an event that is not taken uses its key if an eventless transition %s', async (_, transition) => {
  const t = new TestInstances();
  const always = { guard: ({ event }: { event: AnyEventObject }) => event.type === 'POKE', ...transition };
  const machine = createMachine({ id: 'eager', initial: 'a', states: { a: { always: always as never }, b: {} } });
  const entity = (await t.open('a', machine)).get('1');
  await t.settle(entity.create());
  await t.settle(entity.send({ type: 'POKE' }, { key: 'k' }));
  const { outcome } = await t.settle(entity.send({ type: 'POKE' }, { key: 'k' }));
  expect(outcome).toEqual({ taken: false, guards: [], repeated: true });
});

test.each(['THROW', 'UNDO'])('an event that throws leaves its key unused: %s', async (type) => {
  const { t, entity } = await start();
  await expect(t.settle(entity.send({ type }, { key: 'k' }))).rejects.toThrow();
  expect((await t.settle(entity.send(set({ n: 1 }), { key: 'k' }))).context).toEqual({ n: 1 });
});

test('a key that is used again does not expire with the row of its first use', async () => {
  const { t, entity } = await start({}, { ...OPTIONS, keyTtlMs: HOUR / 2 });
  const sendAll = () => t.settle(Promise.all(range(16).map((n) => entity.send(set({ n }), { key: `${n}` }))));
  await sendAll();
  // The keys move to their rows after this slow commit, and so expire after the entity's row.
  const table = t.tables.get('claim') ?? expect.unreachable();
  const { commit } = table;
  table.commit = (writes) => t.sleep(4_500).then(() => commit(writes));
  await t.settle(entity.delete({ key: 'deletion' }));
  table.commit = commit;
  await t.clock.advance(HOUR / 2 - 3_000);
  expect(await storedRow(t)).toBeUndefined();
  await t.settle(entity.create({}, { key: 'creation' }));
  await sendAll();
  await t.clock.advance(20_000);
  expect((await t.settle(entity.send(set({ n: 0 }), { key: '0' }))).context).toEqual({ n: 15 });
});

test('the HTTP handler knows the key of a creation, also after the deletion', async () => {
  let quota = 1;
  const { call, claims } = await servedClaims({ create: { input: () => quota-- > 0 && { owner: 'ann' } } });
  const create = async () => (await call('ann', 'PUT 2', {}, { 'idempotency-key': 'k' })).status;
  expect([await create(), await create()]).toEqual([201, 201]);
  await claims.get('2').delete();
  expect(await create()).toBe(204);
});
