/** @module-tag slow */

import { specification as ewd998 } from '@synod/machines/ewd998';
import type { Simulation } from '@synod/protocol/internal/verify';
import { describe, expect, it } from 'vitest';
import { type Schedule, shrink, simulate } from '../src/index.ts';
import { minimiseFailingItems } from '../src/minimise.ts';
import { specification as toys } from './fixtures/toys.mjs';

describe('delta debugging', () => {
  const items = Array.from({ length: 64 }, (_, index) => index);

  it.each([
    ['nothing', []],
    ['one item', [17]],
    ['two that stand far apart', [3, 60]],
    ['neighbours', [31, 32, 33]],
    ['every second one', items.filter((item) => item % 2 === 0)],
    ['all', items],
  ])('finds exactly the required items: %s', (_, needed) => {
    expect(minimiseFailingItems(items, (part) => needed.every((item) => part.includes(item)))).toEqual(needed);
  });

  it('needs few attempts if few items are required', () => {
    let tries = 0;
    minimiseFailingItems(items, (part) => {
      tries++;
      return part.includes(40);
    });
    expect(tries).toBeLessThan(30);
  });
});

describe('a failing run', () => {
  it('is shrunk to one fault, two nodes and a short time, and violates the same property', () => {
    const shrunk = shrink(toys, { seed: 1, nodes: 7, seconds: 20 });
    expect(shrunk?.before).toMatchObject({ nodes: 7, seconds: 20 });
    expect(shrunk?.before.faults).toBeGreaterThan(10);
    expect(shrunk?.after).toMatchObject({ nodes: 2, faults: 1 });
    expect(shrunk?.violation.property).toBe('One Leader');
    expect(shrunk?.options.seconds).toBeLessThan(20);
    const { violations } = simulate(toys, shrunk?.options);
    expect(violations[0]).toEqual(shrunk?.violation);
  });

  it('is shrunk even if its options name links that a smaller cluster lacks', () => {
    const slow = { from: 'n1', to: 'n7', latency: { minMs: 9, maxMs: 10 } };
    const kept = { from: 'n1', to: 'n2', latency: { minMs: 1, maxMs: 2 } };
    const shrunk = shrink(toys, { seed: 1, nodes: 7, seconds: 20, network: { loss: 0.01, links: [slow, kept] } });
    expect(shrunk?.after.nodes).toBe(2);
    expect(shrunk?.options.network).toEqual({ loss: 0.01, links: [kept] });
  });

  it('is shrunk to no faults if they are irrelevant, and to fewer clients, but keeps the requests that progress needs', () => {
    const shrunk = shrink(toys, { simulation: 'registers', mutant: 'mute', seconds: 10, clients: 9 });
    expect(shrunk?.violation.kind).toBe('progress');
    expect(shrunk?.after).toMatchObject({ faults: 0, clients: 1, requests: 1 });
    expect(shrunk?.after.seconds).toBeLessThan(0.2);
  });

  it('is not shrunk to a cluster that loses more disks than it tolerates', () => {
    const [beacons] = toys.simulations;
    const configure: Simulation['configure'] = ({ nodes, clients }) => ({
      ...(beacons as Simulation).configure({ nodes, clients }),
      replacedDisks: Math.floor((nodes - 1) / 2),
    });
    const tolerant = { ...toys, simulations: [{ ...(beacons as Simulation), configure }] };
    const schedule: Schedule = [{ kind: 'disk', atMs: 500, forMs: 1_000, nodes: ['n1'], mode: 'replaced' }];
    const shrunk = shrink(tolerant, { nodes: 7, seconds: 5, schedule });
    expect(shrunk?.after).toMatchObject({ nodes: 3, faults: 1 });
  });

  it('counts as the same failure if only the numbers in an assertion differ', () => {
    const schedule: Schedule = [{ kind: 'pause', atMs: 100, forMs: 100, nodes: ['n1'] }];
    const shrunk = shrink(toys, { simulation: 'registers', mutant: 'fragile', seconds: 30, schedule });
    expect(shrunk?.violation.property).toMatch(/worn out/);
    expect(shrunk?.after).toMatchObject({ faults: 0, clients: 1 });
  });

  it('is not shrunk to a run with far more events', { tags: ['exhaustive'] }, () => {
    // A single node sends the token to itself once a microsecond.
    const simulations = ewd998.simulations.map((each) => ({ ...each, nodes: { default: 3, min: 1, max: 3 } }));
    const shrunk = shrink({ ...ewd998, simulations }, { mutant: 'stays-black', seconds: 5, faults: ['delay'] });
    expect(shrunk?.after).toMatchObject({ nodes: 2, requests: 84 });
  });

  it('is shrunk within the budget of runs', () => {
    const shrunk = shrink(toys, { seed: 1, nodes: 7, seconds: 60 }, { runs: 5 });
    expect(shrunk?.after.runs).toBeLessThanOrEqual(5);
    expect(shrunk?.violation.property).toBe('One Leader');
  });

  it('reports progress while it is shrunk', () => {
    const sizes: number[] = [];
    shrink(toys, { seed: 1, seconds: 60 }, { onProgress: ({ faults }) => void sizes.push(faults) });
    expect(sizes.length).toBeGreaterThan(3);
    expect(sizes.at(-1)).toBe(1);
  });
});

describe('a run that does not fail', () => {
  it('cannot be shrunk', () => {
    expect(shrink(toys, { seconds: 1, faults: [] })).toBeUndefined();
  });
});
