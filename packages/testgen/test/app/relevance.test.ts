/** @module-tag exhaustive */

// biome-ignore-all lint/suspicious/noExplicitAny: the machines are written as in JavaScript
import { describe, expect, it } from 'vitest';
import { assign, createMachine, enqueueActions, fromPromise, raise, sendParent, sendTo } from 'xstate';
import type { AppOptions } from '../../src/app/model/options.ts';
import { searchMachine } from '../../src/findings/check-machine.ts';
import { replayRun } from '../../src/findings/replay.ts';

type Code = (context: any, event: any) => unknown;

const set = (code: Code) => ({ actions: assign(({ context, event }) => code(context, event) as object) });
const when = (code: Code) => ({ guard: ({ context, event }: any) => code(context, event), target: '.bad' });
const enqueuing = (code: (args: any) => void) => ({ actions: enqueueActions(code) });
const NEVER_BAD = { name: 'Never bad', kind: 'always', holds: (state: any) => state.value !== 'bad' } as const;

/** `n` and `items` grow without end. `flag` leads to the state `bad`. */
const machineWith = (on: object, config: object = {}) =>
  createMachine(
    {
      context: { n: 0, items: [], user: { name: 'a' }, byId: {}, flag: false },
      initial: 'good',
      states: { good: { always: { guard: ({ context }: any) => context.flag, target: 'bad' } }, bad: {} },
      on: {
        COUNT: set((c) => ({ n: c.n + 1, items: [...c.items, { id: c.n }] })),
        BAD: '.bad',
        ...on,
      },
      ...config,
    } as never,
    {
      actions: { flagAtThree: set((c) => ({ flag: c.n === 3 })).actions, flagAs: assign({ flag: (_, flag) => flag }) },
      guards: { isThree: ({ context }) => context.n === 3 },
    },
  );

const check = (on: object, config?: object, options: AppOptions = {}) =>
  searchMachine(machineWith(on, config), {
    properties: [NEVER_BAD],
    outside: ['COUNT', ...Object.keys(on)],
    cases: { events: Object.fromEntries(['COUNT', ...Object.keys(on)].map((type) => [type, [{}]])) },
    maxStates: 60,
    first: true,
    ...options,
  });

const leftOutOf = ({ bounds }: { bounds: readonly string[] }) => /left out: (.*)\.$/m.exec(bounds.join('\n'))?.[1];

const ids = crypto;

class Limit {
  readonly most = 3;
  isReached(n: number) {
    return n >= this.most;
  }
  get isLate() {
    return Date.now() < 0;
  }
}

describe('context that decides nothing', () => {
  it.each<[string, Code]>([
    ['a counter', (c) => ({ ...c, n: Math.max(0, c.n - 1) })],
    ['a filtered list', (c, e) => ({ items: c.items.filter(({ id }: any) => id !== e.type) })],
    [
      'an item that was found',
      (c) => ({ user: { name: c.items.find((item: any) => item.id > 1)?.id ?? c.user.name } }),
    ],
    ['timestamps and ids', (c) => ({ items: [...c.items, { id: crypto.randomUUID(), at: new Date().toISOString() }] })],
    ['a record', (c) => (c.byId[c.n] ? { n: c.byId[c.n].n } : { byId: { ...c.byId, [c.n]: { n: 1 } } })],
    ['a rebuilt record', (c) => ({ byId: Object.fromEntries(c.items.map((item: any) => [item.id, item])) })],
    ['a Set of ids', (c) => ({ items: c.items.filter(({ id }: any) => new Set([c.n]).has(id)) })],
    [
      'a stored text',
      (c) => {
        try {
          sessionStorage.setItem('items', JSON.stringify(c.items));
        } catch {}
        return {};
      },
    ],
    ['a sorted copy', (c) => (c.n > 2 ? c : { items: [...c.items].sort((a, b) => b.id - a.id) })],
    ['dates', (c) => ({ items: c.items.toSorted((a: any, b: any) => new Date(a.id).getTime() - +new Date(b.id)) })],
    ['formatted numbers', (c) => ({ user: { name: c.items.map(({ id }: any) => id.toFixed(2)).join() } })],
    ['a sum', (c) => ({ n: c.items.reduce((sum: number, item: any) => sum + item.id, 0) })],
  ])('is left out: %s', async (_, code) => {
    const result = await check({ GO: set(code) });
    expect([result.verdict, result.states, leftOutOf(result)]).toEqual(['holds', 1, 'n, items, user, byId']);
  });

  it('is left out within the items of a list that decides', async () => {
    const result = await check({
      COUNT: set((c) => ({ items: [...c.items, { id: Math.random(), at: Date.now(), isDone: false }].slice(-2) })),
      GO: when((c) => c.items.some((item: any) => item.isDone)),
    });
    expect([result.verdict, result.states, leftOutOf(result)]).toEqual([
      'holds',
      3,
      'n, items[].id, items[].at, user, byId',
    ]);
  });

  it('does not hide a stuck run, in the check or in its replay', async () => {
    const machine = machineWith({ COUNT: set((c) => ({ n: c.n + Date.now() })) });
    const options: AppOptions = {
      outside: ['COUNT'],
      cases: { events: { COUNT: [{}] } },
      properties: [{ name: 'Ends', kind: 'eventually', holds: ({ value }) => value === 'bad' }],
    };
    const [failure] = (await searchMachine(machine, options)).failures;
    expect(failure?.story.join()).toContain('n = 1');
    expect(replayRun(machine, failure as never, options)?.property).toBe('Ends');
  });
});

