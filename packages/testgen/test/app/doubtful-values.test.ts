/** @module-tag slow */

import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise } from 'xstate';
import { z } from 'zod';
import { searchMachine } from '../../src/index.ts';

// biome-ignore lint/suspicious/noExplicitAny: the types are given as shapes
type Args = any;
declare const missingSpeaker: Args;

const objectOf = (fields: Record<string, string>) => ({
  kind: 'object',
  fields: new Map(Object.entries(fields).map(([key, kind]) => [key, { shape: { kind }, optional: false }])),
});
const typed = (events: Record<string, object>, actors = {}) => ({
  types: { events: new Map(Object.entries(events)), actors: new Map(Object.entries(actors)), notes: [] },
});
const compile = (code: string) => new Function(`return ${code}`)();

async function outcomeOf(machine: AnyStateMachine, options: Args = {}) {
  const { verdict, doubts } = await searchMachine(machine, options);
  return verdict === 'unknown' && doubts.some(({ kind }) => kind === 'guess') ? 'guess' : verdict;
}

describe.each(['id', 'sku'])('a field named %s', (name) => {
  const lookUp = `context.items.find((item) => item.${name} === event.${name}).price`;
  const cart = (keys: unknown[], on = {}) =>
    createMachine({
      context: { items: keys.map((key) => ({ [name]: key, price: 4 })) },
      on: { SHOW: { actions: assign({ shown: compile(`({ context, event }) => ${lookUp}`) }) }, ...on },
    } as never);
  const CLEAR = { actions: assign({ items: [] }) };

  describe.each([
    ['number', [101, 102]],
    ['string', ['x', 'y']],
  ])('of the type %s', (kind, keys) => {
    const cases = typed({ SHOW: objectOf({ [name]: kind }) });

    it('gives a doubt for a key that no item has had', async () => {
      expect(await outcomeOf(cart(keys), { cases })).toBe('guess');
    });

    it('gives a violation for the key of an item that has gone', async () => {
      expect(await outcomeOf(cart(keys, { CLEAR }), { cases })).toBe('violated');
    });
  });

  it.each([
    ['guess', '!!context.value'],
    ['violated', 'context.value !== ""'],
  ])('gives "%s" for an empty text and the rule %s', async (outcome, rule) => {
    const SET = { target: 'set', actions: assign({ value: compile(`({ event }) => event.${name}`) }) };
    const machine = createMachine({ context: {}, initial: 'unset', states: { unset: { on: { SET } }, set: {} } });
    const holds = compile(`({ value, context }) => value !== "set" || ${rule}`);
    const cases = typed({ SET: objectOf({ [name]: 'string' }) });
    expect(await outcomeOf(machine, { cases, properties: [{ name: 'Set', kind: 'always', holds }] })).toBe(outcome);
  });

  describe('whose empty text breaks a rule', () => {
    const holds = compile('({ value, context }) => value === "unset" || context.kept.value !== ""');
    const properties = [{ name: 'Set', kind: 'always', holds }];
    const cases = typed({ SET: objectOf({ [name]: 'string' }) });
    const keep = assign({ kept: compile(`({ event }) => ({ value: event.${name} })`) });
    const NONE = '';
    const isSet = (text: string) => text !== NONE;
    const guarded = (guard: unknown, SET: object = { target: 'set', actions: keep }) =>
      createMachine(
        {
          context: { kept: { value: '' }, other: '' },
          initial: 'unset',
          states: {
            unset: { on: { SET } },
            set: { on: { NEXT: 'later' } },
            later: { on: { RESET: [{ guard, target: 'unset' }, ...(guard ? [{ target: 'set' }] : [])] } },
          },
        } as never,
        { guards: { isGiven: (_: Args, { text }: Args) => text !== '' } } as never,
      );

    it.each<[string, string, unknown]>([
      ['guess', 'compares it with ""', ({ context }: Args) => context.kept.value !== ''],
      ['guess', 'does so in a helper', ({ context: { kept } }: Args) => isSet(kept.value)],
      [
        'guess',
        'gets it as a param',
        { type: 'isGiven', params: ({ context }: Args) => ({ text: context.kept.value }) },
      ],
      ['violated', 'compares another field with ""', ({ context }: Args) => context.other === ''],
      ['violated', 'compares it with another text', ({ context }: Args) => context.kept.value !== 'guest'],
      ['violated', 'compares it with an empty field', ({ context }: Args) => context.kept.value !== context.other],
    ])('gives "%s" if a later guard %s', async (outcome, _, guard) => {
      expect(await outcomeOf(guarded(guard), { cases, properties })).toBe(outcome);
    });

    it('gives a doubt if the guard of its own event compares it with ""', async () => {
      const isEmpty = compile(`({ event }) => event.${name} === ""`);
      const SET = [
        { guard: isEmpty, target: 'later', actions: keep },
        { target: 'set', actions: keep },
      ];
      expect(await outcomeOf(guarded(undefined, SET), { cases, properties })).toBe('guess');
    });

    it('gives a violation if the text gets around a guard that the run has passed', async () => {
      const SET = { actions: keep };
      const NEXT = { guard: ({ context }: Args) => context.kept.value !== '', target: 'review' };
      const form = createMachine({
        context: { kept: { value: '' } },
        initial: 'unset',
        states: { unset: { on: { SET, NEXT } }, review: { on: { SET } } },
      } as never);
      expect(await outcomeOf(form, { cases, properties })).toBe('violated');
    });

    it('gives a violation if the cases have that text', async () => {
      const machine = guarded(({ context }: Args) => context.kept.value !== '');
      expect(await outcomeOf(machine, { cases: { events: { SET: [{ [name]: '' }] } }, properties })).toBe('violated');
    });
  });
});

