/** @module-tag exhaustive */

import { afterEach, describe, expect, it, vi } from 'vitest';
import type { AnyEventObject } from 'xstate';
import {
  type AnyStateMachine,
  and,
  assign,
  createMachine,
  emit,
  enqueueActions,
  fromCallback,
  fromObservable,
  fromPromise,
  not,
  or,
  raise,
  sendParent,
  sendTo,
} from 'xstate';
import type { AppOptions } from '../../src/app/model/options.ts';
import { ValueSearch } from '../../src/app/solve/value-search.ts';
import { searchMachine } from '../../src/findings/check-machine.ts';
import type { TypeShape } from '../../src/payloads/types/shape.ts';
import { realTime } from '../../src/values/real-time.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;
type Test = (value: number) => boolean;

const machineOf = (idle: object, context: unknown = {}, more: object = {}): AnyStateMachine =>
  createMachine({
    id: 'm',
    context,
    initial: 'idle',
    on: { HIT: '.hit' },
    states: { idle, hit: {}, ...more },
  } as never);
const search = (machine: AnyStateMachine, options: AppOptions = {}) =>
  searchMachine(machine, {
    ignore: ['stuck'],
    outside: machine.events.filter((type) => ['GO', 'SET', 'ALSO'].includes(type)),
    properties: [{ name: 'Never hit', kind: 'always', holds: ({ value }) => value !== 'hit' }],
    ...options,
  });
const when = (guard: (args: Args) => unknown, target = 'hit') => ({ guard, target });
const store = { actions: assign({ n: ({ event }: Args) => event.n }) };
const src = fromPromise(async () => 0);

/** The analysis of source code cannot solve either test. A search finds 37, but not 12,345. */
const findable: Test = (n) => n * n === 1_369;
const hidden: Test = (n) => n * n === 152_399_025;

const WAYS: Record<string, (test: Test) => AnyStateMachine> = {
  'an event': (test) => machineOf({ on: { GO: when(({ event }) => test(event.n)) } }),
  'an output': (test) =>
    machineOf({ invoke: { id: 'job', src, onError: {}, onDone: [when(({ event }) => test(event.output.n)), {}] } }),
  'an error': (test) =>
    machineOf({ invoke: { id: 'job', src, onError: [when(({ event }) => test(event.error.n)), {}] } }),
  'an input': (test) =>
    machineOf({ on: { GO: when(({ context }) => test(context.n)) } }, ({ input }: Args) => ({ n: input.n })),
  "a callback's event": (test) =>
    machineOf({
      invoke: { src: fromCallback(({ sendBack, receive }) => receive(() => sendBack({ type: 'TICK' }))) },
      on: { TICK: when(({ event }) => test(event.n)) },
    }),
  'a stored value': (test) => machineOf({ on: { SET: store, GO: when(({ context: { n } }) => test(n)) } }, { n: 0 }),
  'a stored result of the test': (test) =>
    machineOf(
      {
        on: { SET: { actions: assign(({ event }) => ({ ok: test(event.n) })) }, GO: when(({ context }) => context.ok) },
      },
      { ok: false },
    ),
  'two stored values': (test) =>
    machineOf(
      {
        on: {
          SET: store,
          ALSO: { actions: assign({ k: ({ event }: Args) => event.n }) },
          GO: when(({ context }) => findable(context.k) && test(context.n)),
        },
      },
      { n: 0, k: 0 },
    ),
  'a value that a helper stores in place': (test) => {
    const put = (context: Args, n: number) => {
      context.box.n = n;
      return {};
    };
    const SET = { actions: assign(({ context, event }) => put(context, event.n)) };
    return machineOf({ on: { SET, GO: when(({ context }) => test(context.box.n)) } }, () => ({ box: { n: 0 } }));
  },
  'two fields': (test) => machineOf({ on: { GO: when(({ event }) => findable(event.k) && test(event.n)) } }),
  'and, or and not': (test) =>
    machineOf({
      on: { GO: when(and([() => true, not(or([() => false, ({ event }: Args) => !test(event.n)]))]) as never) },
    }),
  "a guard's parameters": (test) =>
    machineOf({ on: { GO: when({ type: 'fits', params: ({ event }: Args) => event.n } as never) } }).provide({
      guards: { fits: (_: Args, n: Args) => test(n) },
    }),
  'an if in enqueueActions': (test) =>
    machineOf({
      on: {
        GO: {
          actions: enqueueActions(({ event, enqueue }) => {
            if (test((event as AnyEventObject).n)) enqueue.raise({ type: 'HIT' });
          }),
        },
      },
    }),
  'a check in enqueueActions': (test) =>
    machineOf({
      on: { GO: { actions: enqueueActions(({ check, enqueue }) => check('fits') && enqueue.raise({ type: 'HIT' })) } },
    }).provide({ guards: { fits: ({ event }: Args) => test(event.n) } }),
  'a raised event': (test) =>
    machineOf({
      on: {
        GO: { actions: raise(({ event }) => ({ type: 'NEXT', k: (event as AnyEventObject).n })) },
        NEXT: when(({ event }) => test(event.k)),
      },
    }),
  'a child': (test) =>
    machineOf({
      invoke: {
        id: 'child',
        src: createMachine({
          on: { ASK: { guard: ({ event }) => test(event.n), actions: sendParent({ type: 'HIT' }) } },
        }),
      },
      on: { GO: { actions: sendTo('child', ({ event }) => ({ ...event, type: 'ASK' })) } },
    }),
};

