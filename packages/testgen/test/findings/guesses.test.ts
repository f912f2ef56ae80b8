/** @module-tag slow */

import { appendFileSync } from 'node:fs';
import { devNull } from 'node:os';
import { setTimeout as wait } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assertEvent, assign, createMachine, fromPromise, raise, sendParent } from 'xstate';
import type { AppOptions } from '../../src/app/model/options.ts';
import { describeAppFailure } from '../../src/app/search/describe.ts';
import { checkMachine, searchMachine } from '../../src/findings/check-machine.ts';
import { searchLoadedMachine } from '../../src/findings/findings.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;

const chart = (states: object, context = {}): AnyStateMachine =>
  createMachine({ context, initial: 'a', states: { b: {}, ...states } } as never);
const check = (machine: AnyStateMachine, options: AppOptions = {}) =>
  searchLoadedMachine(machine, { module: 'none.js', name: 'chart' }, options);
const finding = (kind: string, text: string) => [{ kind, message: expect.stringContaining(text) }];
const readTitle = assign(({ context }: Args) => ({ title: context.note.title }));

describe('an error on an empty id', () => {
  const use = assign(({ context }: Args) => {
    if (!context.id) throw new Error('No order');
    return {};
  });
  const OPEN = { target: 'b', actions: assign({ id: ({ event }: Args) => event.orderId }) };
  const order = (on = {}) => chart({ a: { on: { OPEN } }, b: { on: { PAY: { actions: use }, ...on } } }, { id: null });
  const shape = { kind: 'union', members: ['', 'a'].map((value) => ({ kind: 'literal', value })) };
  const events = new Map([['OPEN', { kind: 'object', fields: new Map([['orderId', { shape, optional: false }]]) }]]);
  const cases = { types: { events, actors: new Map(), notes: [] } } as never;

  it('is a doubt that names the guess', async () => {
    expect(await check(order(), { cases })).toMatchObject({
      verdict: 'unknown',
      doubts: finding('guess', 'an empty text (orderId)'),
    });
    await expect(checkMachine(order(), { cases })).rejects.toThrow('events["OPEN"]');
  });

  it('does not hide a longer run that needs no guess', async () => {
    const { failures, doubts } = await check(order({ CLEAR: { actions: assign({ id: '' }) } }), { cases });
    expect(failures).toMatchObject([{ steps: ['OPEN', 'CLEAR', 'PAY'].map((type) => ({ send: { type } })) }]);
    expect(doubts).toEqual([]);
  });

  it('is a violation if the cases have that id', async () => {
    expect((await check(order(), { cases: { events: { OPEN: [{ orderId: '' }] } } })).verdict).toBe('violated');
  });
});

describe('an error on a value that only its type allows', () => {
  const search = (
    field: string,
    shape: object,
    use: (args: Args) => unknown,
    { guard, items = [{ id: 'x', n: 1 }] }: Args = {},
  ) => {
    const events = new Map([['GO', { kind: 'object', fields: new Map([[field, { shape, optional: false }]]) }]]);
    const machine = chart({ a: { on: { GO: { guard, actions: assign({ use }) } } } }, { items });
    return check(machine, { cases: { types: { events, actors: new Map(), notes: [] } } as never });
  };
  const text = { kind: 'string' };
  const PRICES: Args = { book: { net: 1 } };
  const atIndex = ({ context, event }: Args) => context.items[event.index].n;

  it.each<[string, string, object, (args: Args) => unknown]>([
    ['an index', 'index', { kind: 'number' }, atIndex],
    ['an id', 'id', text, ({ context, event }) => context.items.find(({ id }: Args) => id === event.id).n],
    ['an empty list', 'names', { kind: 'list', item: text }, ({ event }) => event.names[0].length],
    ['an invented text', 'sku', text, ({ event }) => PRICES[event.sku].net],
    ['a text', 'raw', text, ({ event }) => JSON.parse(event.raw)],
  ])('is a doubt for %s', async (_, field, shape, use) => {
    const doubts = finding('guess', `an invented value (${field})`);
    expect(await search(field, shape, use)).toMatchObject({ verdict: 'unknown', doubts });
  });

  it.each<[string, object, (args: Args) => unknown]>([
    [
      'currency',
      text,
      ({ event }) => new Intl.NumberFormat('en', { style: 'currency', currency: `${event.currency}!` }),
    ],
    ['token', text, ({ event }) => JSON.parse(atob(event.token.split('.')[1]))],
    ['path', text, ({ event }) => event.path.match(/^\/users\/(\d+)/)[1]],
    ['wei', text, ({ event }) => BigInt(`${event.wei}n`)],
    ['file', { kind: 'object', fields: new Map() }, ({ event }) => URL.createObjectURL(event.file)],
  ])('is no violation if a built-in function refuses each invented %s', async (field, shape, use) => {
    expect(await search(field, shape, use)).toMatchObject({ failures: [], doubts: finding('guess', 'events["GO"]') });
  });

  it.each<[string, (args: Args) => unknown]>([
    ['a URL without a base', ({ event }) => new URL(`/items/${event.name}`)],
    [
      'a misspelt currency',
      ({ event }) => event.name + new Intl.NumberFormat('en', { style: 'currency', currency: 'EURO' }),
    ],
    ['malformed JSON', ({ event }) => JSON.parse(`{name: "${event.name}"}`)],
  ])('is a violation if a built-in function refuses %s', async (_, use) => {
    expect((await search('name', text, use)).verdict).toBe('violated');
  });

  it('is a violation if a union names the value', async () => {
    const members = [0, 1].map((value) => ({ kind: 'literal', value }));
    expect((await search('index', { kind: 'union', members }, atIndex)).verdict).toBe('violated');
  });

  it('is a violation if a guard checks the range, and admits the value', async () => {
    const guard = ({ context, event }: Args) => event.index >= 0 && event.index <= context.items.length;
    expect((await search('index', { kind: 'number' }, atIndex, { guard })).verdict).toBe('violated');
  });

  it.each<[string, string, (args: Args) => unknown]>([
    ['violated', 'only stores', ({ context, event }) => ({ id: event.id, n: context.items.at(-1).n })],
    ['unknown', 'looks up', ({ context, event }) => context.items.find(({ id }: Args) => id === event.id).n],
  ])('is %s with an empty list, if the code %s the id', async (verdict, _, use) => {
    expect((await search('id', text, use, { items: [] })).verdict).toBe(verdict);
  });

  it('is a violation if every value throws', async () => {
    expect((await search('id', text, ({ context, event }) => context.user.id + event.id)).verdict).toBe('violated');
  });
});

