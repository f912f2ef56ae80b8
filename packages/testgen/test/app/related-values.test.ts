/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { assign, createMachine, raise } from 'xstate';
import type { AppOptions } from '../../src/app/model/options.ts';
import { searchMachine } from '../../src/findings/check-machine.ts';

// biome-ignore lint/suspicious/noExplicitAny: these machines are untyped on purpose
type Args = any;
type Guard = (args: Args) => unknown;

const search = (idle: object, { context = {}, busy = {}, delay }: Args = {}, options: AppOptions = {}) =>
  searchMachine(
    createMachine({ context, initial: 'idle', states: { idle, busy, hit: {} } } as never, {
      delays: delay ? { own: delay } : {},
    }),
    { properties: [{ name: 'Never hit', kind: 'always', holds: ({ value }) => value !== 'hit' }], ...options },
  );
const hit = (guard: Guard) => ({ guard, target: 'hit' });
const stay = (guard: Guard) => ({ guard });
const HIT = { failures: [{ property: 'Never hit' }] };

describe('fields that are compared with each other', () => {
  const chain: Guard = ({ event }) => event.a > event.b && event.b > event.c && event.c > 100;

  it.each<[string, object]>([
    ['a chain above a constant', hit(chain)],
    ['a chain of four', hit(({ event }) => event.a > event.b && event.b > event.c && event.c > event.d)],
    ['two fractions', hit(({ event }) => event.a > 0 && event.a < event.b && event.b < 1)],
    ['two texts', hit(({ event }) => event.a > '2030-01' && event.b > event.a && event.b < '2030-12')],
    [
      'a chain of guards',
      [
        stay(({ event }) => event.a <= event.b),
        stay(({ event }) => event.b <= event.c),
        hit(({ event }) => event.c > 100),
      ],
    ],
  ])('get values for %s', async (_, GO) => {
    expect(await search({ on: { GO } })).toMatchObject(HIT);
  });

  it('do not make a run seem stuck', async () => {
    const properties = [{ name: 'Hits', kind: 'eventually', holds: ({ value }: Args) => value === 'hit' }] as const;
    expect((await search({ on: { GO: hit(chain) } }, {}, { properties })).verdict).toBe('holds');
  });

  it('are not taken as impossible if several events store them', async () => {
    const on = {
      A: { actions: assign({ a: ({ event }: Args) => event.n }) },
      B: { actions: assign({ b: ({ event }: Args) => event.n }) },
      GO: hit(({ context }) => context.a > 0 && context.a < context.b && context.b < 0.001),
    };
    expect((await search({ on }, { context: { a: 0, b: 0 } })).bounds.join()).toContain('No sample makes');
  });

  it('leave no gap in the last of three orders', async () => {
    const GO = [
      stay(({ event }) => event.a < event.b),
      stay(({ event }) => event.a === event.b),
      stay(({ event }) => event.a > event.b),
    ];
    expect(await search({ on: { GO } })).toMatchObject({ verdict: 'holds', gaps: [] });
  });
});

it('reports a gap if a computation refuses each found value', async () => {
  const GO = [stay(({ event }) => (event.n * event.n) % 152_399_025 !== 0), hit(({ event }) => event.n > 1_000)];
  expect((await search({ on: { GO } })).verdict).not.toBe('holds');
});

describe('a delay from a sample gets values on both sides of another timer', () => {
  const busy = { after: { own: 'idle', 5000: 'hit' } };
  const delay: Guard = ({ context }) => context.ms;
  const store = { target: 'busy', actions: assign({ ms: ({ event }: Args) => event.ms }) };
  const entry = raise({ type: 'BACK' }, { delay: ({ event }: Args) => event.ms * 1 });

  it.each<[string, unknown, object]>([
    ['a stored field', store, { busy, delay, context: { ms: 1 } }],
    ['an input', 'busy', { busy, delay, context: ({ input }: Args) => ({ ms: input.ms }) }],
    ['a computation', 'busy', { busy, delay: ({ event }: Args) => event.ms / 10 }],
    ['a raised event', 'busy', { busy: { entry, on: { BACK: 'idle' }, after: { 5000: 'hit' } } }],
  ])('for %s', async (_, GO, parts) => {
    expect(await search({ on: { GO } }, parts, { maxEvents: 2 })).toMatchObject(HIT);
  });

  it('unless it has cases', async () => {
    const cases = { events: { GO: [{ ms: 10 }] } };
    expect((await search({ on: { GO: store } }, { busy, delay }, { cases })).verdict).toBe('holds');
  });
});

describe('a reference that was stored before the search', () => {
  const { random } = Math;
  const deps = { random, now: Date.now, limit: 0 };
  const roll = (from: typeof deps) => from.random();

  it.each<[string, string, Guard, object?]>([
    ['Math.random', 'a variable', () => random() < 0],
    ['Date.now', 'a field', () => deps.now() < 0],
    ['Math.random', 'an argument', () => roll(deps) < 0],
    ['Math.random', 'the context', ({ context }) => context.rng() < 0, { rng: random }],
  ])('is a gap for %s in %s', async (name, _, guard, context) => {
    expect((await search({ on: { GO: hit(guard) } }, { context })).gaps).toEqual([expect.stringContaining(name)]);
  });

  it('is no gap if the machine does not use it', async () => {
    expect((await search({ on: { GO: hit(() => deps.limit > 0) } }, { context: { deps } })).gaps).toEqual([]);
  });
});