describe.each(Object.entries(WAYS))('a guard that depends on %s', (_, create) => {
  it('gets a value by search', async () => {
    expect(await search(create(findable))).toMatchObject({ failures: [{ property: 'Never hit' }], gaps: [] });
  });

  it('is an assumption if no value is found, until the named cases are given', async () => {
    const { verdict, bounds } = await search(create(hidden));
    expect(verdict).toBe('holds');
    const hint = /No sample makes.* ".+" (?:true|false) \(give (.+?)\)/.exec(bounds.join('\n'))?.[1] ?? '';
    const values = [37, 12_345].map((n) => ({ n, k: 37 }));
    const keys = hint.split('.').slice(1);
    const cases = keys.reduceRight<object>((inner, key) => ({ [key]: inner }), values);
    const given = await search(create(hidden), { cases });
    expect(given).toMatchObject({ failures: [{ property: 'Never hit' }], gaps: [] });
    expect(given.bounds.join()).not.toContain('No sample');
  });
});

const typed = (type: string, fields: Record<string, TypeShape>): AppOptions => {
  const shapes = Object.entries(fields).map(([name, shape]) => [name, { shape, optional: false }] as const);
  return {
    cases: {
      types: { events: new Map([[type, { kind: 'object', fields: new Map(shapes) }]]), actors: new Map(), notes: [] },
    },
  };
};
const FLAG = { kind: 'boolean' } as const;

describe('a value that a guard needs', () => {
  it.each<[string, AnyStateMachine, AppOptions?]>([
    [
      'lies beyond maxValues',
      machineOf({
        on: {
          GO: [...'vwxyz'].map((each) => when(({ event }) => event.status === each, each === 'z' ? 'hit' : 'idle')),
        },
      }),
      { maxValues: 1 },
    ],
    [
      'lies between two guards',
      machineOf(
        {
          on: {
            SET: store,
            GO: [when(({ context }) => context.n >= 11, 'idle'), when(({ context }) => context.n > 10)],
          },
        },
        { n: 0 },
      ),
    ],
    [
      'combines all fields of a small type',
      machineOf({ on: { GO: when(({ event }) => !JSON.stringify(event).includes('true')) } }),
      typed('GO', { a: FLAG, b: FLAG, c: FLAG, d: FLAG }),
    ],
  ])('is found if it %s', async (_, machine, options) => {
    expect(await search(machine, options)).toMatchObject({ failures: [{ property: 'Never hit' }] });
  });
});

