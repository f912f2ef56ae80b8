import { streamOf } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import type { SimConditions } from './conditions.ts';
import type { FaultName } from './faults.ts';
import type { FaultPace } from './nemesis.ts';

// The parts of a swarm simulation that the simulator draws from the seed.
// Settings and features are drawn by the simulation itself.

/** Draws a number of nodes or clients, from the minimum to the default. Clusters of two and three are most frequent. */
export function drawClusterSize(seed: number, what: 'nodes' | 'clients', simulation: Simulation): number {
  const { min, default: max } = simulation[what];
  const stream = streamOf(seed, 'swarm', what);
  const small = what === 'nodes' && stream.chance(0.4) ? stream.pick([2, 3, 3]) : stream.integer(min, max);
  return Math.max(min, Math.min(max, small));
}

/** Draws the speed of the network and the disks. */
export function drawNetworkAndDiskOptions(seed: number): SimConditions {
  const stream = streamOf(seed, 'swarm', 'conditions');
  const [minMs, maxMs] = stream.pick([
    [0.1, 0.5],
    [0.5, 5],
    [2, 15],
  ] as const);
  const syncMs = stream.pick([
    [0.05, 0.2],
    [0.2, 1],
    [2, 10],
  ] as const);
  return { network: { latency: { minMs, maxMs, tail: 2 } }, disk: { syncMs } };
}

/**
 * Draws how often each kind of fault occurs. Faults that are more frequent are also shorter, so the cluster works in
 * between. Of the `optional` kinds, some are switched off, but never all.
 */
export function drawFaultPace(seed: number, optional: readonly string[]): (kind: FaultName) => FaultPace {
  const choice = streamOf(seed, 'swarm', 'faults');
  const off = choice.shuffle(optional).filter((_, index) => index > 0 && choice.chance(0.5));
  return (kind) => {
    const stream = streamOf(seed, 'swarm', 'pace', kind);
    const gap = stream.pick([0.3, 0.1, 0.1, 0.03]);
    return { gap, length: gap * stream.pick([0.3, 1, 2]), isOff: off.includes(kind) };
  };
}
