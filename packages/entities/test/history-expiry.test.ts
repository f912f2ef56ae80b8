/** @module-tag slow */

import { expect, test } from 'vitest';
import { createMachine } from 'xstate';
import { claim, HOUR, historyOf, outline, set, start, storedRecords, storedRow } from './history-support.ts';
import { range, TestInstances } from './instances.ts';

const MINUTE = 60_000;

/** Few heartbeats keep long waits cheap. */
const OPTIONS = { historyMs: 2 * MINUTE, idleMs: 0, leaseMs: HOUR };

test.each([
  ['sleeping', 'NONE', 'active'],
  ['busy', 'LISTEN', 'active'],
  ['parked', 'BREAK', 'parked'],
  ['finished', 'CLOSE', 'done'],
])('the records of a %s entity expire, and a starting snapshot stays', async (_, type, status) => {
  const { t, entity } = await start({ email: 'old@example.com', text: 'x'.repeat(2_000) }, OPTIONS);
  await t.settle(Promise.all([entity.send(set({ email: 'new' })), entity.send({ type })]));
  await t.clock.advance(2 * MINUTE);
  const records = await historyOf(t, entity);
  const before = await storedRow(t);
  expect(records[0]?.kind).toBe('created');
  await t.clock.advance(2 * MINUTE);
  const { sequence, at, context } = records.at(-1) ?? {};
  expect(await historyOf(t, entity)).toMatchObject([{ kind: 'start', sequence, at, context, status }]);
  expect((await storedRecords(t)).map(({ data }) => Buffer.from(data).includes('old@'))).toEqual([false]);
  expect(await storedRow(t)).toMatchObject({ details: before?.details, wakeAt: type === 'LISTEN' ? 0 : null });
});

test('many records expire in few commits, and a reader that is overtaken goes on with a start record', {
  tags: ['exhaustive'],
}, async () => {
  const { t, entity } = await start({ text: 'x'.repeat(2_000) }, OPTIONS);
  await t.settle(Promise.all(range(1_100).map((n) => entity.send(set({ n })))));
  await t.clock.advance(MINUTE);
  await t.settle(entity.send(set({ isYoung: true })));
  const reader = entity.history();
  const commits = t.commits;
  await t.settle(reader.next());
  await t.clock.advance(1.5 * MINUTE);
  expect(t.commits - commits).toBe(2);
  const rest = await historyOf(t, { history: () => reader });
  expect(outline(rest.slice(-3))).toEqual(['256 event open', '1101 start open', '1102 event open']);
  expect(rest.at(-1)?.context).toMatchObject({ n: 1_099, isYoung: true });
});

test('a reader does not go on into the history of a new entity with the same id', async () => {
  const { t, entity } = await start();
  await t.settle(Promise.all(range(260).map((n) => entity.send(set({ n })))));
  const reader = entity.history();
  await t.settle(reader.next());
  await t.settle(Promise.all([entity.delete(), entity.create()]));
  expect((await historyOf(t, { history: () => reader })).at(-1)?.sequence).toBe(256);
  expect(outline(await historyOf(t, entity))).toEqual(['262 created open']);
});

test('records expire after a failed read, and with history off', async () => {
  const { t } = await start({}, OPTIONS);
  await t.shutdown('a');
  const entity = (await t.open('a', claim, { ...OPTIONS, historyMs: 0 })).get('1');
  let left = 1;
  t.storeFault = (_, method) => (method === 'history' && left-- > 0 ? 'refused' : undefined);
  await t.clock.advance(4 * MINUTE);
  expect(outline(await historyOf(t, entity))).toEqual(['1 start open']);
});

test('an outdated deadline for expiry does not hide a later timer', async () => {
  const t = new TestInstances();
  const machine = createMachine({ id: 'claim', initial: 'a', states: { a: { after: { [3 * MINUTE]: 'b' } }, b: {} } });
  await t.settle((await t.open('a', machine, OPTIONS)).get('1').create());
  await t.shutdown('a');
  await t.open('a', machine, { ...OPTIONS, historyMs: Infinity });
  await t.clock.advance(3 * MINUTE + 100);
  expect(await storedRow(t)).toMatchObject({ states: ['b'], wakeAt: null });
});

test('keepDoneMs deletes finished entities with their history, and earlier ones after migrateAll', async () => {
  const { t, entity } = await start();
  await t.settle(entity.send({ type: 'CLOSE' }));
  await t.shutdown('a');
  const claims = await t.open('a', claim, { ...OPTIONS, historyMs: HOUR, keepDoneMs: MINUTE });
  for (const id of ['2', '3']) await t.settle(claims.get(id).create({}, { key: 'k' }));
  await t.settle(claims.get('2').send({ type: 'CLOSE' }));
  await t.clock.advance(MINUTE - 100);
  expect(await t.ids(claims.list())).toEqual(['1', '2', '3']);
  await t.clock.advance(5_000);
  expect(await t.ids(claims.list())).toEqual(['1', '3']);
  expect(await storedRecords(t, '2')).toEqual([]);
  await expect(t.settle(claims.get('2').create({}, { key: 'k' }))).rejects.toMatchObject({ code: 'ENTITY_NOT_FOUND' });
  await t.settle(claims.migrateAll());
  await t.clock.advance(5_000);
  expect(await t.ids(claims.list())).toEqual(['3']);
});