it('takes an untyped result for a guess if a later step throws only with it', async () => {
  const onDone = { target: 'b', actions: assign({ order: ({ event }: Args) => event.output }) };
  const pay = ({ context }: Args) => {
    if (!context.order) throw new Error('No order');
    return {};
  };
  const a = { invoke: { id: 'create', src: fromPromise(async () => 0), onDone } };
  const result = await check(chart({ a, b: { on: { PAY: { actions: assign(pay) } } } }));
  expect(result).toMatchObject({ failures: [], doubts: finding('guess', 'actors["create"].done') });
});

it('blames no value that only leads to the transition that throws', async () => {
  const isZip = ({ event }: Args) => /^\d{5}$/.test(event.code);
  const GO = [{ guard: isZip, actions: readTitle }, { target: 'b' }];
  expect((await check(chart({ a: { on: { GO } } }))).verdict).toBe('violated');
});

it('blames no value for an error that quotes each value', async () => {
  const use = ({ event }: Args) => [event.error.code, assertEvent(event, 'xstate.error.actor')];
  const invoke = { id: 'job', src: fromPromise(() => fetch('/')), onDone: 'b', onError: { actions: assign({ use }) } };
  expect(await check(chart({ a: { invoke } }))).toMatchObject({ verdict: 'violated', doubts: [] });
});

it('is a violation if code throws on an id that the context has had', async () => {
  const remove = ({ context, event }: Args) => {
    const { id } = context.items.find((each: Args) => each.id === event.id);
    return context.items.filter((each: Args) => each.id !== id);
  };
  const machine = chart({ a: { on: { REMOVE: { actions: assign({ items: remove }) } } } }, { items: [{ id: 'x' }] });
  expect((await check(machine)).failures).toMatchObject([{ steps: [{ send: { id: 'x' } }, { send: { id: 'x' } }] }]);
});

it('has no gap if a guess ends only a part of the runs', async () => {
  const plugins = new Map();
  const machine = chart({ a: { on: { GO: 'b', USE: { actions: assign({ name: () => plugins.get('main').name }) } } } });
  const { gaps, bounds } = await check(machine);
  expect([gaps, bounds.join()]).toEqual([[], expect.stringContaining('Runs end where')]);
  expect((await check(machine, { complete: true })).gaps).toHaveLength(1);
});

