/** @module-tag slow */

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { minimumSetCover } from '../../src/cluster/cover.ts';

const candidates = fc.array(
  fc.record({
    covers: fc.array(fc.constantFrom('a', 'b', 'c', 'd', 'e', 'f')).map((names) => new Set(names)),
    weight: fc.nat(9),
  }),
  { maxLength: 8 },
);

/** Finds the size and weight of the best cover by brute force. */
function bestOf(all: readonly { readonly covers: ReadonlySet<string>; readonly weight: number }[]) {
  const wanted = new Set(all.flatMap(({ covers }) => [...covers])).size;
  let best = { size: Number.POSITIVE_INFINITY, weight: Number.POSITIVE_INFINITY };
  for (let bits = 0; bits < 2 ** all.length; bits++) {
    const chosen = all.filter((_, at) => (bits >> at) & 1);
    if (new Set(chosen.flatMap(({ covers }) => [...covers])).size < wanted) continue;
    const weight = chosen.reduce((sum, each) => sum + each.weight, 0);
    if (chosen.length < best.size || (chosen.length === best.size && weight < best.weight))
      best = { size: chosen.length, weight };
  }
  return best;
}

describe('minimum set cover', () => {
  it('covers all targets with the fewest candidates, then with the lowest weight', () => {
    fc.assert(
      fc.property(candidates, (all) => {
        const { chosen, atLeast } = minimumSetCover(all);
        const best = bestOf(all);
        const weight = chosen.reduce((sum, at) => sum + (all[at]?.weight ?? 0), 0);
        expect({ size: chosen.length, weight }).toEqual(best);
        expect(atLeast).toBe(chosen.length);
        expect(new Set(chosen.flatMap((at) => [...(all[at]?.covers ?? [])]))).toEqual(
          new Set(all.flatMap(({ covers }) => [...covers])),
        );
      }),
      { numRuns: 200 },
    );
  });

  it('returns a lower bound if the search is cut off', () => {
    const points = Array.from({ length: 40 }, (_, index) => index);
    const all = points.map((at) => ({ covers: new Set([at, at + 1, at + 7].map((x) => `p${x % 40}`)), weight: 1 }));
    const { chosen, atLeast } = minimumSetCover(all);
    expect(atLeast).toBeGreaterThan(0);
    expect(atLeast).toBeLessThanOrEqual(chosen.length);
    expect(minimumSetCover(all)).toEqual({ chosen, atLeast });
  });
});
