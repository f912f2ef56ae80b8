/** @module-tag slow */

import { SynodError } from '@synod/protocol';
import { createFaultyStorage, createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { expect, it, vi } from 'vitest';
import { type AnyActorLogic, type AnyEventObject, assign, createMachine, fromCallback, fromPromise } from 'xstate';
import { type EntityRow, type EntityTable, entities, sendToEntity } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';
import { journalMachine } from './machines.ts';

const HOUR = 3_600_000;
const never = () => new Promise<void>(() => {});

/**
 * Runs `src` on the event `RUN`, or after the delay in its input. The guard `step` passes each of these transitions.
 */
const job = (src: AnyActorLogic, step = (_id: string): unknown => true) =>
  createMachine(
    {
      id: 'job',
      context: ({ input }) => input as { id: string; ms?: number },
      initial: 'waiting',
      states: {
        waiting: {
          after: { wait: { guard: 'step', target: 'running' } },
          on: { RUN: { guard: 'step', target: 'running' } },
        },
        running: { invoke: { src, input: ({ context }) => context.id, onDone: 'finished' } },
        finished: {},
      },
      on: {
        TELL: { actions: sendToEntity('job', ({ event }) => (event as AnyEventObject).to, { type: 'RUN' }) },
        'entity.undelivered': { guard: 'step', target: '.finished' },
      },
    },
    { delays: { wait: ({ context }) => context.ms ?? HOUR }, guards: { step: ({ context }) => !!step(context.id) } },
  );

it.each([
  ['promise', 0],
  ['promise', 5_000],
  ['timer', 0],
  ['message', 0],
  ['undelivered message', 0],
] as const)('an entity whose %s ends each process after %i ms is parked, and its neighbours run', async (cause, ms) => {
  const test = new TestInstances();
  const running = new Set<string>();
  let isDead = false;
  let isRepaired = false;
  const die = () => {
    isDead = true;
    test.storeFault = () => 'hangs';
  };
  const work = fromPromise<void, string>(({ input: id }) => {
    if (id !== 'bad' || isRepaired) running.add(id);
    else test.clock.setTimer(die, ms);
    return never();
  });
  const machine = job(work, (id) => id !== 'bad' || cause === 'promise' || isRepaired || die());
  let jobs = await test.open('a', machine);
  const neighbours = range(20).map((id) => jobs.get(`${id}`));
  await test.settle(Promise.all(neighbours.map((each) => each.create({ id: each.id, ms: 1 }))));
  await test.settle(jobs.get('bad').create({ id: 'bad', ms: cause.endsWith('message') ? HOUR : 100 }));
  if (cause === 'message') await test.settle(jobs.get('0').send({ type: 'TELL', to: 'bad' }));
  if (cause === 'undelivered message') await test.settle(jobs.get('bad').send({ type: 'TELL', to: 'none' }));
  let deaths = 0;
  for (let quietMs = 0; quietMs < 120_000 && deaths < 20; quietMs += 100) {
    await test.clock.advance(100);
    if (!isDead) continue;
    await test.kill('a');
    running.clear();
    [isDead, quietMs, deaths, test.storeFault] = [false, 0, deaths + 1, () => undefined];
    jobs = await test.open('a', machine);
  }
  expect([await test.ids(jobs.list({ status: 'parked' })), running.size]).toEqual([['bad'], 20]);
  expect(deaths).toBeLessThanOrEqual(ms === 0 ? 7 : 10);
  expect((await test.settle(jobs.get('bad').getSnapshot()))?.error).toContain('its process ended or was blocked');
  isRepaired = true;
  await test.settle(jobs.get('bad').resume());
  await test.clock.advance(40_000);
  expect((await test.settle(jobs.get('bad').getSnapshot()))?.value).toBe(
    cause.startsWith('undelivered') ? 'finished' : 'running',
  );
});

it.each([500, 3_000, 9_000])('processes that end every %i ms for other reasons park no entity', async (ms) => {
  const test = new TestInstances();
  const machine = job(fromPromise(never));
  let jobs = await test.open('a', machine);
  await test.settle(jobs.get('1').create({ id: '1', ms: 1 }));
  for (let restarts = 0; restarts < 15; restarts++) {
    await test.clock.advance(ms);
    await test.kill('a');
    jobs = await test.open('a', machine);
  }
  expect(await test.ids(jobs.list({ status: 'active' }))).toEqual(['1']);
});

it('an entity whose promises keep finishing is no suspect, however often its process ends', {
  tags: 'exhaustive',
}, async () => {
  const test = new TestInstances();
  const machine = createMachine({
    id: 'worker',
    initial: 'working',
    states: {
      working: { invoke: { src: fromPromise(() => test.sleep(300)), onDone: { target: 'working', reenter: true } } },
    },
  });
  await test.settle((await test.open('a', machine)).get('1').create());
  for (const ms of [...Array(7).fill(70_000), ...Array(5).fill(9_000)]) {
    await test.clock.advance(ms);
    await test.kill('a');
    const worker = (await test.open('a', machine)).get('1');
    expect((await test.settle(worker.send({ type: 'PING' }, { timeoutMs: 1_000 }))).status).toBe('active');
  }
});

it('a backlog of messages does not lengthen the watch of their receiver', async () => {
  const test = new TestInstances();
  const machine = job(fromPromise(never));
  let jobs = await test.open('a', machine);
  await test.settle(Promise.all(['from', 'to'].map((id) => jobs.get(id).create({ id, ms: 1 }))));
  test.storeFault = (_, method) => (method === 'commit' ? 'slow' : undefined);
  await test.settle(Promise.all(range(500).map(() => jobs.get('from').send({ type: 'TELL', to: 'to' }))));
  for (const ms of [0, 70_000, 9_000, 9_000]) {
    await test.clock.advance(ms);
    await test.kill('a');
    jobs = await test.open('a', machine);
  }
  expect((await test.settle(jobs.get('to').send({ type: 'RUN' }, { timeoutMs: 10_000 }))).status).toBe('active');
});

it('a callback that throws during a restore is started again', async () => {
  const test = new TestInstances();
  const listen = vi.fn();
  const machine = job(fromCallback(listen));
  await test.settle((await test.open('a', machine)).get('1').create({ id: '1', ms: 1 }));
  await test.clock.advance(100);
  await test.shutdown('a');
  listen.mockImplementationOnce(() => JSON.parse('planted'));
  const jobs = await test.open('a', machine);
  await test.clock.advance(3_000);
  expect([listen.mock.calls.length, await test.ids(jobs.list({ status: 'active' }))]).toEqual([3, ['1']]);
});

it.each([500, HOUR])(
  'a backlog of %i ms runs 100 promises at a time, and delays no timer that is on time',
  async (ms) => {
    const test = new TestInstances();
    const started: string[] = [];
    const machine = job(fromPromise<void, string>(({ input }) => test.sleep(started.push(input) && 8_000)));
    const before = await test.open('a', machine);
    await test.settle(Promise.all(range(250).map((id) => before.get(`${id}`).create({ id: `${id}` }))));
    await test.settle(before.get('timely').create({ id: 'timely', ms: HOUR + ms + 5_000 }));
    await test.kill('a');
    await test.clock.advance(HOUR + ms);
    const jobs = await test.open('a', machine);
    await test.clock.advance(5_100);
    expect([started.length, started.at(-1)]).toEqual([101, 'timely']);
    await test.clock.advance(20_000);
    expect([started.length, (await test.ids(jobs.list({ state: 'finished' }))).length]).toEqual([251, 251]);
  },
);

it('a hand-over under load repeats only the promise that exceeds its limit, and serves requests meanwhile', async () => {
  const test = new TestInstances();
  const started: string[] = [];
  const machine = job(
    fromPromise<void, string>(({ input }) => test.sleep(started.push(input) && input === 'long' ? HOUR : 700)),
  );
  const jobs = await test.open('a', machine);
  await test.settle(jobs.get('long').create({ id: 'long', ms: 1 }));
  const other = await test.open('b', machine);
  const run = async (at: number) => {
    await test.sleep(200 * at);
    await other.get(`${at}`).create({ id: `${at}`, ms: 1 }, { timeoutMs: 2_500 });
  };
  const load = Promise.all(range(50).map(run));
  await test.clock.advance(500);
  await test.shutdown('a');
  await test.settle(load);
  await test.clock.advance(3_000);
  expect(started.sort()).toEqual([...range(50).map(String), 'long', 'long'].sort());
});

it('an unreadable row is listed as parked, is not loaded again and again, and can be repaired or deleted', async () => {
  const test = new TestInstances();
  const machine = job(fromPromise(async () => {}));
  const before = await test.open('a', machine);
  for (const id of '123') await test.settle(before.get(id).create({ id }));
  await test.kill('a');
  const table = test.tables.get('job') as EntityTable;
  const rows = await table.load(['1', '2']);
  await table.commit(rows.map((row) => ({ ...row, token: 1, revision: 2, data: row.data.subarray(0, 40) })));
  await test.clock.advance(2 * HOUR);
  const jobs = await test.open('a', machine);
  await test.clock.advance(5_000);
  const load = vi.spyOn(table, 'load');
  await test.clock.advance(20_000);
  expect(load).not.toHaveBeenCalled();
  expect(await test.ids(jobs.list({ status: 'parked' }))).toEqual(['1', '2']);
  await expect(test.settle(jobs.get('2').create({ id: '' }))).rejects.toMatchObject({ code: 'ENTITY_UNREADABLE' });
  await table.commit([{ ...(rows[0] as EntityRow), status: 'parked', token: 2, revision: 4 }]);
  await test.settle(Promise.all([jobs.get('1').getSnapshot(), jobs.get('2').delete()]));
  await test.clock.advance(100);
  expect([await test.ids(jobs.list()), await test.ids(jobs.list({ state: 'finished' }))]).toEqual(
    Array(2).fill(['1', '3']),
  );
});

it('on a full disk, an entity whose timer adds data can be read and deleted', async () => {
  const test = new TestInstances();
  const storage = createFaultyStorage(createMemoryStorage(), { clock: test.clock });
  const system = await test.settle(createSystem({ node: 'a', clock: test.clock, storage, log: false }));
  const machine = createMachine({
    context: { text: '' },
    after: { 1000: { actions: assign({ text: 'x'.repeat(999) }) } },
  });
  const note = (await test.settle(entities({ system, name: 'note', machine }))).get('1');
  await test.settle(note.create());
  storage.setFaults({ isFull: true });
  await test.clock.advance(20_000);
  expect((await test.settle(note.getSnapshot()))?.context).toEqual({ text: '' });
  await test.settle(note.delete());
  await system.kill();
});

it('on a full disk, a watcher does not load a failing entity in a busy loop', async () => {
  const test = new TestInstances();
  const journals = await test.open('a', journalMachine);
  for (const id of ['1', '2']) await test.settle(journals.get(id).create());
  journals.get('1').snapshots$.subscribe({ error() {} });
  const table = test.tables.get('journal') as EntityTable;
  const { commit } = table;
  const full = new SynodError('STORAGE_FULL', 'The disk is full.', { definite: true });
  // The entity can store its message, but not the removal of that message.
  table.commit = (writes) =>
    writes.some(({ id, revision }) => id === '1' && revision > 2) ? Promise.reject(full) : commit(writes);
  await test.settle(journals.get('1').send({ type: 'FORWARD', note: 'x', to: '2' }));
  await test.clock.advance(3_000);
  expect(test.commits).toBeLessThan(50);
});

it('under a virtual clock, an idle week needs few timers, and requests and a shutdown need none to fire', async () => {
  const clock = createVirtualClock();
  const setTimer = vi.spyOn(clock, 'setTimer');
  const system = await createSystem({ node: 'a', clock });
  const week = (await entities({ system, name: 'job', machine: job(fromPromise(never)) })).get('1');
  await week.create({ id: '1', ms: 168 * HOUR });
  await clock.advance(168 * HOUR - 1);
  expect((await week.getSnapshot())?.value).toBe('waiting');
  await clock.advance(1);
  expect((await week.getSnapshot())?.value).toBe('running');
  expect(setTimer.mock.calls.length).toBeLessThan(2_100);
  await system.shutdown();
});

it.each([1, 2])('promises that call another kind of entities outlast a shutdown, with %i hosts', async (hosts) => {
  const test = new TestInstances();
  const errors: unknown[] = [];
  const start = async (node: string) => {
    const accounts = await test.open(node, createMachine({ id: 'account' }));
    const call = fromPromise<void, string>(async ({ input, signal }) => {
      await test.sleep(1_500);
      await accounts
        .get(input)
        .getOrCreate()
        .catch((error) => signal.aborted || errors.push(error));
    });
    return test.open(node, job(call));
  };
  const jobs = await start('a');
  if (hosts === 2) await start('b');
  await test.clock.advance(3_000);
  await test.settle(Promise.all(range(20).map((id) => jobs.get(`${id}`).create({ id: `${id}`, ms: 100 * id }))));
  await test.clock.advance(1_000);
  await test.shutdown('a');
  const next = await start('c');
  await test.clock.advance(10_000);
  expect([errors, (await test.ids(next.list({ state: 'finished' }))).length]).toEqual([[], 20]);
});
