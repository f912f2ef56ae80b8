/** @module-tag slow */

// biome-ignore-all lint/suspicious/noExplicitAny: the machines are written as in JavaScript
import { fromWatch, sendToActor } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromObservable, fromPromise, raise, sendParent } from 'xstate';
import { searchLoadedMachine } from '../../src/findings/findings.ts';
import { type AppOptions, checkMachine, checkRun, explore, propertyTest, searchMachine } from '../../src/index.ts';

const machineOf = (states: object, rest: object = {}, given: object = {}): AnyStateMachine =>
  createMachine({ initial: Object.keys(states)[0], states, ...rest } as never, given as never);
const always = (holds: (state: any) => boolean, name = 'Rule') => [{ name, kind: 'always' as const, holds }];
const command = (machine: AnyStateMachine, options: AppOptions = {}) =>
  searchLoadedMachine(machine, { module: 'none.js', name: 'machine' }, options);
const declared = (...types: string[]) => ({
  types: {
    events: new Map(types.map((type) => [type, { kind: 'object', fields: new Map() }])),
    actors: new Map(),
    notes: [],
  },
});
const isBig = ({ event }: any) => event.total > 10;
const RUNS = { runs: 20, length: 8, roundTrip: false };

describe('a certain defect', () => {
  const history = { last: { id: 'last', type: 'history' } };
  const game = (inside: object, outside: object = {}) =>
    machineOf({
      playing: {
        initial: 'flying',
        states: { flying: { on: { LAND: 'driving' } }, driving: { on: { PAUSE: '#paused' } }, ...history, ...inside },
      },
      ...outside,
    });
  const paused = { id: 'paused', on: { RESUME: '#last' } };
  const inner = { initial: 'x', states: { x: { on: { GO: 'y' } }, y: { on: { GO: 'x' } } } };

  it.each<[string, AnyStateMachine]>([
    ['overridden:a#GO[1]', machineOf({ a: { on: { GO: ['b', { guard: isBig, target: 'c' }] } }, b: {}, c: {} })],
    ['overridden:a#GO', machineOf({ a: { ...inner, on: { GO: 'b' } }, b: {} })],
    ['history:paused#RESUME', game({ paused })],
    [
      'missing:keepDraf',
      machineOf({ a: { on: { GO: { actions: 'keepDraf' } } } }, {}, { actions: { keepDraft() {} } }),
    ],
    ['returned:a#GO', machineOf({ a: { on: { GO: { actions: () => assign({}) } } } })],
  ])('%s violates in each tool, until the cases accept it', async (name, machine) => {
    const found = { verdict: 'violated', defects: [{ name }], findingNames: [name] };
    expect(await searchMachine(machine)).toMatchObject(found);
    expect(await searchMachine(machine, { seeds: { from: 1, to: 3 } })).toMatchObject(found);
    await expect(checkMachine(machine)).rejects.toThrow(`accept: ['${name}']`);
    await expect(propertyTest(machine, RUNS)).rejects.toThrow(name);
    const cases = { accept: [name] };
    expect(await command(machine, { cases })).toMatchObject({ verdict: 'holds', warnings: [], accepted: [name] });
    await propertyTest(machine, { ...RUNS, values: cases });
  });

  it('includes a guard that an earlier candidate has too', async () => {
    const GO = ['b', 'c'].map((target) => ({ guard: 'isBig', target }));
    const machine = machineOf({ a: { on: { GO } }, b: {}, c: {} }, {}, { guards: { isBig } });
    expect((await searchMachine(machine)).findingNames).toEqual(['overridden:a#GO[1]']);
  });

  it.each<[string, AnyStateMachine]>([
    ['a fallback for substates', machineOf({ a: { ...inner, on: { GO: { actions: 'complain' } } } })],
    ['a history from outside', game({}, { paused })],
    [
      'a history from the first state',
      machineOf({
        off: { on: { ON: 'on' } },
        on: {
          initial: 'ask',
          on: { OFF: 'off' },
          states: { ask: { on: { OLD: 'last', NEW: 'x' } }, x: {}, ...history },
        },
      }),
    ],
    [
      'a history that its parent enters again',
      machineOf({
        a: { ...inner, states: { ...inner.states, ...history }, on: { BACK: { target: '.last', reenter: true } } },
      }),
    ],
    [
      'an action that the app provides',
      machineOf({ a: { on: { GO: { actions: 'save' } } } }, {}, { actions: { load() {} } }),
    ],
  ])('is not %s', async (_, machine) => {
    expect(await searchMachine(machine)).toMatchObject({ verdict: 'holds', defects: [] });
  });
});

