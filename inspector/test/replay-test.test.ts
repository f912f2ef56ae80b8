/** @module-tag exhaustive */

import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import { replayTest } from '../src/model/app/replay-test.ts';
import { MACHINE_REGISTRY } from '../src/record/machine-registry.ts';
import { replayMachine } from '../src/record/replay.ts';
import { machine } from './support/busy-machine.ts';
import { appDirectory, expectCopiedTestsToPass, INSPECTOR } from './support/copied-tests.ts';
import { observeApp } from './support/observed-app.ts';

it('the copied test of every event passes, with timers, children, inline actors, provided guards and a crash', async () => {
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const exported = { file: '/src/busy.ts', name: 'machine', implementations: machine.implementations };
  vi.stubGlobal(Symbol.for(MACHINE_REGISTRY), new WeakMap([[machine.config, exported]]));
  onTestFinished(() => void vi.unstubAllGlobals());
  const { actor, records } = observeApp(machine.provide({ guards: { isAllowed: () => true } }), {}, { input: 10 });
  for (const type of ['STAMP', 'SELF', 'LATER', 'HIRE', 'LOAD', '\'"\\\n\u2028*/`']) actor.send({ type });
  await expect.poll(() => actor.getSnapshot().context.count).toBe(17);
  const odd = [new Map([[{}, 1n]]), new Set([Number.NaN]), undefined, -0, /a\/'/g, new File(['x'], 'a'), { $: 1 }];
  for (const data of [
    odd,
    new URLSearchParams('a=1'),
    new Set([{ password: 'x' }, new Date(5)]),
    Array(150).fill(1),
    { password: 'x' },
    actor,
    { ...Array(150).fill(1) },
  ])
    actor.send({ type: 'KEEP', data });
  for (const password of ['wrong', 'hunter2']) actor.getSnapshot().children.lock.send({ type: 'UNLOCK', password });
  actor.getSnapshot().children.socket.send({ type: 'PING' });
  for (const type of ['THROW', 'COUNT']) actor.send({ type });
  const directory = await appDirectory();
  await cp(join(INSPECTOR, 'test/support/busy-machine.ts'), join(directory, 'busy.ts'));
  const code = (await expectCopiedTestsToPass(records, directory)).join();
  for (const part of [
    'count).toEqual(17)',
    "The guard 'fits' read 'event.password', which is hidden",
    "toEqual('failed')",
    "toBe('error')",
    "'worker#1'",
    "run.take({ fail: 'promise', error: new RangeError('too far') })",
  ])
    expect(code).toContain(part);
  expect(code).not.toContain('hunter2');
});

it('a copied test says that its import is unknown without the Vite plugin', () => {
  const { records } = observeApp(machine);
  const { warnings } = replayTest(
    records,
    records.findIndex(({ type }) => type === 'receive'),
  );
  expect(warnings).toEqual([
    "Export the machine 'busy', and correct its import here.",
    "The app handled 'COUNT' ahead of 'xstate.snapshot.2.busy'. The test cannot keep that order, so it may fail.",
  ]);
});

it('a replay fails if the machine has not started an actor or a timer', () => {
  const run = replayMachine(machine);
  expect(() => run.take({ done: 'promise', output: 1 })).toThrow('No actor "promise" has started');
  expect(() => run.take({ fire: 'COUNT' })).toThrow('The timer "COUNT" is not running');
});

it('a copied test compares whole values, and names an inline guard that read a hidden one', () => {
  const { actor, records } = observeApp(
    createMachine({
      id: 'm',
      context: { video: {}, pin: '1' },
      on: { GO: { guard: ({ context }) => context.pin === '1', actions: assign({ video: { quality: 'hd' } }) } },
    }),
  );
  actor.send({ type: 'GO' });
  const { code } = replayTest(records, 1);
  expect(code).toContain("expect(snapshot.context.video).toEqual({ quality: 'hd' })");
  expect(code).toContain("expect(Object.keys(snapshot.context).sort()).toEqual(['pin', 'video'])");
  expect(code).toContain("The guard of 'm#GO[0]' read 'context.pin', which is hidden. Replace it");
});

it('a copied test treats a guard that passes the context on as reading all of it', () => {
  const hasPin = ({ pin }: { pin: string }) => pin === '1';
  const { actor, records } = observeApp(
    createMachine(
      { context: { tries: 2, pin: '1' }, on: { GO: { guard: 'fits' } } },
      { guards: { fits: ({ context }) => hasPin(context) } },
    ),
  );
  actor.send({ type: 'GO' });
  const { code } = replayTest(records, 1);
  expect(code).toContain('setGuards({ fits: true })');
  expect(code).toContain('expect(snapshot.context.tries).toEqual(2)');
});

it('a copied test compares sets, maps and sums of fractions', () => {
  const actions = assign({ all: () => [new Set([7]), new Map([['a', Date.now()]]), 0.1 + 0.2] });
  const { actor, records } = observeApp(createMachine({ context: {}, on: { GO: { actions } } }));
  actor.send({ type: 'GO' });
  const time = actor.getSnapshot().context.all[1].get('a');
  expect(replayTest(records, 1).code).toContain(
    `toEqual([new Set([7]), new Map([['a', recorded(${time})]]), 0.30000000000000004])`,
  );
});

it('a copied test passes a subclass of Set as a Set', () => {
  const { actor, records } = observeApp(createMachine({}));
  actor.send({ type: 'GO', tags: new (class Tags extends Set<number> {})([1, 2]) });
  expect(replayTest(records, 1).code).toContain('tags: new Set([1, 2])');
});

it('a copied test compares the order of sets and maps', () => {
  const actions = assign({ set: new Set([2, 1]), map: new Map(Object.entries({ b: 1, a: 2 })) });
  const { actor, records } = observeApp(createMachine({ context: {}, on: { GO: { actions } } }));
  actor.send({ type: 'GO' });
  const { code } = replayTest(records, 1);
  expect(code).toContain('expect([...snapshot.context.set]).toEqual([2, 1])');
  expect(code).toContain("expect([...snapshot.context.map.keys()]).toEqual(['b', 'a'])");
});

it('a test can take each kind of step by hand', () => {
  const run = replayMachine(machine, { input: 0 });
  run.setGuards({ isAllowed: true });
  for (const type of ['LATER', 'LOAD']) run.take({ send: { type } });
  run.take({ fire: 'COUNT' });
  run.take({ send: { type: 'xstate.observable.next', data: 7 }, to: 'observable' });
  run.take({ fail: 'promise', error: new Error('again') });
  run.take({ send: { type: 'LOAD' } });
  run.take({ done: 'promise', output: 5 });
  expect(run.actor('promise#2').getSnapshot()).toEqual({ status: 'done', output: 5 });
  expect(run.actor().getSnapshot().context).toEqual({ count: 1, data: 7 });
});
