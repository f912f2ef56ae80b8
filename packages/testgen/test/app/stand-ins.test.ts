/** @module-tag slow */

import { expect, it } from 'vitest';
import { assign, createMachine, fromCallback, sendParent, sendTo } from 'xstate';
import { checkRun, generateTests, machineAdapter, play, searchMachine } from '../../src/index.ts';
import { decodeReplayValue, encodeReplayValue } from '../../src/values/encode.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;

const GO = { type: 'GO' };
const child = (actions: unknown, b: object = { type: 'final' }) =>
  createMachine({
    context: ({ input }: Args) => ({ boss: input.boss }),
    initial: 'a',
    states: { a: { on: { END: { target: 'b', actions } } }, b },
  } as never);
const toAuth = ({ system }: Args) => system.get('auth').send(GO);
const readsBoss = assign({ isIdle: ({ context }: Args) => context.boss.getSnapshot().matches('idle') });

it.each<[string, unknown]>([
  ['the parent', sendParent(GO)],
  ['the parent', assign({ isBusy: ({ self }: Args) => self._parent.getSnapshot().hasTag('busy') })],
  ['system.get("auth")', toAuth],
  ['system.get("auth")', sendTo(({ system }) => system.get('auth'), GO)],
  ['input.boss', readsBoss],
  ['input.boss', ({ context }: Args) => context.boss.send(GO)],
  ['input.boss', ({ context }: Args) => fetch('/').then(() => context.boss.send(GO))],
  ['input.boss', assign({ left: ({ context }: Args) => context.boss.subscribe(() => {}).unsubscribe() })],
])('assumes %s, also in a saved run (%#)', async (name, actions) => {
  const machine = child(actions);
  const { verdict, warnings, assumptions } = await searchMachine(machine);
  expect([verdict, warnings]).toEqual(['holds', []]);
  expect(assumptions.find(({ text }) => text.includes('stand-in'))?.places).toEqual([{ name }]);
  const properties = [{ name: 'Stays', kind: 'always', holds: ({ value }: Args) => value === 'a' }] as const;
  const { failures } = await searchMachine(machine, { properties });
  expect(() => checkRun(machine, decodeReplayValue(encodeReplayValue(failures[0])) as never, { properties })).toThrow(
    'Stays',
  );
});

it('generates tests that read the snapshot of a stand-in', async () => {
  const machine = child(readsBoss);
  const { tests, thrown, unreached } = generateTests(machine);
  expect([thrown, unreached]).toEqual([[], []]);
  for (const test of tests) await play(machineAdapter(machine), test);
});

it('gives no stand-in for an actor that the machine starts too late', async () => {
  const src = fromCallback(() => {});
  const reads = assign({ id: ({ system }: Args) => system.get('auth').id });
  const spawns = assign({ auth: ({ spawn }: Args) => spawn(src, { systemId: 'auth' }) });
  for (const b of [{ invoke: { src, systemId: 'auth' } }, { entry: spawns }])
    expect((await searchMachine(child(reads, b))).verdict).toBe('violated');
});

it('is unknown if code crashes on the state of a stand-in', async () => {
  const machine = child(assign({ id: ({ system }: Args) => system.get('auth').getSnapshot().context.user.id }));
  expect(await searchMachine(machine)).toMatchObject({ failures: [], doubts: [{ kind: 'guess' }] });
});

it('is unknown if a machine needs an optional actor', async () => {
  const input = { kind: 'object', fields: new Map([['boss', { shape: { kind: 'actor' }, optional: true }]]) };
  const cases = { types: { input, events: new Map(), actors: new Map(), notes: [] } } as never;
  expect(await searchMachine(child(readsBoss), { cases })).toMatchObject({
    verdict: 'unknown',
    doubts: [{ kind: 'guess' }],
  });
});
