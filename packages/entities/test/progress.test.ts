/** @module-tag slow */

import { createSystem } from '@synod/runtime';
import { firstValueFrom } from 'rxjs';
import { expect, it, onTestFinished } from 'vitest';
import { createActor, createMachine, fromPromise, waitFor } from 'xstate';
import { type Entity, type EntityProgress, progressOf } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';
import { reportingRuns } from './reporting-runs.ts';

function follow({ progress$ }: Pick<Entity, 'progress$'>) {
  const all: EntityProgress[] = [];
  const subscription = progress$.subscribe((progress) => all.push(progress));
  onTestFinished(() => subscription.unsubscribe());
  return { all, subscription, added: () => all.flatMap(({ ask }) => ask?.added.text || []) };
}

/** One run on the host "a", and a subscriber on another instance. */
async function start(options = {}) {
  const world = new TestInstances();
  const made = reportingRuns();
  const host = await world.open('a', made.machine, options);
  const run = (await world.open('web', made.machine, { host: false })).get('1');
  await world.settle(run.create());
  const seen = follow(run);
  const latest = (ms = 200) => world.clock.advance(ms).then(() => seen.all.at(-1)?.ask);
  await latest(2_000);
  return { ...made, ...seen, world, host, run, latest };
}

it('reports arrive as increments, cause no write, and reach a late subscriber', async () => {
  const { world, run, call, latest, all } = await start({ historyMs: 60_000 });
  const { commits } = world;
  const item = { line: 1 };
  expect(all).toEqual([{}]);
  call().append('one ');
  call().push(item);
  call().set(10);
  await latest();
  item.line++;
  call().append(null);
  call().append('two');
  call().push(item);
  call().set(null);
  const whole = { text: 'one two', items: [{ line: 1 }, { line: 2 }] };
  expect(await latest()).toMatchObject({ ...whole, value: null, added: { text: 'two', items: [{ line: 2 }] } });
  const late = follow(run);
  await latest();
  expect(late.all).toMatchObject([{ ask: { ...whole, added: whole } }]);
  expect(world.commits).toBe(commits);
});

it.each(['resolve', 'reject'] as const)('the reports just before %s arrive', async (end) => {
  const { call, latest, added, subscription } = await start();
  call().append('a');
  await latest(5);
  call().append('b');
  call()[end]('ab' as never);
  expect(await latest()).toBeUndefined();
  expect([added(), subscription.closed]).toEqual([['a', 'b'], end === 'reject']);
});

it.each(['failure', 'timeout', 'cancellation', 'crash'])('an attempt after a %s starts empty', async (cause) => {
  const actors = { ask: { attempts: 2, timeoutMs: cause === 'timeout' ? 15_000 : undefined } };
  const { world, machine, run, call, calls, latest } = await start({ actors });
  call().append('old');
  const first = await latest();
  if (cause === 'failure') call().reject(new Error('busy'));
  if (cause === 'cancellation') await world.settle(run.send({ type: 'ASK' }));
  if (cause === 'crash') await world.kill('a').then(() => world.open('b', machine));
  expect([await latest(20_000), calls.length]).toEqual([undefined, 2]);
  call(0).append('late');
  call(1).append('new');
  call(0).set('late');
  expect(await latest()).toMatchObject({ text: 'new', value: undefined });
  expect((await latest())?.attempt).not.toBe(first?.attempt);
});

it('progress stays while its call outlasts a failed write, and until its result is stored', async () => {
  const { world, run, call, calls, latest } = await start();
  call().append('a');
  world.storeFault = (_, method) => (method === 'commit' ? 'refused' : undefined);
  const sent = run.send({ type: 'NOTE' });
  await latest();
  call().append('b');
  world.storeFault = (_, method) => (method === 'commit' ? 'slow' : undefined);
  await world.settle(sent);
  await latest(1_000);
  void run.send({ type: 'NOTE' });
  await latest(100);
  call().resolve('ab');
  expect([(await latest(350))?.text, await latest(1_000), calls.length]).toEqual(['ab', undefined, 1]);
});

