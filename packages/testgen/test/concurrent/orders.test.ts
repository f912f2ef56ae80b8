/** @module-tag slow */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { findOrders } from '../../src/concurrent/orders.ts';
import type { Call } from '../../src/concurrent/send.ts';
import { IdBindings } from '../../src/play/ids.ts';
import { toTestSubject } from '../../src/world/subject.ts';

const subject = toTestSubject(
  createMachine({
    context: { n: 1 },
    on: {
      ADD: { actions: assign({ n: ({ context }) => context.n + 1 }) },
      TRIPLE: { actions: assign({ n: ({ context }) => context.n * 3 }) },
      TAKE: { guard: ({ context }) => context.n >= 3, actions: assign({ n: ({ context }) => context.n - 3 }) },
    },
  }),
);

/**
 * The oracle: tries every permutation of every subset that has all answered calls.
 * A call returns whether the new number is odd.
 */
function finalNumbers(n: number, left: readonly Call[]): number[] {
  const here = left.every(({ outcome }) => !outcome) ? [n] : [];
  const later = left.flatMap((call) => {
    if (left.some(({ returnedAt = Infinity }) => returnedAt < call.invokedAt)) return [];
    const next = { ADD: n + 1, TRIPLE: 3 * n, TAKE: n < 3 ? n : n - 3 }[call.command.send.type] as number;
    if (call.outcome && call.outcome.value !== next % 2) return [];
    return finalNumbers(
      next,
      left.filter((other) => other !== call),
    );
  });
  return [...here, ...later];
}

it('finds the same final states as a search of all permutations', () => {
  const call = fc.tuple(
    fc.constantFrom('ADD', 'TRIPLE', 'TAKE'),
    fc.nat(3),
    fc.nat(12),
    fc.constantFrom(0, 0, 1, 1, undefined),
  );
  const start = { world: subject.start(undefined).world, ids: new IdBindings({}) };
  const sizes = fc.sample(fc.array(call, { minLength: 2, maxLength: 5 }), { numRuns: 400 }).map((drawn) => {
    let now = 0;
    const calls = drawn.map(([type, gap, duration, value], client): Call => {
      now += 1 + gap;
      const answer = value !== undefined && { returnedAt: now + duration + 0.5, outcome: { threw: false, value } };
      return { command: { client, send: { type } }, invokedAt: now, ...answer };
    });
    const { orders, misfit } = findOrders(
      subject,
      { expectedResult: ({ after }) => after.context.n % 2 },
      start,
      calls,
    );
    const expected = new Set(finalNumbers(1, calls));
    expect(new Set(orders.map(({ world }) => Object(world.context).n))).toEqual(expected);
    if (expected.size === 0) expect(misfit).toBeDefined();
    return Math.min(2, expected.size);
  });
  for (const size of [0, 1, 2]) expect(sizes.filter((each) => each === size).length).toBeGreaterThan(40);
});
