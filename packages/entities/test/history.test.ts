import { expect, test } from 'vitest';
import type { EntitiesOptions } from '../src/index.ts';
import { claim, HOUR, historyOf, outline, set } from './history-support.ts';
import { TestInstances } from './instances.ts';

async function start(input: object = {}, options: Partial<EntitiesOptions<typeof claim>> = {}) {
  const t = new TestInstances();
  const claims = await t.open('a', claim, { historyMs: HOUR, ...options });
  const entity = claims.get('1');
  await t.settle(entity.create(input, { by: 'ann' }));
  return { t, claims, entity };
}

test('records creation, refusals, events, results and timers', async () => {
  const { t, entity } = await start({ isLarge: true });
  await t.settle(entity.send({ type: 'APPROVE' }, { by: { id: 'bob' }, key: 'k' }));
  await t.settle(entity.send({ type: 'APPROVE' }, { key: 'k' }));
  await t.settle(Promise.all([entity.send(set({ isLarge: false })), entity.send({ type: 'APPROVE' })]));
  await t.settle(t.sleep(2_000));
  expect(await historyOf(t, entity)).toMatchObject([
    { sequence: 1, revision: 1, kind: 'created', by: 'ann', input: { isLarge: true }, value: 'open', version: 1 },
    { kind: 'event', by: { id: 'bob' }, key: 'k', outcome: { taken: false, guards: ['isSmall'] } },
    { kind: 'event', event: set({ isLarge: false }), context: { isLarge: false } },
    { kind: 'event', outcome: { taken: true }, value: 'paying' },
    { kind: 'result', event: { type: 'xstate.done.actor.pay', output: { receipt: 7 } }, value: 'paid' },
    { sequence: 6, revision: 6, kind: 'timer', value: 'closed', status: 'done' },
  ]);
});

test('a step that throws, or that is undone, has one record with its error', async () => {
  const { t, entity } = await start();
  for (const type of ['THROW', 'UNDO']) await expect(t.settle(entity.send({ type }, { by: 'bob' }))).rejects.toThrow();
  await t.settle(entity.send(set({})));
  const records = await historyOf(t, entity);
  expect(outline(records)).toEqual(['1 created open', '2 failed open', '3 failed open', '4 event open']);
  expect(records.slice(1, 3)).toMatchObject([
    { by: 'bob', event: { type: 'THROW' }, error: expect.stringContaining('in assign') },
    { by: 'bob', event: { type: 'UNDO' }, error: expect.stringContaining('in action') },
  ]);
});