describe('an error on data that the check cannot invent', () => {
  const objectOf = (kind: string, ...keys: string[]) => ({
    kind: 'object',
    fields: new Map(keys.map((key) => [key, { shape: { kind }, optional: false }])),
  });
  const types = { events: new Map(), actors: new Map(), notes: [] };

  it('is a doubt for two dates, and the machine starts with repaired ones', async () => {
    const format = (text: string) => new Date(`${text}T00:00Z`).toISOString();
    const entry = assign(({ context }: Args) => ({ days: Object.values<string>(context.range).map(format) }));
    const machine = chart({ a: { entry, on: { GO: 'b' } } }, ({ input }: Args) => ({ range: input }));
    const cases = { types: { ...types, input: objectOf('string', 'p', 'q') } } as never;
    expect(await check(machine, { cases })).toMatchObject({ verdict: 'unknown', doubts: finding('guess', '(p, q)') });
  });

  it('is a doubt for a field of the type any', async () => {
    const onDone = { target: 'b', actions: assign(({ event }: Args) => structuredClone(event.output)) };
    const a = { invoke: { id: 'load', src: fromPromise(async () => 0), onDone } };
    const cases = { types: { ...types, actors: new Map([['load', { done: objectOf('unknown', 'note') }]]) } } as never;
    expect((await check(chart({ a, b: { on: { GO: { actions: readTitle } } } }), { cases })).failures).toEqual([]);
  });

  it('is a doubt for a text that must name an entry of a table', async () => {
    const NOTES = [{ code: 'plan', title: 'Plan' }];
    const pick = assign(({ event }: Args) => ({ note: NOTES.find(({ code }) => btoa(code) === btoa(event.name)) }));
    const machine = chart({ a: { on: { GO: { target: 'b', actions: [pick, readTitle] } } } });
    const cases = { types: { ...types, events: new Map([['GO', objectOf('string', 'name')]]) } } as never;
    expect(await check(machine, { cases })).toMatchObject({ verdict: 'unknown', doubts: finding('guess', '(name)') });
  });

  it('is a doubt after an action that the app provides later', async () => {
    const machine = chart({ a: { entry: 'restore', on: { GO: { actions: readTitle } } } });
    expect(await check(machine)).toMatchObject({ failures: [], doubts: finding('guess', 'provide restore') });
  });
});

it('does not run a send to an invented object', async () => {
  const ASK = {
    actions: [assign(({ event }: Args) => ({ to: event.to })), ({ context }: Args) => context.to.send({})],
  };
  const cases = { events: { ASK: [{ to: {} }] } };
  const { verdict, bounds } = await check(chart({ a: { on: { ASK } } }), { cases });
  expect([verdict, bounds.join()]).toEqual(['holds', expect.stringContaining('Custom actions that were not run')]);
});

it('blames an assignment for an error that an unset variable does not cause', async () => {
  const settings: Args = { token: null, banned: [], retry: { max: 3 } };
  for (const use of [
    () => settings.retries.max,
    ({ context }: Args) => [settings.token, settings.banned.includes(1), context.user.name],
  ])
    expect((await check(chart({ a: { on: { GO: { actions: assign({ use }) } } } }))).verdict).toBe('violated');
});

it('does not blame an assignment for a setting that the environment lacks', async () => {
  const size: Args = process.env.SYNOD_UNSET_SIZE;
  const GO = { actions: assign({ cell: () => Array.from<unknown, Args>({ length: size }, () => ({ x: 0 }))[0].x }) };
  expect(await check(chart({ a: { on: { GO } } }))).toMatchObject({ failures: [], doubts: finding('guess', 'size') });
});

it('does not blame an assignment for a registry that the app has not filled', async () => {
  const plugins = new Map();
  const GO = { actions: assign({ name: () => plugins.get('main').name }) };
  expect(await check(chart({ a: { on: { GO } } }))).toMatchObject({
    verdict: 'unknown',
    doubts: finding('guess', 'plugins'),
  });
});

it.each<[string, () => Promise<unknown>, string]>([
  ['waits for a timer', () => new Promise((resolve) => setTimeout(resolve, 5)), 'holds'],
  ["waits for Node's timer", () => wait(5), 'holds'],
  ['catches its errors', () => fetch('/').catch(() => null), 'holds'],
  ['calls a server', () => fetch('/'), 'violated'],
])('judges a promise without onError that %s', async (_, code, verdict) => {
  const machine = chart({ a: { invoke: { id: 'job', src: fromPromise(code), onDone: 'b' } } });
  expect((await check(machine)).verdict).toBe(verdict);
  expect((await check(machine, { cases: { actors: { job: { fail: ['no'] } } } })).verdict).toBe('violated');
});

it('is unknown if a raised event would break the machine from outside', async () => {
  const on = { SHOW: { actions: readTitle } };
  const LOAD = { actions: [assign({ note: { title: 'a' } }), raise({ type: 'SHOW' })] };
  const machine = chart({ a: { on: { ...on, LOAD } } }, { note: null });
  expect(await check(machine)).toMatchObject({ verdict: 'unknown', doubts: finding('guess', 'if SHOW') });
  expect((await check(machine, { outside: ['LOAD'] })).doubts).toEqual([]);
});