it.each([
  ['a large number', 'event.count > 5 ? context.user.name : 0'],
  ['a long text', 'event.text.length > 3 ? context.user.name : 0'],
  ['a text that the code names', 'event.text === "last" ? context.items.at(-1).price : 0'],
])('does not excuse a crash on the context because %s leads to it', async (_, code) => {
  const actions = assign({ result: compile(`({ context, event }) => ${code}`) });
  const machine = createMachine({ context: { user: undefined, items: [] }, on: { GO: { actions } } } as never);
  expect(await outcomeOf(machine, { cases: typed({ GO: objectOf({ count: 'number', text: 'string' }) }) })).toBe(
    'violated',
  );
});

it.each([
  ['guess', 'a library', () => z.email().parseAsync('a')],
  ['violated', 'fetch', () => fetch('/')],
])('gives "%s" for a handler that cannot take a plain Error from %s', async (outcome, _, code) => {
  const onError = { target: 'failed', actions: assign({ count: ({ event }: Args) => event.error.issues.length }) };
  const states = {
    busy: { invoke: { id: 'job', src: fromPromise(code as never), onDone: 'failed', onError } },
    failed: {},
  };
  expect(await outcomeOf(createMachine({ context: {}, initial: 'busy', states } as never))).toBe(outcome);
});

describe('an event before the one that fills the context', () => {
  const read = (key: string) => ({ actions: assign({ url: ({ context }: Args) => context.api[key] }) });
  const INIT = { target: 'ready', actions: assign({ api: () => ({ help: '/help', home: '/' }) }) };
  const page = (ready = {}, waiting = {}) =>
    createMachine({
      context: {},
      initial: 'waiting',
      on: { HELP: read('help'), HOME: { actions: assign({ url: ({ context }: Args) => context.api.home }) } },
      states: { waiting: { on: { INIT, ...waiting } }, ready: { on: ready }, closed: {} },
    } as never);

  it('is one doubt if the chart waits for that event', async () => {
    expect(await searchMachine(page())).toMatchObject({
      verdict: 'unknown',
      doubts: [{ firstEvents: ['INIT'], message: expect.stringContaining('before INIT, which sets "api"') }],
    });
  });

  it.each([
    ['another event leaves the first state', page({}, { CLOSE: 'closed' })],
    ['the machine returns to the first state', page({ RESET: 'waiting' })],
  ])('is one violation with advice if %s', async (_, machine) => {
    const { failures } = await searchMachine(machine);
    expect(failures.map(({ story }) => story.at(-1)?.at(-1))).toEqual([
      expect.stringContaining('add firstEvents: ["INIT"]'),
    ]);
    expect((await searchMachine(machine, { cases: { firstEvents: ['INIT'] } })).verdict).toBe('holds');
  });

  it('does not hide the same crash after that event', async () => {
    const { failures } = await searchMachine(page({ CLEAR: { actions: assign({ api: undefined }) } }));
    expect(failures[0]?.steps).toMatchObject(['INIT', 'CLEAR', 'HELP'].map((type) => ({ send: { type } })));
  });

  it('is a violation if the cases let any event come first', async () => {
    expect((await searchMachine(page(), { cases: { firstEvents: [] } })).verdict).toBe('violated');
  });
});

it('does not blame the id of a new item for a crash after that item is removed', async () => {
  const players = (code: string) => assign({ players: compile(`({ context: { players }, event }) => ${code}`) });
  const REMOVE = { actions: players('players.filter((each) => each.id !== event.id)') };
  const MOVE = { actions: assign({ last: ({ context }: Args) => context.players[0].id }) };
  const lobby = { on: { JOIN: { target: 'game', actions: players('[...players, { id: event.id }]') } } };
  const states = { lobby, game: { on: { REMOVE, MOVE } } };
  const machine = createMachine({ context: { players: [] }, initial: 'lobby', states } as never);
  const cases = typed({ JOIN: objectOf({ id: 'string' }), REMOVE: objectOf({ id: 'string' }) });
  expect(await outcomeOf(machine, { cases })).toBe('violated');
});

it('takes a text for a guess if the step with a key of its table has to be left out', async () => {
  const CLASSES = [{ code: 'mage', deck: [1] }];
  const choose = assign(({ event }: Args) => {
    const { deck } = CLASSES.find(({ code }) => btoa(code) === btoa(event.name)) as Args;
    return { deck, sound: missingSpeaker.id };
  });
  const machine = createMachine({ context: {}, on: { GO: { actions: choose } } } as never);
  expect(
    (await searchMachine(machine, { cases: typed({ GO: objectOf({ name: 'string' }) }) as never })).failures,
  ).toEqual([]);
});

it('takes cases for the event of a spawned machine that no "actors" lists, and warns of a misspelt one', async () => {
  const child = createMachine({ on: { PLACE: { actions: assign(({ event }: Args) => ({ x: event.at.x })) } } });
  const context = ({ spawn }: Args) => ({ child: spawn(child, { id: 'child' }) });
  const machine = createMachine({ context, on: { FINISH: {} } });
  const outcomeWith = (events: object) => outcomeOf(machine, { cases: { events } });
  expect(await outcomeWith({ PLACE: [{ at: { x: 1 } }] })).toBe('holds');
  expect(await outcomeWith({ PLACE: [{ at: null }] })).toBe('violated');
  const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  await outcomeWith({ FINSIH: [] });
  expect(warn.mock.calls.join()).toContain('the closest name is "FINISH"');
});
