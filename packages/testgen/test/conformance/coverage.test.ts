/** @module-tag slow */

import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import {
  type AnyEventObject,
  type AnyStateMachine,
  and,
  assign,
  createMachine,
  forwardTo,
  fromPromise,
  not,
  sendParent,
  setup,
  stateIn,
} from 'xstate';
import {
  ADAPTER_COVERAGE,
  type CoverageKind,
  createPayloads,
  createSubject,
  failingTests,
  generateTests,
  mutationScore,
} from '../../src/index.ts';
import type { TestCase } from '../../src/steps/test-case.ts';

type Args = { event: AnyEventObject };
type Guard = (args: Args, params: number) => boolean;

const testsOf = (machine: AnyStateMachine, kind: CoverageKind, values = {}) =>
  generateTests(machine, { coverage: [kind], payloads: createPayloads(machine, values) }).tests;
const stepsOf = (tests: readonly TestCase[]) =>
  tests.flatMap(({ steps }) => steps as { send?: AnyEventObject; wait?: number; output?: unknown }[]);
const guarded = (guard: Guard | { type: string; params: unknown }, guards: Record<string, Guard> = {}) =>
  setup({ guards }).createMachine({
    initial: 'a',
    states: { a: { on: { GO: { guard: guard as never, target: 'b' } } }, b: {} },
  });
const sentNumbers = (machine: AnyStateMachine, values: object) =>
  stepsOf(testsOf(machine, 'boundaries', values)).map(({ send }) => send?.n);
const fails = async (implementation: AnyStateMachine, tests: readonly TestCase[]) =>
  (await failingTests(createSubject(implementation), tests)).length > 0;

const order = (extra = {}, shipped: object = { type: 'final' }) =>
  createMachine({
    initial: 'submitted',
    states: {
      submitted: { on: { APPROVE: { guard: ({ event }) => event.amount <= 100, target: 'approved' }, ...extra } },
      approved: { on: { SHIP: 'shipped' } },
      shipped,
    },
  });

describe('refusals', () => {
  it('cover each event that a state ignores or refuses, also in a final state', () => {
    const targets = testsOf(order(), 'refusals').flatMap(({ target, also }) => [target, ...also]);
    expect(
      targets
        .filter(({ kind }) => kind === 'refusals')
        .map(({ title }) => title)
        .sort(),
    ).toEqual([
      'approved ignores APPROVE',
      'shipped ignores APPROVE',
      'shipped ignores SHIP',
      'submitted ignores SHIP',
      'submitted refuses APPROVE',
    ]);
  });

  it('find an extra transition that the default tests miss', async () => {
    const model = order({}, {});
    const careless = order({ SHIP: 'shipped' }, {});
    expect(await fails(careless, generateTests(model).tests)).toBe(false);
    expect(await fails(careless, testsOf(model, 'refusals'))).toBe(true);
    expect(await fails(model, testsOf(model, 'refusals'))).toBe(false);
  });
});

