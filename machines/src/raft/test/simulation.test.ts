/** @module-tag exhaustive */

import { type Fault, simulate } from '@synod/simulator';
import { BUSIEST } from '@synod/simulator/internal';
import { describe, expect, it } from 'vitest';
import { specification } from '../verify/specification.ts';

describe('five servers in simulated time, under every fault', () => {
  const table = specification.simulations
    .filter(({ swarm }) => !swarm)
    .flatMap(({ name }) => [1, 2].map((seed) => [name, seed] as const));
  it.each(table)(
    '%s, seed %i: figure 3 holds, histories are linearizable, and the cluster recovers',
    (simulation, seed) => {
      const { violations, coverage } = simulate(specification, { simulation, seed, seconds: 20 });
      expect(violations).toEqual([]);
      expect(coverage.operations.returned).toBeGreaterThan(20);
    },
  );
});

describe('full disks in simulated time', () => {
  it.each([1, 2, 3])('seed %i: servers stay up, commands are refused, and nothing is lost', (seed) => {
    const full = (atMs: number, ...nodes: string[]): Fault => ({
      ...{ kind: 'disk', mode: 'full' },
      ...{ atMs, forMs: 2_500, nodes },
    });
    // A minority, a majority, and all of them, with a crash in between.
    const schedule: Fault[] = [
      full(1_000, BUSIEST, 'n2'),
      full(4_000, 'n1', 'n2', 'n3'),
      { kind: 'crash', atMs: 5_000, forMs: 500, nodes: ['n3'] },
      full(7_000, 'n1', 'n2', 'n3', 'n4', 'n5'),
    ];
    const { violations, trace = [] } = simulate(specification, {
      simulation: 'snapshots',
      seed,
      seconds: 12,
      schedule,
      trace: true,
    });
    expect(violations).toEqual([]);
    expect(trace.filter(({ type }) => type === 'crash')).toHaveLength(1);
    const refused = trace.filter(
      (record) => record.type === 'send' && (record.message as { status?: string }).status === 'STORAGE_FULL',
    );
    expect(refused.length).toBeGreaterThan(0);
  });
});
