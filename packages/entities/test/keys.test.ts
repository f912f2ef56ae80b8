/** @module-tag slow */

import { expect, test } from 'vitest';
import { HOUR, set, start, storedRow } from './history-support.ts';
import { range } from './instances.ts';
import { servedClaims } from './web/served-claims.ts';

/** Few heartbeats keep long waits cheap. */
const OPTIONS = { keyTtlMs: HOUR, historyMs: 1_000, keepDoneMs: 1_000, idleMs: 0, leaseMs: HOUR, shards: 1 };

test.each([0, 20])('keys outlive the history and the entity, with %i later keys', async (later) => {
  const { t, entity } = await start({}, OPTIONS);
  await t.settle(entity.send(set({}), { key: 'taken' }));
  await t.settle(entity.send({ type: 'UNKNOWN' }, { key: 'ignored' }));
  for (const n of range(later)) await t.settle(entity.send(set({}), { key: `${n}` }));
  await t.settle(entity.send({ type: 'CLOSE' }, { key: 'last' }));
  await t.clock.advance(HOUR - 10_000);
  await t.settle(entity.create());
  for (const [key, event] of Object.entries({
    taken: set({}),
    ignored: { type: 'UNKNOWN' },
    last: { type: 'CLOSE' },
  })) {
    const { value, outcome } = await t.settle(entity.send(event, { key }));
    expect([value, outcome]).toMatchObject(['open', { taken: key !== 'ignored', repeated: true }]);
    await expect(t.settle(entity.send(set({ key }), { key }))).rejects.toMatchObject({ code: 'KEY_REUSED' });
  }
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
