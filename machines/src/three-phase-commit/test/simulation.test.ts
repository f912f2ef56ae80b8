/** @module-tag slow */

import { simulate } from '@synod/simulator';
import { describe, expect, it } from 'vitest';
import { specification } from '../verify/specification.ts';

describe('in simulated time', () => {
  const faultsOf = (name: string) => (name === 'crashes' ? ['crash'] : undefined);
  const table = specification.simulations.flatMap(({ name }) => [1, 2, 3].map((seed) => [name, seed] as const));
  it.each(table)('%s, seed %i: all properties hold, and all decide', (simulation, seed) => {
    const faults = faultsOf(simulation);
    const seconds = simulation === 'slow' ? 200 : 20;
    const { violations, steps } = simulate(specification, { simulation, seed, seconds, ...(faults && { faults }) });
    expect(violations).toEqual([]);
    expect(steps).toBeGreaterThan(300);
  });
});