it('a client that reads the store for want of an owner neither loses nor repeats progress', async () => {
  const { world, call, latest, added } = await start();
  call().append('a');
  await latest();
  world.deliveries = () => [];
  call().append('b');
  expect((await latest(30_000))?.text).toBe('a');
  world.deliveries = () => [1];
  await latest(30_000);
  expect(added()).toEqual(['a', 'b']);
});

it('a client without a transport says that it gets no progress', async () => {
  const { world, machine } = await start();
  const system = await createSystem({ node: 'script', clock: world.clock });
  onTestFinished(() => world.settle(system.shutdown()));
  const run = (await world.open('web', machine, { system, host: false })).get('1');
  await expect(world.settle(firstValueFrom(run.progress$))).rejects.toMatchObject({ code: 'ENTITY_READ_ONLY' });
});

it('promises of one name keep their reports apart', async () => {
  const { world, run, call, latest } = await start();
  await world.settle(run.send({ type: 'FORK' }));
  for (const index of [1, 2, 1]) call(index).append(`${index}`);
  expect(await latest()).toMatchObject({ id: 'left', text: '11', others: [{ id: 'right', text: '2' }] });
  call(1).resolve('');
  expect(await latest()).toMatchObject({ id: 'right', text: '2', others: [], added: { text: '' } });
});

it('no increment splits a surrogate pair', async () => {
  const { call, latest, added } = await start();
  for (const text of ['a\ud83d', '', '\ude00b']) {
    call().append(text);
    await latest();
  }
  expect(added()).toEqual(['a', '😀b']);
});

it("an entity's limit cuts the progress without a hole, and says so", async () => {
  const { world, call, latest } = await start();
  for (const _ of range(3)) call().set('v'.repeat(400_000));
  for (const text of ['é'.repeat(250_000), 'b'.repeat(100_000), 'c']) call().append(text);
  call().set(1);
  const ask = await latest();
  expect([ask?.text.length, ask?.value, ask?.truncated]).toEqual([250_000, 1, true]);
  expect(world.logs).toMatchObject([{ code: 'ENTITY_PROGRESS_TRUNCATED' }]);
});

it("a host's limit cuts the progress until another promise ends", async () => {
  const { world, host, run, call, latest } = await start();
  for (const index of range(64)) {
    await world.settle(host.get(`large${index}`).create());
    call().append('a'.repeat(1_000_000));
  }
  call(0).append('b');
  expect(await latest()).toMatchObject({ text: '', truncated: true });
  expect(world.logs[0]?.text).toContain('for a host');
  await world.settle(host.get('large0').delete());
  await world.settle(run.send({ type: 'ASK' }));
  call().append('b');
  expect(await latest()).toMatchObject({ text: 'b', truncated: false });
});

it('a deletion ends the subscription', async () => {
  const { world, run, call, latest, subscription } = await start();
  call().append('a');
  await world.settle(run.delete());
  expect([await latest(), subscription.closed]).toEqual([undefined, true]);
});

it('an invalid report throws a coded error', async () => {
  const { append, push, set } = (await start()).call();
  for (const report of [() => append(1 as never), () => push(1n), () => set(undefined), () => progressOf({} as never)])
    expect(report).toThrow(expect.objectContaining({ code: 'ENTITY_INVALID' }));
});

it('the same machine runs under createActor', async () => {
  const { machine, call } = reportingRuns();
  const actor = createActor(machine).start();
  call().append('a');
  call().resolve('a');
  expect((await waitFor(actor, ({ value }) => value === 'review')).context.answer).toBe('a');
});

it('a host logs that a derived signal reports nothing', async () => {
  const world = new TestInstances();
  const ask = fromPromise(async ({ signal }) => progressOf(AbortSignal.any([signal])).append('a'));
  const runs = await world.open('a', createMachine({ id: 'run', invoke: { src: ask } }));
  await world.settle(runs.get('1').create());
  expect(world.logs).toMatchObject([{ code: 'ENTITY_INVALID', text: expect.stringContaining('AbortSignal.any') }]);
});