describe('an untried outcome', () => {
  const counting = (actions: unknown) =>
    machineOf({ on: { SET: { actions }, GO: when(({ context }) => hidden(context.k)) } }, { n: 0, k: 0 });
  const remember = (context: Args, n: number) => ({ ...context, n });

  it.each<[string, AnyStateMachine, AppOptions?]>([
    [
      'a helper stores the sample in another field',
      counting(assign(({ context, event }) => remember(context, event.n))),
    ],
    [
      'the sample and the context are only emitted',
      counting(emit((args: Args) => remember({ type: 'seen', k: args.context.k }, args.event.n))),
    ],
    [
      'a local variable holds a counter',
      counting(
        assign(({ context, event }) => {
          const k = (context.k + 1) % 3;
          return { k, n: event.n };
        }),
      ),
    ],
    [
      'no sample reaches the guard',
      machineOf({ on: { SET: store, GO: when(({ context }) => hidden(context.k)) } }, { n: 0, k: 0 }),
    ],
    [
      'a constant field decides',
      machineOf({ on: { GO: when(({ context, event }) => findable(event.n) && context.isOpen) } }, { isOpen: false }),
    ],
    [
      'the guard is the opposite of an earlier one',
      machineOf({ on: { GO: [when(({ event }) => event.n > 0, 'idle'), when(({ event }) => event.n <= 0, 'idle')] } }),
    ],
    [
      'the guard negates an earlier helper',
      machineOf({
        on: { GO: [when(({ event }) => findable(event.n), 'idle'), when(({ event }) => !findable(event.n), 'idle')] },
      }),
    ],
    [
      'an earlier guard refuses the value',
      machineOf(
        {
          on: { SET: { ...store, guard: ({ event }: Args) => event.n > 0 }, GO: when(({ context }) => context.n < 0) },
        },
        { n: 0 },
      ),
    ],
    [
      'the type excludes it',
      machineOf({ on: { GO: when(({ event }) => typeof event.n !== 'number') } }),
      typed('GO', { n: { kind: 'number' } }),
    ],
    [
      'all values of the type were tried',
      machineOf({ on: { GO: when(({ event }) => hidden(event.a + event.b)) } }),
      typed('GO', { a: FLAG, b: FLAG }),
    ],
    [
      'its state is unreachable',
      machineOf({ on: { GO: {} } }, {}, { unused: { on: { GO: when(({ event }) => hidden(event.n)) } } }),
    ],
  ])('is no gap if %s', async (cause, machine, options) => {
    const result = await search(machine, options);
    expect(result).toMatchObject({ verdict: 'holds', gaps: [] });
    const isAssumed = ['an earlier guard refuses the value', 'the type excludes it'].includes(cause);
    expect(result.bounds.join().includes('No sample makes')).toBe(isAssumed);
  });
});

describe.each([{}, { seeds: { from: 1, to: 3 }, maxDepth: 5 }])('a run that seems stuck, with %j', (options) => {
  const holds = ({ value }: Args) => value === 'hit';
  const verdictOf = async (machine: AnyStateMachine, kind: 'eventually' | 'leadsTo') =>
    (
      await search(machine, {
        ...options,
        properties: [{ name: 'Hits', kind, holds, ...(kind === 'leadsTo' && { when: () => true }) } as never],
      })
    ).verdict;

  it.each([
    ['eventually', 'an event'],
    ['leadsTo', "a callback's event"],
  ] as const)('does not violate %s for lack of a value', async (kind, way) => {
    expect(await verdictOf(WAYS[way]?.(findable) as AnyStateMachine, kind)).toBe('holds');
    expect(await verdictOf(WAYS[way]?.(hidden) as AnyStateMachine, kind)).toBe('unknown');
  });

  it.each(['a stored result of the test', 'a value that a helper stores in place', 'a raised event'])(
    'is undecided if its guard depends on %s',
    async (way) => expect(await verdictOf(WAYS[way]?.(hidden) as AnyStateMachine, 'eventually')).toBe('unknown'),
  );

  it.each<[string, object, (args: Args) => unknown]>([
    ['no sample reaches its guard', store, ({ context }) => hidden(context.k)],
    [
      'a guard refuses the value',
      { ...store, guard: ({ event }: Args) => event.n > 0 },
      ({ context }) => context.n < 0,
    ],
  ])('is a violation if %s', async (_, SET, guard) => {
    expect(await verdictOf(machineOf({ on: { SET, GO: when(guard) } }, { n: 0, k: 0 }), 'eventually')).toBe('violated');
  });

  it.each<[string, (args: Args) => unknown]>([
    ['violated', ({ context, event }) => ({ ...context.form, name: event.name })],
    ['unknown', ({ event }) => ({ name: event.name, ok: btoa(event.name).endsWith('cXp3') })],
  ])('is %s if a sample goes into the object that its guard reads', async (verdict, form) => {
    const on = { SET: { actions: assign({ form }) }, GO: when(({ context }) => context.form.ok) };
    expect(await verdictOf(machineOf({ on }, { form: { name: '', ok: false } }), 'eventually')).toBe(verdict);
  });

  it('is a violation if no further value can help', async () => {
    expect(await verdictOf(WAYS['an input']?.(hidden) as AnyStateMachine, 'eventually')).toBe('violated');
    expect(await verdictOf(WAYS['an event']?.(hidden) as AnyStateMachine, 'leadsTo')).toBe('violated');
  });
});