it('warns of an assignment that calls out', async () => {
  const service = { remove: () => appendFileSync(devNull, '') };
  const actions = assign(() => {
    service.remove();
    return {};
  });
  const machine = chart({ a: { on: { GO: { actions } } } });
  expect((await check(machine)).warnings).toMatchObject(finding('effect', 'really runs'));
});

it('reports code that throws in two transitions once, and without generated ids', async () => {
  const invoke = { src: fromPromise(async () => 1), onDone: { actions: readTitle }, onError: { actions: readTitle } };
  const { failures } = await check(chart({ a: { invoke } }, { note: null }));
  expect(failures).toHaveLength(1);
  expect(failures.flatMap(describeAppFailure).join()).not.toMatch(/xstate\.|\[0\]|\(machine\)/);
});

it('prefers a passing run with another result to one that loses an event', async () => {
  const onDone = { target: 'b', actions: assign({ note: ({ event }: Args) => event.output }) };
  const a = { invoke: { id: 'load', src: fromPromise(async () => null), onDone } };
  const cases = { actors: { load: { done: [{ title: 'Plan' }, null] } } };
  const { failures } = await check(chart({ a, b: { on: { EDIT: { actions: readTitle } } } }), { cases });
  expect(failures[0]?.deciding?.instead[0]).toContain('Plan');
});

it('tells the children of one factory apart, and merges equal ones', async () => {
  const job = (type: string) => createMachine({ id: 'job', after: { 5: { actions: sendParent(() => ({ type })) } } });
  const begin = (type: string) => ({
    target: 'b',
    actions: assign({ job: ({ spawn }) => spawn(job(type), { id: 'j' }) }),
  });
  const statesWith = async (type: string) => {
    const a = { on: { COPY: begin('COPIED'), MOVE: begin(type) } };
    const machine = chart({ a, b: { on: { COPIED: 'safe', REMOVED: 'lost' } }, safe: {}, lost: {} });
    return (await check(machine, { outside: ['COPY', 'MOVE'] })).states;
  };
  expect([await statesWith('COPIED'), await statesWith('REMOVED')]).toEqual([3, 5]);
});

describe('a spawned actor', () => {
  const spawning = (start: (args: Args) => unknown) =>
    chart({ a: { on: { ADD: { actions: assign({ child: start }) } } } });
  const fields = new Map([['name', { shape: { kind: 'string' }, optional: false }]]);
  const cases = { types: { events: new Map([['ADD', { kind: 'object', fields }]]), actors: new Map(), notes: [] } };
  const options = { cases, maxEvents: 2 } as never;
  const idle = createMachine({});

  it('may refuse an invented value, although no "actors" lists it', async () => {
    const save = assign(({ event }: Args) => {
      if (!event.note?.id) throw new Error('A note needs an id');
      return {};
    });
    const child = chart({ a: { on: { SAVE: { actions: save } } } });
    const result = await check(
      createMachine({ context: ({ spawn }: Args) => ({ child: spawn(child, { id: 'child' }) }) }),
    );
    const listed = await check(createMachine({ invoke: { id: 'child', src: child } }));
    expect(result).toMatchObject({ failures: [], doubts: listed.doubts });
    expect(result.assumptions).toContainEqual({
      kind: 'values',
      text: 'Untyped fields are taken to have a type that their code can use, in',
      places: [{ name: 'event "SAVE"' }],
    });
  });

  it.each([
    ['system id', ({ spawn, event }: Args) => spawn(idle, { systemId: event.name })],
    ['logic', ({ spawn, event }: Args) => spawn(`${event.name}`, { id: 'child' })],
  ])('causes only a doubt if its %s is an invented text', async (_, start) => {
    const { failures, doubts } = await check(spawning(start), options);
    expect(failures).toEqual([]);
    expect(doubts).toContainEqual(expect.objectContaining(finding('guess', 'invented name of an actor')[0]));
  });

  it('causes a violation if its fixed system id is taken', async () => {
    const start = ({ spawn, event }: Args) => spawn(idle, { id: event.name, systemId: 'only' });
    expect((await check(spawning(start), options)).failures[0]?.message).toContain('both use the system id');
  });
});

it('names an empty placeholder of an actor, and does not blame the input', async () => {
  const chart = {
    context: ({ input }: { input: { id: string } }) => ({ id: input.id }),
    initial: 'idle',
    states: { idle: { on: { GO: 'busy' } }, busy: { invoke: { src: 'load', onDone: 'idle' } } },
  };
  const check = (load: unknown) => searchMachine(createMachine(chart as never, { actors: { load } } as never));
  const doubts = [{ message: expect.stringContaining('an empty placeholder for the actor load; check the machine') }];
  expect(await check({})).toMatchObject({ verdict: 'unknown', doubts });
  // A function is a mistake, and no placeholder.
  expect(JSON.stringify(await check(async () => 1))).not.toContain('placeholder');
});
