import type { NodeView } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { detectorCluster, detectorViews, MONITORED_ADDRESS, properties } from './cluster.ts';

export const ALL_TRUST_GOAL = 'every detector trusts the process';
export const ALL_DETECT_FAILURE_GOAL = 'every detector holds the process failed';

/** Detectors under every fault; once the faults are over all must eventually trust a live process. */
export const detectorSimulations: readonly Simulation[] = [
  {
    name: 'watch',
    about: 'A process that sends a heartbeat every second, and its detectors.',
    nodes: { default: 3, min: 1, max: 50 },
    clients: { default: 0, min: 0, max: 0 },
    configure: ({ nodes }) => ({
      members: detectorCluster(nodes),
      properties,
      progress: {
        about: ALL_TRUST_GOAL,
        withinMs: 10_000,
        holds: (now: readonly NodeView[]) => detectorViews(now).every(({ value }) => value === 'alive'),
      },
    }),
  },
  {
    name: 'gone',
    about: 'The process does not exist. Messages between the detectors may be lost, so the detectors repeat them.',
    nodes: { default: 3, min: 1, max: 50 },
    clients: { default: 0, min: 0, max: 0 },
    configure: ({ nodes }) => ({
      members: detectorCluster(nodes).filter(({ address }) => address !== MONITORED_ADDRESS),
      properties,
      progress: {
        about: ALL_DETECT_FAILURE_GOAL,
        withinMs: 10_000,
        holds: (now: readonly NodeView[]) => detectorViews(now).every(({ value }) => value === 'failed'),
      },
    }),
  },
];