describe('an accepted violation', () => {
  const counter = machineOf(
    {
      a: {
        on: {
          UP: {
            guard: ({ context }: any) => context.n < 3,
            actions: assign({ n: ({ context }: any) => context.n + 1 }),
          },
        },
      },
    },
    { context: { n: 0 } },
  );
  const properties = [
    ...always(({ context }) => context.n < 1, 'Old'),
    ...always(({ context }) => context.n < 3, 'New'),
  ];

  it('fails no check, but its rule does not hold', async () => {
    const result = await checkMachine(counter, { properties: properties.slice(0, 1), cases: { accept: ['rule:Old'] } });
    expect(result).toMatchObject({ verdict: 'passed', accepted: ['rule:Old'] });
    expect(result.properties[0]).toEqual({ name: 'Old', verdict: 'passed', brokenBy: 'accepted' });
  });

  it('does not end a search before a new one', async () => {
    const cases = { accept: ['rule:Old'] };
    expect((await searchMachine(counter, { properties, cases, first: true })).findingNames).toEqual(['rule:New']);
    expect((await explore(counter, { ...RUNS, properties, values: cases })).findingNames).toEqual(['rule:New']);
  });

  it('is a warning once it is gone', async () => {
    const { warnings } = await command(counter, { cases: { accept: ['rule:Old'] } });
    expect(warnings).toMatchObject([{ kind: 'unmatched' }]);
  });
});

