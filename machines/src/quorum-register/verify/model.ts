import { type Address, type CheckConfiguration, type Member, nodeOf } from '@synod/protocol';
import type { Model } from '@synod/protocol/internal/verify';
import type { ScriptStep } from '../../_shared/store/client.ts';
import { storeObject } from '../../_shared/store/object.ts';
import { addressesOnNodes, isNamedTimer, readStep, scriptedClients, writeStep } from '../../_shared/store/world.ts';
import type { QuorumSettings } from '../context.ts';
import { readsNeverGoBack, versionProperties } from './properties.ts';

export function quorumMembers(
  nodes: number,
  coordinators: readonly Address[],
  settings: Partial<QuorumSettings>,
): readonly Member[] {
  const replicas = addressesOnNodes('replica', nodes);
  return [
    ...replicas.map((address) => ({ address, role: 'replica' })),
    ...coordinators.map((address) => ({ address, role: 'coordinator', input: { replicas, ...settings } })),
  ];
}

const A = 'coordinator@a' as const;
const B = 'coordinator@b' as const;
const NODES = { default: 3, min: 1, max: 5 };

const modelConfiguration = (
  nodes: number,
  ...scripts: readonly (readonly ScriptStep[])[]
): Omit<CheckConfiguration, 'properties'> => ({
  members: [
    ...quorumMembers(nodes, [...new Set(scripts.flat().map(({ to }) => to))], {}),
    ...scriptedClients(...scripts),
  ],
  network: { order: 'fifo' },
  timerMayFire: (timer) => isNamedTimer(timer, 'pause'),
  symmetry: { nodes: addressesOnNodes('replica', nodes).map(nodeOf), sets: ['replicas', 'answered', 'holders'] },
});

export const models: readonly Model[] = [
  {
    name: 'write-then-read',
    about: 'A client writes at one coordinator, and then reads at another.',
    nodes: NODES,
    configure: (nodes) => ({
      ...modelConfiguration(nodes, [writeStep(A, 'x', 1), readStep(B, 'x')]),
      properties: [
        ...versionProperties,
        readsNeverGoBack('Fresh Reads', 'a read sees each write that returned before it began'),
      ],
    }),
    expected: [{ nodes: 3, distinct: 373, depth: 27 }],
  },
  {
    name: 'two-reads',
    about:
      'Client c1 writes through coordinator a, while c2 reads twice through coordinator b. The other nodes are replicas.',
    nodes: NODES,
    configure: (nodes) => ({
      ...modelConfiguration(nodes, [writeStep(A, 'x', 1)], [readStep(B, 'x'), readStep(B, 'x')]),
      properties: [
        ...versionProperties,
        readsNeverGoBack('No New-Old Inversion', 'a read returns nothing older than a read before it'),
      ],
    }),
    expected: [
      { nodes: 2, distinct: 471, depth: 26 },
      { nodes: 3, distinct: 67_052, depth: 40 },
    ],
  },
  {
    name: 'two-writes',
    about: 'Two clients write at the same time, at different coordinators.',
    nodes: NODES,
    configure: (nodes) => ({
      ...modelConfiguration(nodes, [writeStep(A, 'x', 1)], [writeStep(B, 'x', 2)]),
      properties: versionProperties,
    }),
    expected: [
      { nodes: 2, distinct: 558, depth: 23 },
      { nodes: 3, distinct: 27_797, depth: 31 },
    ],
  },
  {
    name: 'linearizable',
    about: 'A client reads twice while another one writes. The whole history of both clients must be linearizable.',
    nodes: NODES,
    configure: (nodes) => ({
      ...modelConfiguration(nodes, [writeStep(A, 'x', 1)], [readStep(B, 'x'), readStep(B, 'x')]),
      properties: versionProperties,
      object: storeObject,
    }),
    expected: [
      { nodes: 2, distinct: 485, depth: 26 },
      { nodes: 3, distinct: 71_374, depth: 40 },
    ],
  },
];
