import { expect, it, vi } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { range, TestInstances } from './instances.ts';

/** Repeats `work` until it fails or misses its deadline. */
const saga = (work: () => Promise<unknown>, deadlineMs: number) =>
  createMachine({
    id: 'saga',
    initial: 'idle',
    states: {
      idle: { on: { RUN: 'working' } },
      working: {
        invoke: { src: fromPromise(work), onDone: { target: 'working', reenter: true }, onError: 'failed' },
        after: { [deadlineMs]: 'failed' },
        on: { CANCEL: 'idle' },
      },
      failed: {},
    },
  });

it.each([
  ['saga', 3_000],
  ['saga', 600_000],
  ['account', 600_000],
])('closing kinds one by one fails no promise that calls the kind %s, with a deadline of %i ms', async (name, ms) => {
  const test = new TestInstances();
  const call = (): Promise<unknown> => (name === 'saga' ? sagas : accounts).get('target').getOrCreate();
  const machine = saga(() => test.sleep(700).then(call), ms);
  const accounts = await test.open('a', createMachine({ id: 'account' }));
  const sagas = await test.open('a', machine, { timeoutMs: 3_000 });
  for (const each of range(4).map((id) => sagas.get(`${id}`)))
    await test.settle(Promise.all([each.create(), each.send({ type: 'RUN' }), test.sleep(100)]));
  for (const kind of [accounts, sagas]) await test.settle(kind.close());
  expect(await test.ids((await test.open('a', machine)).list({ state: 'working' }))).toHaveLength(4);
});

it('a promise that was left to the next owner starts before an event can cancel it', async () => {
  const test = new TestInstances();
  const work = vi.fn(() => test.sleep(1_000));
  const sagas = await test.open('a', saga(work, 600_000));
  const run = (id: string) => test.settle(Promise.all([sagas.get(id).create(), sagas.get(id).send({ type: 'RUN' })]));
  await run('1');
  const closed = sagas.close();
  await test.clock.advance(1_200);
  await run('2');
  expect(work).toHaveBeenCalledTimes(2);
  await test.settle(sagas.get('2').send({ type: 'CANCEL' }));
  expect(work).toHaveBeenCalledTimes(3);
  await test.settle(closed);
});