describe('the verdict is unknown', () => {
  const order = (cart: object) =>
    machineOf(
      { cart: { on: { PAY: { target: 'paid', actions: assign({ isPaid: true }) } }, ...cart }, paid: {}, gone: {} },
      { context: { isPaid: false }, on: { CANCEL: '.gone' } },
    );
  const properties = always((state) => !state.matches('gone') || !state.context.isPaid);
  const raising = order({ after: { 5: { actions: raise({ type: 'CANCEL' }) } } });

  it.each([
    ['the machine', raising],
    [
      'a child',
      order({ invoke: { src: createMachine({ after: { 5: { actions: sendParent({ type: 'CANCEL' }) } } }) } }),
    ],
  ])('if a rule needs an outside event that %s sends too, until "outside" is given', async (_, machine) => {
    expect(await searchMachine(machine, { properties })).toMatchObject({
      verdict: 'unknown',
      doubts: [{ kind: 'guess' }],
    });
    expect((await searchMachine(machine, { properties, seeds: { from: 1, to: 3 } })).verdict).toBe('unknown');
    expect((await searchMachine(machine, { properties, outside: ['PAY'] })).verdict).toBe('holds');
    expect((await searchMachine(machine, { properties, outside: ['PAY', 'CANCEL'] })).verdict).toBe('violated');
  });

  it('if a rule needs an outside event that a deployed machine sends too', async () => {
    const sender = machineOf({
      a: { on: { GO: { target: 'b', actions: sendToActor('order@b', { type: 'CANCEL' }) } } },
      b: {},
    });
    const machine = machineOf({ cart: { on: { CANCEL: 'gone' } }, gone: {} });
    const deploy = [{ address: 'order@b' }, { address: 'desk@a', machine: sender }];
    const asked = always((state) => !state.matches('gone') || state.machines['desk@a'].matches('b'));
    expect(await searchMachine(machine, { properties: asked, deploy, crashes: 0 })).toMatchObject({
      failures: [],
      doubts: [{ kind: 'guess' }],
    });
  });

  it('also in random runs with such an event, until the cases name it', async () => {
    expect(await explore(raising, { ...RUNS, properties })).toMatchObject({
      failures: [],
      findingNames: ['guess:rule:Rule'],
    });
    const { failures } = await explore(raising, { ...RUNS, properties, values: { events: { CANCEL: [{}] } } });
    expect(failures).toHaveLength(1);
  });

  it('if a rule reads a field that no context has', async () => {
    const misspelt = always(({ context }) => !context.isPayed);
    const result = await searchMachine(order({}), { properties: misspelt });
    expect(result).toMatchObject({ verdict: 'unknown', findingNames: ['field:context.isPayed'] });
    await expect(propertyTest(order({}), { ...RUNS, properties: misspelt })).rejects.toThrow('context.isPayed');
    const late = machineOf({ a: { on: { GO: { actions: assign({ isPayed: false }) } } } });
    expect((await searchMachine(late, { properties: misspelt })).verdict).toBe('holds');
  });

  it('if only some delays are too long for setTimeout', async () => {
    const lasting = (ms: number) => ({ target: 'b', actions: assign({ ms }) });
    const states = { a: { on: { SHORT: lasting(5), LONG: lasting(2 ** 32) } }, b: { after: { left: 'a' } } };
    const delays = { left: ({ context }: any) => context.ms };
    const { verdict, namedGaps } = await searchMachine(machineOf(states, {}, { delays }), { allowPassed: true });
    expect([verdict, namedGaps?.map(({ name }) => name)]).toEqual(['unknown', ['delay:left.b']]);
  });
});

it('warns of a declared event without a handler, which fails a strict check', async () => {
  const machine = machineOf({ a: { on: { GO: 'b' } }, b: {} });
  const cases = declared('GO', 'KEEP') as object;
  await expect(checkMachine(machine, { cases, strict: true })).rejects.toThrow(/1 warning.*'unhandled:KEEP'/s);
  await checkMachine(machine, { cases: { ...cases, accept: ['unhandled:KEEP'] }, strict: true });
});

describe('a named guard', () => {
  const post = (needsReview?: unknown) =>
    machineOf(
      { draft: { on: { SUBMIT: [{ guard: 'needsReview', target: 'review' }, 'live'] } }, review: {}, live: {} },
      { context: { isOn: true } },
      { guards: needsReview ? { needsReview } : {} },
    );
  const properties = always((state) => !state.matches('live'));

  it.each([() => true, ({ context }: any) => context.isOn])(
    '%s runs as written, unless the cases name it',
    async (guard) => {
      const cases = { guards: ['needsReview'] };
      expect((await searchMachine(post(guard), { properties })).verdict).toBe('holds');
      expect((await searchMachine(post(guard), { properties, cases })).verdict).toBe('violated');
      expect((await explore(post(guard), { ...RUNS, properties })).failures).toEqual([]);
      const { failures } = await explore(post(guard), { ...RUNS, properties, real: true, values: cases });
      expect(failures).toMatchObject([{ property: 'Rule' }]);
    },
  );

  it('gives a constant guard the result that a saved run has for it', async () => {
    const run = { property: 'Rule', steps: [{ send: { type: 'SUBMIT' }, guards: { needsReview: false } }] };
    const replay = (guard: unknown) => () => checkRun(post(guard), run, { properties });
    expect(replay(() => true)).toThrow('"Rule" is violated');
    expect(replay(({ context }: any) => context.isOn)).not.toThrow();
  });

  it('names a constant guard that closes a transition', async () => {
    const on = { SAVE: [{ guard: 'isOnline', target: 'saved' }, 'saved'] };
    const machine = machineOf({ draft: { on }, saved: {} }, {}, { guards: { isOnline: () => true } });
    const advice = 'The guard "isOnline" returns a constant';
    await expect(checkMachine(machine, { strict: true })).rejects.toThrow(advice);
    await checkMachine(machine, { strict: true, cases: { guards: ['isOnline'] } });
  });

  it('gives either result without an implementation', async () => {
    expect((await searchMachine(post(), { properties })).verdict).toBe('violated');
  });

  it('must exist if the cases name it', async () => {
    await expect(searchMachine(post(), { cases: { guards: ['needsRevue'] } })).rejects.toThrow('needsRevue');
  });
});