describe('context counts if it reaches a guard', () => {
  let limit: Limit | undefined;
  const limitOnDemand = () => {
    limit ??= new Limit();
    return limit;
  };
  const depth = (n: number): number => (n > 0 ? 1 + depth(n - 1) : 0);
  it.each<[string, object]>([
    ['through another field', { A: set((c) => ({ user: { name: c.n } })), B: when((c) => c.user.name === 3) }],
    ['through a condition', { A: set((c) => (c.n < 3 ? c : { flag: true })) }],
    ['through a spread', { A: set((c) => ({ ...c, ...(c.n === 3 && { flag: true }) })) }],
    ['through a computed key', { A: set((c) => ({ [c.n === 3 ? 'flag' : 'other']: true })) }],
    ['through keys', { A: set((c) => ({ byId: { [c.n]: 1 } })), B: when((c) => 3 in c.byId) }],
    ['through entries', { A: when((c) => 3 in Object.fromEntries([[c.n, 1]])) }],
    ['through duplicates', { A: when((c) => new Set([3]).add(c.n).size === 1) }],
    ['through a reversed pair', { A: when((c) => [0, c.n].reverse()[0] === 3) }],
    ['through JSON', { A: when((c) => JSON.stringify(c.items).includes('2')) }],
    ['through a length', { A: when((c) => c.items.filter((item: any) => item.id > 1).length > 0) }],
    ['through identity', { A: set((c) => ({ user: c.items[2] })), B: when((c) => c.items.includes(c.user)) }],
    ['through a class', { A: when((c) => new Limit().isReached(c.n)) }],
    ['through an instance that is created on first use', { A: when((c) => limitOnDemand().isReached(c.n)) }],
    ['through recursion', { A: when((c) => depth(c.n) === 3) }],
    [
      'through a change in place',
      { A: set((c) => void Object.assign(c.user, { name: c.n })), B: when((c) => c.user.name === 3) },
    ],
    ['through params', { A: { actions: { type: 'flagAs', params: ({ context }: any) => context.n === 3 } } }],
    [
      'through a raised event',
      { A: { actions: raise(({ context }) => ({ type: context.n === 3 ? 'BAD' : 'NONE' })) } },
    ],
    [
      'through enqueue.assign',
      { A: enqueuing(({ enqueue }) => enqueue.assign({ flag: ({ context }: any) => context.n === 3 })) },
    ],
    [
      'through an enqueued assign',
      { A: enqueuing(({ enqueue }) => enqueue(assign(({ context }) => ({ flag: context.n === 3 })))) },
    ],
    ['through an enqueued name', { A: enqueuing(({ enqueue }) => enqueue('flagAtThree')) }],
    ['through check', { A: enqueuing(({ enqueue, check }) => check('isThree') && enqueue.raise({ type: 'BAD' })) }],
    ['through a snapshot', { A: { actions: assign({ flag: ({ self }) => self.getSnapshot().context.n === 3 }) } }],
    [
      'through a loop',
      {
        A: set((c) => {
          const seen = [];
          for (const { id } of c.items) {
            if (id < 2) continue;
            seen.push(1);
          }
          return { flag: seen.length > 0 };
        }),
      },
    ],
  ])('%s', async (_, on) => {
    expect((await check(on)).failures).toMatchObject([{ property: 'Never bad' }]);
  });

  it('in a child', async () => {
    const src = createMachine({
      on: { N: { guard: ({ event }) => event.n === 3, actions: sendParent({ type: 'BAD' }) } },
    });
    const A = { actions: sendTo('child', ({ context }) => ({ type: 'N', n: context.n })) };
    expect((await check({ A }, { invoke: { id: 'child', src } })).verdict).toBe('violated');
  });

  it('through a fake, but not through a promise that is not run', async () => {
    const invoke = {
      id: 'load',
      src: fromPromise(async () => 0),
      input: ({ context }: any) => context.n,
      onDone: { guard: ({ event }: any) => event.output === 3, target: 'bad' },
    };
    const config = { states: { good: {}, loading: { invoke }, bad: {} } };
    const cases = { events: { COUNT: [{}] }, actors: { load: { done: [0], fail: [] } } };
    expect((await check({ A: '.loading' }, config, { cases })).verdict).toBe('holds');
    expect((await check({ A: '.loading' }, config, { cases, fakes: { load: ({ input }) => input } })).verdict).toBe(
      'violated',
    );
  });
});

