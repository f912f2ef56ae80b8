import type { NodeView, Property } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import { MONITORED_ADDRESS, phiCluster, phiDetectorViews, properties } from './cluster.ts';

const sometimes = (
  name: string,
  about: string,
  source: string,
  holds: (all: ReturnType<typeof phiDetectorViews>) => boolean,
): Property => ({
  name,
  about,
  source,
  kind: 'sometimes',
  holds: (nodes: readonly NodeView[]) => holds(phiDetectorViews(nodes)),
});

/**
 * Time does not advance in the checker, so no heartbeat is sampled. The window is small so that a mutant that does
 * sample heartbeats soon fills it.
 */
const input = { windowSize: 2 };

/** The checker has no clock to compute φ from, so the models let thresholds be crossed at any time. */
export const phiModels: readonly Model[] = [
  {
    name: 'crash',
    about:
      'The process may crash at any time, and may restart. Messages may be reordered, and φ may cross the thresholds of the detectors at any time.',
    nodes: { default: 2, min: 1, max: 2 },
    configure: (count) => ({
      members: phiCluster(count, input),
      properties: [
        ...properties,
        sometimes(
          'A process is held failed',
          'In some run, a detector declares the process failed.',
          'Hayashibara et al.',
          (all) => all.some(({ value }) => value === 'failed'),
        ),
        sometimes(
          'It is trusted again in a later life',
          'In some run, a detector trusts a process that has restarted.',
          'Hayashibara et al.',
          (all) => all.some(({ value, context }) => value === 'alive' && context.life > 1),
        ),
      ],
      network: { order: 'unordered', lossy: true, capacity: 2 },
      faults: { crashes: 1 },
    }),
    expected: [
      { nodes: 2, distinct: 1_776, depth: 13 },
      { nodes: 1, distinct: 74, depth: 8 },
    ],
  },
  {
    name: 'completeness',
    about: 'The process does not exist. On every fair path, all detectors finally consider it failed.',
    nodes: { default: 3, min: 1, max: 3 },
    configure: (count) => ({
      members: phiCluster(count, input).filter(({ address }) => address !== MONITORED_ADDRESS),
      properties: [
        ...properties,
        {
          name: 'Strong Completeness',
          about: 'In the end, every detector declares a crashed process failed.',
          source: 'Hayashibara et al.: φ of a process that crashed grows without end',
          kind: 'eventually' as const,
          holds: (nodes: readonly NodeView[]) => phiDetectorViews(nodes).every(({ value }) => value === 'failed'),
        },
      ],
    }),
    expected: [{ nodes: 3, distinct: 27, depth: 7 }],
  },
];
