import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Update } from '../messages.ts';
import { member, ping } from './support.ts';

// Members receive the same claims, from the same members, each in an order of its own.

const NAMES = ['n1', 'n2', 'n3', 'n4'];

const said = fc.record({
  from: fc.constantFrom(...NAMES.slice(1)),
  claim: fc
    .record({
      status: fc.constantFrom('alive', 'suspect', 'dead', 'left'),
      node: fc.constantFrom(...NAMES),
      incarnation: fc.nat(2),
      metadata: fc.constantFrom({}, { zone: 'a' }, { zone: 'b' }),
      by: fc.constantFrom(...NAMES.slice(1)),
    })
    .map(({ by, ...claim }) => ({ ...claim, ...(claim.status === 'suspect' && { by }) }) as Update),
});

const twoOrders = fc
  .array(said, { maxLength: 8 })
  .chain((all) => fc.tuple(fc.constant(all), fc.shuffledSubarray(all, { minLength: all.length })));

describe('members that heard the same claims', () => {
  it('reach the same view, in whatever order the claims arrive', () => {
    const held = (claims: readonly { readonly from: string; readonly claim: Update }[]) => {
      const one = member(NAMES.length);
      for (const { from, claim } of claims) one.receive(from, ping([claim]));
      return NAMES.map((name) => {
        const { status, incarnation, metadata } = one.context.members.get(name) as Update;
        return { name, status, incarnation, metadata };
      });
    };
    fc.assert(
      fc.property(twoOrders, ([first, second]) => {
        expect(held(second)).toEqual(held(first));
      }),
    );
  });
});
