/** @module-tag slow */

// biome-ignore-all lint/suspicious/noExplicitAny: the machines are written as in JavaScript
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine, fromCallback, fromPromise, raise, spawnChild } from 'xstate';
import { z } from 'zod';
import { type AppOptions, createPayloads, searchMachine } from '../../src/index.ts';
import { type TypeShape, unionShape } from '../../src/payloads/types/shape.ts';

const TEXT: TypeShape = { kind: 'string' };
const literal = (value: unknown): TypeShape => ({ kind: 'literal', value });
const object = (fields: Record<string, TypeShape>): TypeShape => ({
  kind: 'object',
  fields: new Map(Object.entries(fields).map(([name, shape]) => [name, { shape, optional: name === 'due' }])),
});
const typesOf = (shape: TypeShape) => ({
  input: shape,
  events: new Map([['SET', shape]]),
  actors: new Map([['load', { done: shape }]]),
  notes: [],
});
const actions = assign({ data: ({ event }: any) => event.data });
const onDone = { actions: assign({ data: ({ event }: any) => event.output.data }) };

/** Returns the names of the tests that some stored value passes. */
async function reached(config: object, tests: Record<string, (data: any) => boolean>, options: AppOptions = {}) {
  const properties = Object.entries(tests).map(([name, test]) => ({
    name,
    kind: 'always' as const,
    holds: ({ context }: any) => context.data === undefined || !test(context.data),
  }));
  const { failures, gaps } = await searchMachine(createMachine({ context: {}, ...config }), { properties, ...options });
  expect(gaps).toEqual([]);
  return failures.map(({ property }) => property);
}

describe('a number is also negative', () => {
  const isNegative = (data: number) => String(data).startsWith('-');
  const guard = ({ event }: any) => event.data <= 10;

  it('if its type allows it', async () => {
    const cases = { types: typesOf(object({ data: { kind: 'number' } })) };
    const config = { on: { SET: { actions } } };
    expect(await reached(config, { isNegative }, { cases, maxValues: 1 })).toEqual(['isNegative']);
  });

  it('if only the code shows that it is one, but not if its schema forbids it', async () => {
    const config = { on: { SET: { guard, actions } } };
    expect(await reached(config, { isNegative }, { maxValues: 1 })).toEqual(['isNegative']);
    const cases = { schemas: { events: { SET: z.object({ data: z.number().min(0) }) } } };
    expect(await reached(config, { isNegative }, { cases })).toEqual([]);
  });
});

describe('the samples have each class of values', () => {
  const kinds = Array.from({ length: 20 }, (_, at) => `kind${at}`);
  const owner = unionShape([object({ due: TEXT }), literal(null)]);
  const note = object({ title: TEXT, kind: unionShape(kinds.map(literal)), tags: { kind: 'list', item: TEXT }, owner });
  const types = typesOf(object({ code: TEXT, data: unionShape([note, literal(null)]) }));
  const fields = {
    kind: z.enum(kinds),
    tags: z.array(z.string()),
    owner: z.object({ due: z.string().optional() }).nullable(),
  };
  const schema = z.object({ data: z.object(fields).nullable() });
  const tests = {
    null: (data: any) => data === null,
    'nested null': (data: any) => data?.owner === null,
    absent: (data: any) => data?.owner && !('due' in data.owner),
    empty: (data: any) => data?.tags.length === 0,
    member: (data: any) => data?.kind === 'kind19',
  };
  const started = { context: ({ input }: any) => ({ data: input.data }), on: { GO: { actions: assign({}) } } };

  it.each<[string, object, object]>([
    ['an event', { on: { SET: { actions } } }, { types }],
    [
      'a guarded event',
      { on: { SET: { guard: ({ event }: any) => event.code.startsWith('EU-'), actions } } },
      { types },
    ],
    ['a result', { invoke: { id: 'load', src: fromPromise(async () => 0), onDone, onError: {} } }, { types }],
    ['an input', started, { types }],
    ['an event with a schema', { on: { SET: { actions } } }, { events: { SET: schema } }],
    ['an input with a schema', started, { inputs: schema }],
  ])('for %s', async (_, config, cases) => {
    expect(await reached(config, tests, { cases, maxEvents: 1 })).toEqual(Object.keys(tests));
  });
});

it.each<[string, (args: any) => boolean]>([
  ['a number', ({ event }) => event.data >= 5 && event.data <= 70],
  ['a length', ({ event }) => event.data.trim().length > 4 && event.data.trim().length < 71],
  ['a limit in the context', ({ context, event }) => event.data > 4 && event.data <= context.most],
  ['one of two fields', ({ event }) => event.unit === 'kg' && event.data > 4 && event.data <= 70],
])('tries both sides of each boundary of %s', async (_, guard) => {
  const sizes = [4, 5, 70, 71].map(String);
  const tests = Object.fromEntries(sizes.map((size) => [size, (data: any) => `${data.length ?? data}` === size]));
  const context = { most: 70 };
  expect(await reached({ context, on: { SET: { guard, actions } } }, tests)).toEqual(['5', '70']);
  expect(await reached({ context, on: { SET: [{ guard }, { actions }] } }, tests)).toEqual(
    expect.arrayContaining(['4', '71']),
  );
});

