/** @module-tag exhaustive */

import { simulate } from '@synod/simulator';
import { few } from '@synod/test-support/few';
import { describe, expect, it } from 'vitest';
import { specification } from '../verify/specification.ts';

describe('in simulated time, under every fault', () => {
  const table = few(specification.simulations.filter(({ swarm }) => !swarm)).flatMap(({ name }) =>
    few([1, 2, 3]).map((seed) => [name, seed] as const),
  );
  it.each(table)('%s, seed %i: all properties hold, and the cluster recovers', (simulation, seed) => {
    const { violations, coverage } = simulate(specification, { simulation, seed, seconds: 20 });
    expect(violations).toEqual([]);
    expect(coverage.sometimes).toEqual({ 'Command Applied': true });
  });

  it('clients complete over 50 operations, and their history is checked', () => {
    const { historyJudged, coverage } = simulate(specification, { seconds: 20 });
    expect(historyJudged).toBe(true);
    expect(coverage.operations.returned).toBeGreaterThan(50);
  });
});
