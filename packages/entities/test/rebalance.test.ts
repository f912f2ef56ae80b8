/** @module-tag slow */

import { beforeEach, expect, it } from 'vitest';
import { fromPromise, setup } from 'xstate';
import type { Entities, EntitiesOptions } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';

interface Run {
  readonly id: string;
  readonly ms: number;
}

interface Call {
  readonly id: string;
  readonly at: number;
  isAborted: boolean;
}

let test: TestInstances;
let calls: Call[];
beforeEach(() => {
  test = new TestInstances();
  calls = [];
});

/** Each run makes one call, which takes the time in its input. */
function open(node: string, options: Partial<EntitiesOptions> = {}): Promise<Entities> {
  const ask = fromPromise<void, Run>(({ input: { id, ms }, signal }) => {
    const call = { id, at: test.clock.now(), isAborted: false };
    calls.push(call);
    signal.addEventListener('abort', () => Object.assign(call, { isAborted: true }));
    return test.sleep(ms);
  });
  const machine = setup({
    types: { context: {} as Run, input: {} as Run },
    actors: { ask },
  }).createMachine({
    id: 'run',
    context: ({ input }) => input,
    initial: 'asking',
    on: { PING: {} },
    states: {
      asking: { invoke: { src: 'ask', input: ({ context }) => context, onDone: 'answered' } },
      answered: {},
    },
  });
  return test.open(node, machine, { shards: 4, ...options } as never) as never;
}

const start = (runs: Entities, prefix: string, count: number, ms: number) =>
  test.settle(Promise.all(range(count).map((at) => runs.get(prefix + at).create({ id: prefix + at, ms }))));
const aborted = () => calls.filter(({ isAborted }) => isAborted);
const repetitions = () => test.logs.filter(({ code }) => code === 'ENTITY_PROMISE_REPEATED');
/** Each host has its own machine, which looks like a reload. */
const logs = () => test.logs.filter(({ code }) => code !== 'ENTITY_OPEN_TWICE');
const shardsOf = (runs: Entities) => runs.status().shards;

it('lets running promises finish before their shards move, and serves requests meanwhile', async () => {
  const a = await open('a');
  await start(a, 'r', 30, 90_000);
  const b = await open('b');
  await test.clock.advance(60_000);
  const before = test.clock.now();
  await test.settle(Promise.all(range(30).map((at) => b.get(`r${at}`).send({ type: 'PING' }))));
  expect([test.clock.now() - before < 100, shardsOf(b)]).toEqual([true, 0]);
  await test.clock.advance(33_000);
  expect(shardsOf(b)).toBeGreaterThan(0);
  expect(await test.ids(b.list({ state: 'answered' }))).toHaveLength(30);
  expect([calls.length, aborted(), logs()]).toEqual([30, [], []]);
});

it('moves an idle shard at once', async () => {
  const a = await open('a', { shards: 16 });
  await start(a, 'r', 1, 90_000);
  const b = await open('b');
  await test.clock.advance(3_000);
  const early = shardsOf(b);
  await test.clock.advance(90_000);
  expect(early).toBeGreaterThanOrEqual(Math.max(1, shardsOf(b) - 1));
});

it.each([
  ['no policy', 4_000, {}],
  ['a queue', 4_000, { actors: { ask: { concurrency: 8 } } }],
  ['long calls', 25_000, { handOverMs: 26_000 }],
])('moves shards that are never idle, with %s, and calls each promise once', async (_, ms, rest) => {
  const options = { rebalanceMs: 20_000, shards: 2, ...rest };
  const a = await open('a', options);
  let b: Entities | undefined;
  for (const second of range(100)) {
    if (second === 20) b = await open('b', options);
    await start(a, `${second}.`, 3, ms);
    await test.clock.advance(1_000);
  }
  expect(shardsOf(b as Entities)).toBeGreaterThan(0);
  await test.clock.advance(60_000);
  expect(await test.ids(a.list({ state: 'answered' }))).toHaveLength(300);
  expect([calls.length, aborted(), logs()]).toEqual([300, [], []]);
});

it('aborts only the promises that outlast `rebalanceMs`, and logs their repetitions', async () => {
  const options = { rebalanceMs: 100_000 };
  const a = await open('a', options);
  await start(a, 'endless', 20, 1e8);
  const b = await open('b', options);
  for (const second of range(115)) {
    await start(a, `${second}.`, 1, 4_000);
    // Nothing waits for a promise that may never end.
    if (second < 100) expect(calls).toHaveLength(21 + second);
    if (second < 100) expect(shardsOf(b)).toBe(0);
    await test.clock.advance(1_000);
  }
  expect(shardsOf(b)).toBeGreaterThan(0);
  expect(new Set(aborted().map(({ id }) => id.replace(/\d+$/, '')))).toEqual(new Set(['endless']));
  expect(repetitions()).toHaveLength(aborted().length);
});

/** Starts a move whose first promises have ended, while later ones keep all shards for 500 seconds. */
async function waitingMove(options = {}) {
  const a = await open('a', options);
  await start(a, 'first', 20, 10_000);
  await open('b', options);
  await test.clock.advance(5_000);
  await start(a, 'long', 20, 500_000);
  calls = [];
  await test.clock.advance(6_000);
  return a;
}