it.each<[string, unknown, object]>([
  ['names', ({ event }: any) => event.type === 'CANCEL', {}],
  ['reads', ({ event }: any) => event.type.startsWith('CAN'), declared('PAY', 'CANCEL')],
])('sends an event that only an eventless guard %s', async (_, guard, cases) => {
  const machine = machineOf({
    a: { always: { guard, target: 'gone' }, on: { PAY: { actions: assign({}) } } },
    gone: {},
  });
  const { failures } = await searchMachine(machine, { cases, properties: always((state) => !state.matches('gone')) });
  expect(failures).toMatchObject([{ steps: [{ send: { type: 'CANCEL' } }] }]);
});

describe('an observable without onError', () => {
  const subscription = { unsubscribe() {} };
  const prices = () => ({
    subscribe(observer: any) {
      fetch('/').then(observer.next, (error) => observer.error(error));
      return subscription;
    },
  });
  const ticks = () => ({
    subscribe(observer: any) {
      setInterval(() => observer.next(1), 5);
      return subscription;
    },
  });

  it.each([
    ['violated', 'its code passes on an error', prices],
    ['violated', 'a helper does', () => prices()],
    ['holds', 'it only ticks', ticks],
  ])('gives "%s" if %s', async (verdict, _, code) => {
    const machine = machineOf({ a: { invoke: { src: fromObservable(code) }, on: { STOP: 'b' } }, b: {} });
    expect((await searchMachine(machine)).verdict).toBe(verdict);
  });
});

describe('a property test', () => {
  it('finds a stuck state, unless the cases accept it', async () => {
    const invoke = { src: fromPromise(async () => 1), onError: 'failed' };
    const machine = machineOf({ loading: { invoke }, failed: { type: 'final' } });
    await expect(propertyTest(machine, RUNS)).rejects.toThrow("'stuck:loading'");
    await propertyTest(machine, { ...RUNS, values: { accept: ['stuck:loading'] } });
  });

  it('finds a skipped action that would throw', async () => {
    const greet = ({ context }: any) => fetch(context.user.name);
    const on = { LOGIN: { actions: assign({ user: { name: 'a' } }) }, GREET: { actions: 'greet' } };
    const machine = machineOf({ a: { on } }, { context: { user: null } }, { actions: { greet } });
    await expect(propertyTest(machine, RUNS)).rejects.toThrow('"greet" would throw');
  });

  it.each<[string, (state: any) => boolean, number]>([
    ['at most once', ({ context }) => context.ends < 2, 0],
    ['before it ends', ({ context, value }) => value === 'a' || context.ends > 0, 0],
    ['at all', ({ context }) => context.ends < 1, 1],
  ])('knows that a watch sends Terminated %s', async (_, holds, count) => {
    const invoke = { src: fromWatch(), input: { actor: 'w@b' }, onDone: 'b' };
    const on = { Terminated: { actions: assign({ ends: ({ context }) => context.ends + 1 }) } };
    const machine = machineOf({ a: { invoke, on }, b: {} }, { context: { ends: 0 } });
    const { failures, doubts } = await explore(machine, { ...RUNS, properties: always(holds) });
    expect([failures.length, doubts]).toEqual([count, undefined]);
  });
});
