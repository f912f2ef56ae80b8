/** @module-tag slow */

import { expect, it, onTestFinished, vi } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { PacedScans } from '../src/observe/paced-scans.ts';
import { TestInstances } from './instances.ts';

const machine = createMachine({
  id: 'job',
  context: ({ input }) => ({ plate: 'XY-private', ...(input as object) }) as Record<string, string | number>,
  initial: 'idle',
  states: {
    idle: { on: { RUN: 'running', TELL: { actions: sendToEntity('job', 'ann', { type: 'RUN' }) } } },
    running: {
      invoke: {
        src: fromPromise(({ input }) => Promise.reject(new Error(String(input)))),
        input: ({ context }) => context.error,
      },
    },
  },
});

async function openJobs(inputs: Record<string, { error?: string; size?: string | number }>) {
  const test = new TestInstances();
  const jobs = await test.open('a', machine, {
    redact: ['plate'],
    fields: ({ context }) => ({ size: context.size ?? null, plate: context.plate ?? null, car: context.plate ?? null }),
  });
  for (const [id, input] of Object.entries(inputs)) {
    await test.settle(jobs.get(id).create(input));
    if (input.error) await test.settle(jobs.get(id).send({ type: 'RUN' }));
  }
  const failing = Object.values(inputs).filter(({ error }) => error).length;
  while ((await test.ids(jobs.list({ status: 'parked' }))).length < failing) await test.clock.advance(30_000);
  const reader = Reflect.get(test.nodes.system('a').trace$, Symbol.for('synod.entityReaders')).get('job');
  const ask = async (kind: string, query = {}) => {
    const answer = reader[kind]({ kind, limit: 10, ...query });
    await test.settle(answer);
    return answer;
  };
  return { test, jobs, ask };
}

it('groups errors that differ in ids and numbers, hides their secrets, and logs an action without history', async () => {
  const { test, jobs, ask } = await openJobs({
    ann: { error: 'ann owes 1,200.50 for ch_9x' },
    bob: { error: 'bob owes 3 for ch_77' },
    cy: { error: 'unknown car XY-private' },
    di: {},
  });
  const { causes } = (await ask('counts')).result;
  expect(causes).toMatchObject([
    { count: 2, isVaried: true },
    { count: 1, error: expect.stringContaining('unknown car (secret)') },
  ]);
  expect((await ask('parked', { filter: { cause: causes[0].key } })).result).toEqual({
    total: 2,
    ids: ['ann', 'bob'],
    withResults: 0,
  });
  await test.settle(jobs.get('di').send({ type: 'TELL' }));
  const { result } = await ask('search', { filter: {} });
  expect(result[3].waiting.messages).toMatchObject([{ id: 'ann', obstacle: 'the receiver is parked' }]);
  expect(JSON.stringify(result)).not.toContain('private');
  expect((await ask('search', { filter: { where: [['plate', 'guess']] } })).failure).toContain('not secret');
  const rightGuess = { filter: { where: [['car', 'XY-private']] } };
  expect((await ask('search', rightGuess)).result).toEqual([]);
  expect((await ask('parked', rightGuess)).result).toEqual({ total: 0, ids: [], withResults: 0 });

  expect(await ask('resume', { ids: ['bob', 'nobody'] })).toMatchObject([
    { id: 'bob', error: 'bob owes 3 for ch_77' },
    { id: 'nobody' },
  ]);
  expect(test.logs.find(({ code }) => code === 'ENTITY_OPERATED')?.text).toContain('"bob"');
});

it('a typed value finds both texts and numbers, in pages by the longest stay', async () => {
  const { ask } = await openJobs({ d: { size: 20 }, c: { size: '20' }, b: { size: 2 }, a: { size: 20 } });
  const query = { filter: { where: [['size', '20']] }, limit: 2 };
  const { result } = await ask('search', query);
  expect(result).toMatchObject([{ id: 'd' }, { id: 'c' }]);
  expect((await ask('search', { ...query, after: result[1] })).result).toMatchObject([{ id: 'a' }]);
});

it('pages share a slow scan, which is rarely repeated and keeps its result after a failure', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const scans = new PacedScans();
  let runs = 0;
  const run = () => new Promise((resolve, reject) => setTimeout(runs++ === 0 ? resolve : reject, 10_000, 'first'));
  const poll = async (seconds: number) => {
    for (let second = 0; second < seconds; second++)
      await Promise.all([scans.read('all', run), scans.read('all', run), vi.advanceTimersByTimeAsync(1_000)]);
    return { ...(await scans.read('all', run)), runs };
  };
  expect(await poll(5)).toMatchObject({ result: undefined, runs: 1 });
  expect(await poll(195)).toEqual({ result: 'first', ageMs: 200_000, runs: 1 });
  expect(await poll(25)).toEqual({ result: 'first', failure: expect.any(String), ageMs: 225_000, runs: 2 });
});

it.each([
  ['search', { filter: { state: 'running' } }, 1],
  ['entity', { id: 'ann' }, 1],
  ['search', { filter: { state: 'idle' } }, 0],
])('a slow count is repeated early only if an answer contradicts it: %s %j', async (kind, query, parked) => {
  const { test, jobs, ask } = await openJobs({ ann: {}, bob: {} });
  const now = vi.spyOn(performance, 'now').mockReturnValue(0);
  onTestFinished(() => now.mockRestore());
  const first = ask('counts');
  now.mockReturnValue(10_000);
  await first;
  await test.settle(jobs.get('ann').send({ type: 'RUN' }));
  while ((await test.ids(jobs.list({ status: 'parked' }))).length === 0) await test.clock.advance(30_000);
  now.mockReturnValue(80_000);
  expect((await ask('counts')).result.parked).toBe(0);
  await ask(kind, query);
  expect((await ask('counts')).result.parked).toBe(parked);
});