it.each([
  ['no policy', {}],
  ['a queue', { actors: { ask: { concurrency: 41 } } }],
])('does not delay a new promise with %s behind the long calls of its shard', async (_, options) => {
  const a = await waitingMove(options);
  await start(a, 'new', 100, 100);
  await test.clock.advance(1_000);
  expect(calls).toHaveLength(100);
});

it('aborts no promise once the joining host has gone', async () => {
  const a = await waitingMove({ rebalanceMs: 200_000 });
  await start(a, 'new', 20, 300_000);
  await test.shutdown('b');
  await test.clock.advance(503_000);
  expect([await test.ids(a.list({ state: 'asking' })), aborted(), logs(), shardsOf(a)]).toEqual([[], [], [], 4]);
});

it('hands a shard over in time for a request of a newer version', async () => {
  const a = await open('a');
  await start(a, 'r', 20, 90_000);
  const b = await open('b', { version: 2 });
  await test.clock.advance(20_000);
  expect(aborted()).toEqual([]);
  await test.settle(Promise.all(range(20).map((at) => b.get(`r${at}`).send({ type: 'PING' }))));
  await test.clock.advance(1_000);
  expect([shardsOf(b), aborted().length, repetitions().length]).toEqual([4, 20, 20]);
});

it('returns a shard to the newer version that has owned it, whose entities would wait', async () => {
  await open('b', { version: 2 });
  const a = await open('a');
  await test.shutdown('b');
  await start(a, 'r', 20, 90_000);
  const b = await open('b', { version: 2 });
  await test.clock.advance(12_000);
  expect(shardsOf(b)).toBe(4);
});

it.each([false, true])('after a crash, counts a held promise only if it had started (%s)', async (hasStarted) => {
  const options = { rebalanceMs: 20_000, handOverMs: 10_000 };
  const a = await open('a', options);
  await start(a, 'first', 20, 400_000);
  await open('b', options);
  await test.clock.advance(25_000);
  await start(a, 'second', 20, 400_000);
  await test.clock.advance(10_000);
  calls = [];
  await start(a, 'new', 20, 400_000);
  if (hasStarted) await test.settle(Promise.all(range(20).map((at) => a.get(`new${at}`).send({ type: 'PING' }))));
  await test.clock.advance(100);
  const started = calls.length;
  await test.kill('a');
  await test.clock.advance(15_000);
  expect(started === 20).toBe(hasStarted);
  expect(repetitions().filter(({ text }) => text.includes('"new'))).toHaveLength(started);
});

it('does not delay a shutdown', async () => {
  const a = await open('a');
  await start(a, 'r', 20, 90_000);
  const b = await open('b');
  await test.clock.advance(20_000);
  const before = test.clock.now();
  await test.shutdown('a');
  expect(test.clock.now() - before).toBeLessThan(6_000);
  await test.clock.advance(3_000);
  expect([shardsOf(b), repetitions().length]).toEqual([4, 20]);
});

it('does not wait for a pause, and counts no repetition after it', async () => {
  const options = { actors: { ask: { attempts: 2, timeoutMs: 1_000, backoffMs: 60_000 } } };
  await start(await open('a', options), 'r', 20, 1e8);
  const b = await open('b', options);
  await test.clock.advance(4_000);
  expect(shardsOf(b)).toBeGreaterThan(0);
  await test.clock.advance(90_000);
  expect([calls.length, repetitions()]).toEqual([40, []]);
});

it.each([0, 400, 800, 1_000, 1_200])(
  'restarts no promise on a shard that a host gives up %i ms after its start',
  async (ms) => {
    await start(await open('a'), 'r', 30, 60_000);
    await test.shutdown('a');
    calls = [];
    test.storeFault = (node, method) => (node === 'b' && method !== 'updateOwnership' ? 'slow' : undefined);
    const b = await open('b', { leaseMs: 1_000 });
    await test.clock.advance(ms);
    await open('c', { leaseMs: 1_000 });
    await test.clock.advance(70_000);
    expect(await test.ids(b.list({ state: 'answered' }))).toHaveLength(30);
    expect([calls.length, aborted()]).toEqual([30, []]);
  },
);

it('waits for the second attempt of a promise whose first one has failed during a shutdown', async () => {
  const ended: string[] = [];
  const times = { steady: [3_000], flaky: [500, 4_000] };
  const ask = fromPromise<void, 'steady' | 'flaky'>(async ({ input }) => {
    await test.sleep(times[input].shift() as number);
    if (times[input].length > 0) throw new Error('down');
    ended.push(input);
  });
  const machine = setup({ actors: { ask } }).createMachine({
    id: 'run',
    context: ({ input }) => ({ name: input }),
    initial: 'asking',
    states: { asking: { invoke: { src: 'ask', input: ({ context }) => context.name, onDone: 'done' } }, done: {} },
  });
  const runs = await test.open('a', machine, { actors: { ask: { attempts: 2, backoffMs: 100 } } });
  await test.settle(Promise.all(Object.keys(times).map((name) => runs.get(name).create(name))));
  await test.shutdown('a');
  expect(ended).toEqual(['steady', 'flaky']);
});
