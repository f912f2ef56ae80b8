import type { NodeView } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { phiCluster, phiDetectorViews, properties } from './cluster.ts';

export const ALL_TRUST_GOAL = 'every detector trusts the process';

/** Detectors under every fault; once the faults are over all must eventually trust a live process. */
export const phiSimulations: readonly Simulation[] = [
  {
    name: 'watch',
    about: 'A process that sends a heartbeat every second, and its detectors.',
    nodes: { default: 3, min: 1, max: 50 },
    clients: { default: 0, min: 0, max: 0 },
    configure: ({ nodes }) => ({
      members: phiCluster(nodes),
      properties,
      progress: {
        about: ALL_TRUST_GOAL,
        withinMs: 10_000,
        holds: (now: readonly NodeView[]) => phiDetectorViews(now).every(({ value }) => value === 'alive'),
      },
    }),
  },
];
