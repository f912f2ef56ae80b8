/** @module-tag slow */

import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise, spawnChild } from 'xstate';
import type { AppOptions } from '../../src/app/model/options.ts';
import { searchMachine } from '../../src/findings/check-machine.ts';
import { searchLoadedMachine } from '../../src/findings/findings.ts';

type Args = { context: { text: string; result: string }; event: { text: string; output: string } };

const cases = { events: { TYPE: [{ text: 'a' }, { text: 'b' }] }, actors: { find: { done: ['a', 'b'], fail: [] } } };
const actors = { find: fromPromise(async () => '') };
const setText = assign(({ event }) => ({ text: event.text }));
const apply = { target: 'idle', actions: assign(({ event }) => ({ result: event.output })) };
const context = { text: '', result: '' };

const search = (on: object, invoke: object = {}, idle: object = {}) =>
  createMachine(
    {
      context,
      initial: 'idle',
      states: {
        idle: { on: { TYPE: { target: 'busy', actions: setText }, REFRESH: 'busy' }, ...idle },
        busy: { on, invoke: { src: 'find', input: ({ context }: Args) => context.text, onDone: apply, ...invoke } },
        next: { on: { PAY: { actions: setText } } },
      },
    } as never,
    { actors },
  );

const check = (machine: AnyStateMachine, options: AppOptions = {}) =>
  searchLoadedMachine(machine, { module: 'none.js', name: 'search' }, { cases, ...options });

const EDITS = { TYPE: { actions: setText } };

it.each([
  ['dropped', search({}), 'TYPE is dropped with its data while find runs.', []],
  ['stale', search(EDITS), 'its input has changed (context.text).', ["find ('a') resolves with 'a'"]],
] as const)('the warning %s has a run, changes no result, and can be ignored', async (kind, machine, message, end) => {
  const { warnings, ...result } = await check(machine);
  expect(warnings).toMatchObject([{ kind, message: expect.stringContaining(message) }]);
  expect(warnings[0]?.story.map(([step]) => step)).toEqual([
    'start',
    "TYPE { text: 'a' } arrives",
    "TYPE { text: 'b' } arrives",
    ...end,
  ]);
  expect({ ...result, warnings: [], findingNames: [] }).toMatchObject(await searchMachine(machine, { cases }));
  expect(result.verdict).toBe('holds');
  expect((await check(machine, { ignore: [kind] })).warnings).toEqual([]);
});

it.each([
  ['inferred values', { cases: {} }],
  ['a fake', { shared: { calls: 0 }, fakes: { find: () => 'a' } }],
])('warns with %s', async (_, options) => {
  expect((await check(search({}), options)).warnings).toMatchObject([{ kind: 'dropped' }]);
  expect((await check(search(EDITS), options)).warnings).toMatchObject([{ kind: 'stale' }]);
});

it.each([
  ['ignores the event on purpose', search({ TYPE: {} })],
  ['goes on to a state with other events', search({}, { onDone: 'next' })],
  ['restarts the promise', search({ TYPE: { target: 'busy', reenter: true, actions: setText } })],
  [
    'compares the result',
    search(EDITS, {
      onDone: [{ ...apply, guard: ({ context, event }: Args) => event.output === context.text }, 'idle'],
    }),
  ],
  ['polls', search(EDITS, {}, { after: { 100: 'busy' } })],
  ['does not use the result', search(EDITS, { onDone: undefined })],
  ['changes a field that the promise does not read', search(EDITS, { input: ({ context }: Args) => context })],
  [
    'changes a field whose name the promise uses for something else',
    search(EDITS, { src: fromPromise(async () => ({ text: 'found' })), input: ({ context }: Args) => context }),
  ],
])('does not warn if the machine %s', async (_, machine) => {
  expect((await check(machine)).warnings).toEqual([]);
});

it.each([
  ['replaces', ({ event }: Args) => event.output, ['stale']],
  ['is added to', ({ context, event }: Args) => context.result + event.output, []],
])('judges a spawned promise whose result %s a newer one', async (_, result, kinds) => {
  const on = {
    TYPE: { actions: spawnChild('find', { id: 'find', input: ({ event }: Args) => event.text }) },
    'xstate.done.actor.find': { actions: assign({ result } as never) },
  };
  const { warnings } = await check(createMachine({ context, on } as never, { actors }), { maxEvents: 2 });
  expect(warnings.map(({ kind }) => kind)).toEqual(kinds);
});

/** A machine in which `type` sets `field` and starts a chain of two promises. */
function twoSteps(type: string, field: string, isHandled: boolean, actions: unknown = []) {
  const set = { actions: assign(({ event }) => ({ [field]: event.text })) };
  const input = ({ context }: Args) => Object(context)[field];
  const busy = (target: string) => ({
    on: isHandled ? { [type]: set } : {},
    invoke: { src: fromPromise(async () => ''), id: 'find', input, onDone: { target, actions } },
  });
  const states = { idle: { on: { [type]: { ...set, target: 'first' } } }, first: busy('second'), second: busy('idle') };
  const machine = createMachine({ context, initial: 'idle', states } as never);
  return check(machine, { cases: { ...cases, events: { [type]: cases.events.TYPE } } });
}

it('warns once of an event that several promises drop, and not of a second submission', async () => {
  expect((await twoSteps('ITEM_CREATED', 'text', false)).warnings).toHaveLength(1);
  expect((await twoSteps('SUBMIT', 'text', false)).warnings).toEqual([]);
  expect((await twoSteps('enterPin', 'text', false)).warnings).toEqual([]);
  expect((await twoSteps('filter.changed', 'text', false)).warnings).toHaveLength(1);
});

it.each([
  ['TYPE', []],
  ['MESSAGE_RECEIVED', ['dropped']],
])('judges %s, which is dropped only after a command', async (type, kinds) => {
  const states = {
    idle: { on: { [type]: { actions: setText }, SAVE: 'busy' } },
    busy: { invoke: { src: 'find', onDone: 'idle' } },
  };
  const machine = createMachine({ context, initial: 'idle', states } as never, { actors });
  const { warnings } = await check(machine, { cases: { ...cases, events: { [type]: cases.events.TYPE } } });
  expect(warnings.map(({ kind }) => kind)).toEqual(kinds);
});

it('warns of a changed token only if the result is stored', async () => {
  expect((await twoSteps('SET', 'accessToken', true, apply.actions)).warnings).toHaveLength(1);
  expect((await twoSteps('SET', 'accessToken', true)).warnings).toEqual([]);
  expect((await twoSteps('SET', 'text', true)).warnings).toHaveLength(1);
});