describe('context counts if an error depends on it', () => {
  it.each<[string, Code, Code?]>([
    ['a null', (c) => ({ user: c.n === 3 ? null : c.user }), (c) => ({ title: c.user.name })],
    [
      'a null in a list',
      (c) => ({ items: c.n === 3 ? [null] : c.items }),
      (c) => ({ ids: c.items.map((item: any) => item.id) }),
    ],
    ['a missing item', (c) => ({ title: [c.user, c.user, c.user][c.n].name })],
    ['a missing field of an event', (c, e) => ({ title: c.n === 3 ? e.data.name : '' })],
    ['a value from an event', (c, e) => ({ user: c.n === 3 ? e.user : c.user }), (c) => ({ title: c.user.name })],
    ['another type', (c) => ({ user: { name: c.n === 3 ? 1 : 'a' } }), (c) => ({ title: c.user.name.trim() })],
    ['an invalid date', (c) => ({ title: new Date(1 / (3 - c.n)).toISOString() })],
    [
      'a cycle',
      (c) => {
        const list: unknown[] = [];
        if (c.n === 3) list.push(list);
        return { title: JSON.stringify(list) };
      },
    ],
    ['an invalid argument', (c) => ({ title: 'a'.repeat(2 - c.n) })],
    [
      'a throw',
      (c) => {
        if (c.items.length < 3) return {};
        throw new Error('Full');
      },
    ],
  ])('%s', async (_, first, second = () => ({})) => {
    const result = await check({ A: set(first), B: set(second) });
    expect(result.failures).toMatchObject([{ kind: 'error' }]);
  });
});

it.each<[string, 'always' | 'step', (...states: any[]) => boolean]>([
  ['context', 'always', ({ context }) => context.n < 3],
  ['actors', 'always', ({ actors }) => actors.every(({ context }: any) => context.items.length < 3)],
  ['machines', 'always', ({ machines }) => machines[''].context.n < 3],
  ['both states', 'step', (before, after) => before.context.n + after.context.n < 5],
])('context counts if a property reads it from %s', async (name, kind, holds) => {
  expect((await check({}, {}, { properties: [{ name, kind, holds }] })).verdict).toBe('violated');
});

it.each<[string, Code, string]>([
  ['a stored time', () => ({ user: { name: Date.now() } }), 'reads the clock'],
  ['a getter', () => ({ user: { name: new Limit().isLate } }), 'reads the clock'],
  ['a captured crypto', () => ({ user: { name: ids.randomUUID() } }), 'draws random numbers'],
  ['a stored random number', () => ({ user: { name: Math.random() > 2 } }), 'draws random numbers'],
])('a guard that depends on %s leaves a gap', async (_, code, gap) => {
  expect((await check({ A: set(code), B: when((c) => c.user.name === 0) })).gaps.join()).toContain(gap);
});
