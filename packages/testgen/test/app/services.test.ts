/** @module-tag slow */

import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { searchMachine } from '../../src/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;

const machineWith = (make: (args: Args) => unknown, context = ({ input }: Args) => ({ ...input }), c: object = {}) =>
  createMachine({
    context,
    initial: 'a',
    states: {
      a: { on: { GO: { target: 'b', actions: assign({ made: make }) } } },
      b: { on: { GO: 'c' } },
      c,
    },
  } as never);
const check = (machine: Args, options: object = {}) => searchMachine(machine, { allowPassed: true, ...options });
const typed = (shape: object, optional = false) => {
  const input = { kind: 'object', fields: new Map([['lib', { shape, optional }]]) };
  return { cases: { types: { input, events: new Map(), actors: new Map(), notes: [] } } };
};
const idFrom = (library: Args) => library.encode(library.draw(8));
const makeId = ({ context }: Args) => idFrom(context.lib);
const never = (state: string) => [{ name: 'Never', kind: 'always', holds: ({ value }: Args) => value !== state }];

it.each<[string, unknown, object?]>([
  ['an untyped service', machineWith(makeId)],
  ['a service of the type any', machineWith(makeId), typed({ kind: 'unknown' })],
  ['a service with another name in the context', machineWith(makeId, ({ input }) => ({ lib: input.crypto }))],
  ['a service that the start calls', machineWith(makeId, ({ input }) => ({ ...input, id: input.lib.open() }))],
  ['a function', machineWith(({ context }) => context.nextId())],
  ['a nested service', machineWith(({ context }) => context.api.users.current().trim())],
  ['two services', machineWith(({ context }) => context.clock.read() + context.ids.draw())],
])('goes on with a stand-in for %s', async (_, machine, options) => {
  const { verdict, unreached, bounds, gaps } = await check(machine, options);
  expect({ verdict, unreached, gaps }).toEqual({ verdict: 'unknown', unreached: [], gaps: [] });
  expect(bounds.join()).toMatch(/Services that got a stand-in.*input\./);
});

it('gives no verdict in a complete search', async () => {
  expect((await check(machineWith(makeId), { complete: true })).verdict).toBe('unknown');
});

const stuck = { invoke: { src: fromPromise(() => fetch('/')), onDone: 'a', onError: {} } };

it.each<[string, object, object?]>([
  ['a property', {}, { properties: never('c') }],
  ['an error', { entry: assign({ size: ({ context }: Args) => context.made.body.head.size }) }],
  ['a stuck state', stuck],
])('has only a doubt about %s behind a stand-in', async (_, last, options) => {
  const { failures, doubts } = await check(machineWith(makeId, undefined, last), options);
  expect(failures).toEqual([]);
  expect(doubts.map(({ message }) => message).join()).toContain('the stand-in for input.lib');
});

it('reports a violation that needs no stand-in', async () => {
  expect((await check(machineWith(makeId), { properties: never('a') })).verdict).toBe('violated');
});

it.each([
  ['cases', { cases: { inputs: [{}] } }],
  ['a type', typed({ kind: 'literal', value: null })],
])('adds no service to an input with %s', async (_, options) => {
  expect((await check(machineWith(makeId), options)).verdict).toBe('violated');
});
