/** @module-tag slow */

import { expect, test, vi } from 'vitest';
import type { EntityTable } from '../src/contract/store.ts';
import { claim, HOUR, historyOf, outline, set, start, storedRecords, storedRow } from './history-support.ts';
import { range } from './instances.ts';

const OPTIONS = { historyMs: HOUR, keepDoneMs: 1_000 };

/** Starts an entity with 1,101 records. `cuts` returns the sequence numbers before which commits deleted records. */
async function startLong() {
  const { t, entity } = await start({ text: 'x'.repeat(600) }, OPTIONS);
  await t.settle(Promise.all(range(1_100).map((n) => entity.send(set({ n })))));
  const commit = vi.spyOn(t.tables.get('claim') as EntityTable, 'commit');
  const cuts = () => commit.mock.calls.flatMap(([writes]) => writes.flatMap(({ history }) => history?.from ?? []));
  return { t, entity, cuts };
}

test('keepDoneMs deletes a long history in parts, and a reading that is overtaken ends', async () => {
  const { t, entity, cuts } = await startLong();
  const reader = entity.history();
  await t.settle(reader.next());
  await t.settle(entity.send({ type: 'CLOSE' }));
  t.storeFault = (_, method) => (method === 'commit' && cuts().length > 0 ? 'refused' : undefined);
  await t.clock.advance(4_000);
  expect(cuts()).toEqual([1_025]);
  expect((await historyOf(t, { history: () => reader })).at(-1)?.sequence).toBe(256);
  t.storeFault = () => undefined;
  await t.clock.advance(20_000);
  expect(cuts()).toEqual([1_025, 1_103]);
  expect(await storedRecords(t)).toEqual([]);
  expect((await storedRow(t))?.wakeAt).toBeGreaterThan(HOUR);
});

test('the deletion goes on after a new creation, a crash and failed reads', async () => {
  const { t, entity, cuts } = await startLong();
  t.storeFault = (_, method) => (method === 'history' ? 'refused' : undefined);
  await t.settle(Promise.all([entity.delete(), entity.create(), entity.send(set({}))]));
  await t.kill('a');
  const again = (await t.open('b', claim, OPTIONS)).get('1');
  await t.clock.advance(15_000);
  t.storeFault = () => undefined;
  expect(outline(await historyOf(t, again))).toEqual(['1102 created open', '1103 event open']);
  await t.clock.advance(3_000);
  expect(cuts()).toEqual([1_025, 1_102]);
  expect(await storedRecords(t)).toHaveLength(2);
});