describe('boundaries', () => {
  const LIMIT = 417;
  const isSmall = (n: number) => n * 3 + 5 <= LIMIT * 3 + 5;
  const rules = { isSmall };

  it.each([
    ['a constant', guarded(({ event }) => event.n >= 1 && event.n <= LIMIT)],
    ['a helper', guarded(({ event: { n } }) => isSmall(n))],
    ['a helper in an object', guarded(({ event }) => rules.isSmall(event.n))],
    [
      'a method with params',
      guarded(
        { type: 'atMost', params: () => LIMIT },
        {
          atMost({ event }, max) {
            return event.n <= max;
          },
        },
      ),
    ],
    [
      'a composed guard',
      guarded(and([stateIn('a'), not('isLarge')]) as never, { isLarge: ({ event }) => event.n > LIMIT }),
    ],
  ])('are tested on both sides through %s', (_, machine) => {
    expect(
      sentNumbers(machine, {
        events: { GO: v.object({ n: v.pipe(v.number(), v.integer(), v.minValue(-5), v.maxValue(9_999)) }) },
      }),
    ).toEqual(expect.arrayContaining([417, 418]));
  });

  it('are reached by driving the context over several steps', { tags: 'exhaustive' }, async () => {
    const cart = (limit: number) =>
      createMachine({
        context: { total: 0 },
        initial: 'open',
        states: {
          open: {
            on: {
              ADD: {
                guard: ({ event }) => event.price >= 1 && event.price <= 200,
                actions: assign({ total: ({ context, event }) => context.total + event.price }),
              },
              PAY: [{ guard: ({ context }) => context.total > limit, target: 'review' }, { target: 'paid' }],
            },
          },
          review: {},
          paid: {},
        },
      });
    const tests = testsOf(cart(2_345), 'boundaries');
    expect(await Promise.all([2_344, 2_345, 2_346].map((limit) => fails(cart(limit), tests)))).toEqual([
      true,
      false,
      true,
    ]);
  });

  it('are tested where no other condition hides them', async () => {
    const machine = (limit: number) => guarded(({ event }) => event.n <= limit && event.code === 'ok');
    expect(await fails(machine(6), testsOf(machine(5), 'boundaries'))).toBe(true);
  });

  it.each<[Guard, Guard]>([
    [({ event }) => event.code.toUpperCase() === 'OK', ({ event }) => event.code === 'OK'],
    [({ event }) => event.code.trim() !== '', ({ event }) => event.code !== ''],
    [({ event }) => /^\d{3}$/.test(event.code), ({ event }) => /^\d{3}/.test(event.code)],
  ])('tell %s from %s', async (right, wrong) => {
    expect(await fails(guarded(wrong), testsOf(guarded(right), 'boundaries'))).toBe(true);
  });

  it('are reached where the last event must change with the context', async () => {
    const auction = (limit: number) => {
      const minimum = (price: number) => price + (price < limit ? 5 : 20);
      return createMachine({
        context: { price: 0 },
        on: {
          BID: {
            guard: ({ context, event }) => event.amount >= minimum(context.price),
            actions: assign({ price: ({ event }) => event.amount }),
          },
        },
      });
    };
    expect(await fails(auction(776), testsOf(auction(777), 'boundaries'))).toBe(true);
  });

  it('are tested in assignments', async () => {
    const fee = (limit: number) =>
      createMachine({
        context: { fee: 1 },
        on: { BUY: { actions: assign({ fee: ({ event }) => (event.price * 2 < limit ? 5 : 0) }) } },
      });
    expect(await fails(fee(701), testsOf(fee(700), 'boundaries'))).toBe(true);
  });

  it('are tested in Math.min and Math.max', async () => {
    const volume = (most: number) =>
      createMachine({
        context: { level: 0 },
        on: { UP: { actions: assign({ level: ({ context }) => Math.min(most, context.level + 1) }) } },
      });
    const tests = testsOf(volume(15), 'boundaries');
    expect(await Promise.all([14, 15, 16].map((most) => fails(volume(most), tests)))).toEqual([true, false, true]);
  });

  it.each<[Guard, number[]]>([
    [({ event }) => event.n >= 80, [79.75]],
    [({ event }) => event.n >= 80 && Number.isInteger(event.count), [79.75, 80.25]],
    [({ event }) => event.n >= 0.7, [0.69, 0.71]],
  ])('of %s are missed by the fractions %j', (guard, fractions) => {
    const sent = new Set(sentNumbers(guarded(guard), {}));
    expect([...sent].filter((n) => /\.\d\d$/.test(String(n))).sort()).toEqual(fractions);
  });

  it('use all given cases and no other values', () => {
    const machine = createMachine({
      context: ({ input }) => ({ input }),
      invoke: { id: 'load', src: fromPromise(async () => 0), onDone: {}, onError: {} },
      on: { GO: { guard: ({ event }) => event.n < 50 } },
    });
    const tests = testsOf(machine, 'boundaries', {
      inputs: ['a', 'b', 'c'],
      events: { GO: [1, 2, 3, 70, 80].map((n) => ({ n })) },
      actors: { load: { done: [7, 8, 9] } },
    });
    expect(new Set(tests.map(({ input }) => input))).toEqual(new Set('abc'));
    expect(new Set(stepsOf(tests).flatMap(({ send, output }) => send?.n ?? output ?? []))).toEqual(
      new Set([1, 2, 3, 70, 80, 7, 8, 9]),
    );
  });

  it('count towards the coverage of transitions that only they reach', () => {
    const { coverage, unreached } = generateTests(
      guarded(({ event }) => event.n * 3 - event.n > 7_000),
      { coverage: ['boundaries'] },
    );
    expect(unreached).toEqual([]);
    expect(coverage).toContainEqual({ kind: 'transitions', covered: 1, total: 1 });
  });

  it('report a side that the schema excludes', () => {
    const machine = guarded(({ event }) => event.n < 50);
    const payloads = createPayloads(machine, { events: { GO: v.object({ n: v.picklist([1, 2]) }) } });
    const { unreached } = generateTests(machine, { coverage: ['boundaries'], payloads });
    expect(unreached.map(({ target }) => target.title)).toEqual([expect.stringContaining('event.n < 50 is false')]);
  });
});

describe('history', () => {
  const door = createMachine({
    initial: 'shut',
    states: {
      shut: { on: { OPEN: 'open', LOCK: 'locked' } },
      open: { on: { SHUT: 'shut' } },
      locked: { on: { UNLOCK: 'shut' } },
    },
  });

  it('repeats cycles, and revisits a state by another path', { tags: 'exhaustive' }, () => {
    const runs = testsOf(door, 'history').map(({ steps }) => steps.map(({ state }) => state).join(' '));
    expect(runs).toContainEqual(expect.stringMatching(/(open shut.*){4}/));
    expect(runs).toContainEqual(expect.stringMatching(/locked (shut )+open/));
  });

  it('gives the same tests each time', { tags: 'exhaustive' }, () => {
    expect(testsOf(door, 'history')).toEqual(testsOf(door, 'history'));
  });
});