it.each<[string, object]>([
  ['an event', { context: { data: 0 }, on: { SET: { actions } } }],
  ['the input', { context: ({ input }: any) => ({ data: input?.data ?? 0 }), on: { GO: {} } }],
])('tries a boundary for %s that only a property names', async (_, config) => {
  const holds = ({ context }: any) => !(context.data > 12_345);
  const { failures } = await searchMachine(createMachine(config as never), {
    properties: [{ name: 'Within the limit', kind: 'always', holds }],
  });
  expect(JSON.stringify(failures.map(({ input, steps }) => [input, steps]))).toContain('12346');
});

it('tries each member of a union without the optional fields', async () => {
  const fields = new Map([
    ['kind', { shape: unionShape(['person', 'charity', 'company'].map(literal)), optional: false }],
    ['vat', { shape: { kind: 'string' } as const, optional: true }],
  ]);
  const cases = { types: typesOf(object({ data: { kind: 'object', fields } })) };
  const tests = { lacksVat: ({ kind, vat }: any) => kind === 'company' && !vat && vat !== '' };
  expect(await reached({ on: { SET: { actions } } }, tests, { cases })).toEqual(['lacksVat']);
});

it('tries the longest text that a guard admits', async () => {
  const SET = { guard: ({ event }: any) => event.data.trim().length <= 5_000, actions };
  expect(await reached({ on: { SET } }, { full: (data) => data.length === 5_000 })).toEqual(['full']);
});

it('tries the literals that the machine itself sends', async () => {
  const states = { idle: {}, unused: { entry: raise({ type: 'SET', data: 'reset' } as never) } };
  const config = { initial: 'idle', states, on: { SET: { actions } } };
  expect(await reached(config, { reset: (data) => data === 'reset' }, { outside: ['SET'] })).toEqual(['reset']);
});

it('gives the events of a callback exactly the literals of its code', async () => {
  const src = fromCallback(({ sendBack, input }) => sendBack({ type: 'SET', data: { level: input ? 37 : -4 } }));
  const SET = [{ guard: ({ event }: any) => event.data.level === 9, actions }, { actions }];
  const tests = {
    high: ({ level }: any) => level === 37,
    low: ({ level }: any) => level === -4,
    other: ({ level }: any) => level !== 37 && level !== -4,
  };
  expect(await reached({ invoke: { src }, on: { SET } }, tests)).toEqual(['high', 'low']);
});

describe('a difference between samples', () => {
  const cases = { types: typesOf(object({ data: unionShape([...'abcdefgh'].map(literal)) })) };
  const NEXT = {
    guard: ({ context }: any) => context.n < 80,
    actions: assign({ n: ({ context }: any) => context.n + 1 }),
  };

  it('takes no steps if nothing reads it', async () => {
    const machine = createMachine({ context: { n: 0 }, on: { NEXT, SET: { actions } } } as never);
    const { states, steps } = await searchMachine(machine, { cases });
    expect(steps).toBeLessThan(4 * states);
  });

  it('counts once a late event shows that code reads it', async () => {
    const SET = { guard: ({ context }: any) => context.n === 40, actions };
    const END = {
      guard: ({ context }: any) => context.n === 80,
      actions: raise({ type: 'USE', table: { h: null } } as never),
    };
    const USE = {
      actions: assign({
        size: ({ context, event }: any) => ({ [context.data]: '', ...event.table })[context.data].length,
      }),
    };
    const machine = createMachine({ context: { n: 0, data: 'a' }, on: { NEXT, SET, END, USE } } as never);
    expect((await searchMachine(machine, { cases })).verdict).toBe('violated');
  });
});

it.each<[object, string]>([
  [{ actors: { load: { fails: [] } } }, 'cases.actors.load has no option "fails"; the closest name is "fail"'],
  [{ actors: { load: [1] } }, 'use done, fail, relay, next'],
  [{ schemas: { actors: { load: { output: z.number() } } } }, 'cases.schemas.actors.load has no option "output"'],
])('refuses an unknown key of cases (%#)', (cases, text) => {
  const machine = createMachine({ invoke: { id: 'load', src: fromPromise(async () => 0) } });
  expect(() => createPayloads(machine, cases)).toThrow(text);
});

it.each<[object, string]>([
  [{ schemas: { actors: { laod: {} } } }, 'the closest name is "load"'],
  [{ schemas: { events: { SVAE: z.object({}) } } }, 'the closest name is "SAVE"'],
])('warns of a misspelt name in the schemas of cases (%#)', (cases, text) => {
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  createPayloads(createMachine({ invoke: { id: 'load', src: fromPromise(async () => 0) }, on: { SAVE: {} } }), cases);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining(text));
});

it('accepts cases for an actor that a named action spawns', () => {
  const actions = {
    begin: spawnChild(
      fromPromise(async () => 0),
      { id: 'job' },
    ),
  };
  const machine = createMachine({ entry: 'begin' }, { actions } as never);
  expect(createPayloads(machine, { actors: { job: { done: [1] } } }).options?.actors).toHaveProperty('job');
});
