import { createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import type { Observable } from 'rxjs';
import { firstValueFrom } from 'rxjs';
import { expect, it, vi } from 'vitest';
import { createMachine, fromPromise, setup } from 'xstate';
import { entities } from '../src/index.ts';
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

it('a shutdown completes the streams of an entity, and fails a wait', async () => {
  const test = new TestInstances();
  const entity = (
    await test.open(
      'a',
      saga(async () => {}, 1_000),
    )
  ).get('1');
  await test.settle(entity.create());
  const streams = [entity.snapshots$, entity.progress$].map((each: Observable<unknown>) => each.forEach(() => {}));
  const ends = Promise.allSettled([...streams, entity.waitFor(() => false)]);
  await test.clock.advance(100);
  await test.shutdown('a');
  const stopped = { reason: { code: 'SYSTEM_STOPPED' } };
  expect(await test.settle(ends)).toMatchObject([{ status: 'fulfilled' }, { status: 'fulfilled' }, stopped]);
  expect(await firstValueFrom(entity.snapshots$, { defaultValue: 'ended' })).toBe('ended');
});

it.each([
  ['ends in time', 0, 300, 1, []],
  ['follows the last promise', 2, 300, 1, []],
  ['takes too long', 0, 60_000, 0, ['ENTITY_ACTION_UNFINISHED']],
])('a shutdown waits for an async action that %s', async (_, promises, ms, mails, logs) => {
  const test = new TestInstances();
  const mail = vi.fn();
  const call = (onDone: string) => ({ invoke: { src: fromPromise(() => test.sleep(1_000)), onDone } });
  const machine = createMachine({
    id: 'order',
    initial: 'idle',
    states: {
      idle: { on: { RUN: promises ? 'first' : 'mailed' } },
      first: call('second'),
      second: call('mailed'),
      mailed: { entry: () => test.sleep(ms).then(mail) },
    },
  });
  const entity = (await test.open('a', machine)).get('1');
  await test.settle(Promise.all([entity.create(), entity.send({ type: 'RUN' })]));
  const sent = test.nodes
    .system('a')
    .shutdown()
    .then(() => mail.mock.calls.length);
  await test.clock.advance(30_000);
  expect([await sent, test.logs.map(({ code }) => code)]).toEqual([mails, logs]);
});

it('the kinds stay open for the promises of actors, and all get the handOverMs of their system', async () => {
  const clock = createVirtualClock();
  const system = await createSystem({ node: 'a', clock, storage: createMemoryStorage(), handOverMs: 9_000 });
  const sleep = (ms: number) => new Promise<void>((resolve) => clock.setTimer(resolve, ms));
  const ended: string[] = [];
  const working = (name: string, work: () => Promise<unknown>) =>
    createMachine({ invoke: { src: fromPromise(work), onDone: { actions: () => ended.push(name) } } });
  const jobs = await entities({ system, name: 'job', machine: working('entity', () => sleep(8_000)) });
  const accounts = await entities({ system, name: 'account', machine: createMachine({}) });
  await jobs.get('1').create();
  await system.spawn(
    'importer',
    working('actor', () => sleep(8_500).then(() => accounts.get('1').create())),
  );
  await Promise.all([system.shutdown(), clock.advance(30_000)]);
  expect(ended).toEqual(['entity', 'actor']);
});

it.each([
  [{ timeoutMs: 20_000, attempts: 1 }, {}, 1],
  [{ timeoutMs: 20_000, attempts: 1 }, { handOverMs: 1_000 }, 2],
  [{ timeoutMs: 20_000, attempts: 3 }, {}, 2],
  [{ attempts: 1 }, {}, 2],
])('a call of 8 s with %j and %j runs %i times across a shutdown', async (policy, limit, calls) => {
  const test = new TestInstances();
  const work = vi.fn(() => test.sleep(8_000));
  const machine = setup({ actors: { work: fromPromise(work) } }).createMachine({
    id: 'order',
    initial: 'working',
    states: { working: { invoke: { src: 'work', onDone: 'worked' } }, worked: {} },
  });
  const options = { actors: { work: policy }, ...limit };
  await test.settle((await test.open('a', machine, options)).get('1').create());
  const stopped = test.shutdown('a');
  await test.clock.advance(30_000);
  await stopped;
  const entity = (await test.open('a', machine, options)).get('1');
  await test.clock.advance(30_000);
  expect([(await test.settle(entity.getSnapshot()))?.value, work.mock.calls.length]).toEqual(['worked', calls]);
});