describe('a field of type any', () => {
  const options = typed('GO', { n: { kind: 'unknown' } });

  it('gets a stub for a method that a guard asks', async () => {
    const machine = machineOf({ on: { GO: when(({ event }) => event.n.matches('open')) } });
    expect(await search(machine, options)).toMatchObject({ failures: [{ property: 'Never hit' }], gaps: [] });
  });

  it('is no violation if its sample lacks a method that a later step calls', async () => {
    const ALSO = { actions: assign({ text: ({ context }: Args) => context.n?.render() }) };
    const { verdict, gaps } = await search(machineOf({ on: { GO: store, ALSO } }), { ...options, complete: true });
    expect({ verdict, gaps }).toEqual({ verdict: 'unknown', gaps: [expect.stringContaining('events["GO"]')] });
  });
});

it('sends only once from an enqueueActions whose conditions are watched', async () => {
  const actions = enqueueActions(({ self, context }) => {
    if (context.n === 0) self.send({ type: 'COUNT' });
  });
  const COUNT = { actions: assign({ n: ({ context }: Args) => context.n + 1 }) };
  const machine = machineOf({ on: { GO: { actions }, COUNT }, always: when(({ context }) => context.n > 1) }, { n: 0 });
  expect(await search(machine)).toMatchObject({ verdict: 'holds', states: 2 });
});

it('lets an observable fail only if it has onError or cases', async () => {
  const invoke = { id: 'ticks', src: fromObservable(() => ({ subscribe: () => ({ unsubscribe() {} }) })) };
  expect((await search(machineOf({ invoke }))).verdict).toBe('holds');
  expect((await search(machineOf({ invoke: { ...invoke, onError: 'hit' } }))).verdict).toBe('violated');
  expect((await search(machineOf({ invoke }), { cases: { actors: { ticks: { fail: ['lost'] } } } })).verdict).toBe(
    'violated',
  );
});

describe('the search for other values', () => {
  afterEach(() => void vi.restoreAllMocks());

  it.each(['an abort', 'maxSeconds'])('stops at %s', async (cause) => {
    const controller = new AbortController();
    const now = vi.spyOn(realTime, 'now').mockReturnValue(0);
    const { run } = ValueSearch.prototype;
    let trials = 0;
    vi.spyOn(ValueSearch.prototype, 'run').mockImplementation(function* (this: ValueSearch, ...args) {
      for (const _ of run.apply(this, args)) {
        if (++trials === 3) cause === 'an abort' ? controller.abort() : now.mockReturnValue(2_000);
        yield;
      }
      return false;
    });
    const machine = machineOf({ on: { GO: when(({ event }) => hidden(event.value)) } });
    const { verdict, gaps } = await search(machine, { signal: controller.signal, maxSeconds: 1 });
    expect({ verdict, gaps, trials }).toEqual({
      verdict: 'unknown',
      gaps: ['The search for other values was cut off.'],
      trials: 3,
    });
  });
});
