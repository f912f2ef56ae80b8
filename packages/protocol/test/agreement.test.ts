import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { Sequence } from '../src/index.ts';
import { SequenceComparer } from '../src/values/agreement.ts';

const agreements = () => new SequenceComparer<number>((a, b) => a === b);

describe('SequenceComparer', () => {
  it('ignores items that either sequence has dropped', () => {
    const a = Sequence.from([1, 2, 3, 4]);
    const b = Sequence.from([1, 9, 3, 4]);
    expect(agreements().agree([a, b], 0, 1, 4)).toBe(false);
    expect(agreements().agree([a, b.drop(2)], 0, 1, 4)).toBe(true);
    expect(agreements().agree([a.drop(2), b], 0, 1, 4)).toBe(true);
    expect(agreements().agree([a.drop(2), b.drop(1)], 0, 1, 5)).toBe(false);
    expect(agreements().agree([a, Sequence.from([5], 10)], 0, 1, 4)).toBe(true);
  });

  it('compares dropped items again after a crash restores them', () => {
    const a = Sequence.from([1, 2, 3]);
    const b = Sequence.from([1, 9, 3]);
    const known = agreements();
    expect(known.agree([a, b.drop(2)], 0, 1, 3)).toBe(true);
    expect(known.agree([a, b], 0, 1, 3)).toBe(false);
  });

  it('gives the same results with and without the cache', () => {
    const change = fc.record({
      place: fc.nat({ max: 1 }),
      take: fc.nat({ max: 12 }),
      drop: fc.nat({ max: 12 }),
      items: fc.array(fc.nat({ max: 1 }), { maxLength: 4 }),
      back: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.array(change, { maxLength: 20 }), (changes) => {
        const known = agreements();
        const places = [Sequence.empty<number>(), Sequence.empty<number>()];
        const before = [...places];
        for (const { place, take, drop, items, back } of changes) {
          const old = places[place] as Sequence<number>;
          places[place] = back ? (before[place] as Sequence<number>) : old.take(take).drop(drop).append(items);
          if (!back) before[place] = old;
          const length = Math.min(...places.map((each) => each.length));
          for (const upTo of [length >> 1, length])
            expect(known.agree(places, 0, 1, upTo)).toBe(agreements().agree(places, 0, 1, upTo));
        }
      }),
    );
  });
});