it('tests of all kinds pass for a machine with a provided guard, the clock and a child machine', {
  tags: ['exhaustive'],
}, async () => {
  const child = createMachine({
    on: { GO: { guard: ({ event }) => event.n > 41, actions: sendParent({ type: 'DONE' }) } },
  });
  const machine = createMachine({
    context: { since: 0 },
    initial: 'idle',
    states: {
      idle: { on: { START: { guard: and(['mayStart', ({ event }: Args) => event.n < 7]), target: 'busy' } } },
      busy: {
        entry: assign({ since: () => Date.now() }),
        invoke: { id: 'child', src: child },
        on: {
          GO: { actions: forwardTo('child') },
          DONE: 'idle',
          QUIT: { guard: ({ context }) => Date.now() - context.since >= 5_000, target: 'idle' },
        },
      },
    },
  });
  const { tests, unreached } = generateTests(machine, { coverage: ADAPTER_COVERAGE });
  expect(unreached).toEqual([]);
  expect(stepsOf(tests).map(({ send, wait }) => send?.n ?? wait)).toEqual(
    expect.arrayContaining([6, 7, 41, 42, 4_999, 5_000]),
  );
  expect(await failingTests(createSubject(machine), tests)).toEqual([]);
});

it('the mutation score shows what the default tests miss', async () => {
  const { survivors, together } = await mutationScore(order({}, {}), { coverage: ADAPTER_COVERAGE });
  const missed = survivors.filter(({ of }) => of.includes('transitions')).map(({ mutant }) => mutant.operator);
  expect(new Set(missed)).toEqual(new Set(['drop-guard', 'shift-boundary', 'add-transition']));
  expect(together.score).toBe(1);
});

describe('limits and data that the guards share', () => {
  const between = (value: number, min: number, max: number) => value >= min && value <= max;

  it('each call of a helper has its own boundaries, also for each choice that moves them', () => {
    const machine = guarded(({ event }) => between(event.seats, 1, 9) && between(event.n, 0, 11 * event.plan.length));
    const GO = v.object({ plan: v.picklist(['pro', 'basic']), seats: v.number(), n: v.number() });
    const sent = stepsOf(testsOf(machine, 'boundaries', { schemas: { events: { GO } } }))
      .filter(({ send }) => between(send?.seats, 1, 9))
      .map(({ send }) => `${send?.plan} ${send?.n}`);
    expect(sent).toEqual(expect.arrayContaining(['pro 33', 'pro 34', 'basic 55', 'basic 56']));
  });

  it('a list that slice() limits is filled past its limit', async () => {
    const recent = (limit: number) =>
      createMachine({
        context: { list: [] as number[] },
        on: { ADD: { actions: assign({ list: ({ context }) => [...context.list, 1].slice(-limit) }) } },
      });
    const tests = testsOf(recent(9), 'boundaries');
    expect(await Promise.all([8, 9, 10].map((limit) => fails(recent(limit), tests)))).toEqual([true, false, true]);
  });

  it('each step of a back-off is tested on both sides', () => {
    const machine = setup({
      types: { context: {} as { ms: number } },
      delays: { pause: ({ context }) => context.ms },
    }).createMachine({
      context: { ms: 50 },
      initial: 'trying',
      states: {
        trying: { on: { FAIL: { target: 'waiting', actions: assign({ ms: ({ context }) => context.ms * 2 }) } } },
        waiting: { after: { pause: 'trying' } },
      },
    });
    const waits = stepsOf(testsOf(machine, 'boundaries')).map(({ wait }) => wait);
    expect(waits).toEqual(expect.arrayContaining([199, 200, 399, 400, 799, 800]));
  });

  it('a step is repeated after another has changed the data that it reads', () => {
    const lock = createMachine({
      context: { code: 1 },
      initial: 'setUp',
      states: {
        setUp: { on: { CHANGE: { actions: assign({ code: 2 }) }, LOCK: 'locked' } },
        locked: { on: { OPEN: { guard: ({ context, event }) => event.n === context.code, target: 'open' } } },
        open: {},
      },
    });
    const tests = testsOf(lock, 'history').filter(({ target }) =>
      target.title.includes('OPEN in locked, with data from CHANGE'),
    );
    expect(stepsOf(tests).map(({ send }) => send)).toEqual([
      { type: 'CHANGE' },
      { type: 'LOCK' },
      { type: 'OPEN', n: 1 },
    ]);
  });
});
