import type { Address, Lesson } from '@synod/protocol';
import type { PlayedCluster } from '@synod/protocol/internal/verify';
import { contextAt, delayLink, LOOK_MS, press } from '../../_shared/steps.ts';
import { storedValue } from '../../_shared/store/table.ts';
import type { CausalStoreContext } from '../context.ts';
import { causality } from './properties.ts';

const WRITES = { n1: { key: 'x', value: 1 }, n2: { key: 'y', value: 2 }, n3: { key: 'x', value: 3 } };
const NODES = Object.keys(WRITES);
const addressOf = (node: string): Address => `store@${node}`;

const replica = contextAt<CausalStoreContext>;
const valueAt = (cluster: PlayedCluster, node: string, key: string) => storedValue(replica(cluster, node), key);

export const lesson: Lesson = {
  about: 'A replica writes to its own copy at once. The others apply a write only after all that its writer had seen.',
  members: NODES.map((node) => ({
    address: addressOf(node),
    role: 'replica',
    input: { peers: NODES.filter((peer) => peer !== node), probeMs: 400 },
  })),
  properties: causality,
  requests: Object.entries(WRITES).map(([node, write]) => ({
    to: addressOf(node),
    from: `visitor@${node}`,
    label: `Write ${write.key}`,
    event: { type: 'Write', ...write },
    editable: 'value',
    times: 'always',
  })),
  exercises: [
    {
      title: 'A write overtakes its cause',
      steps: [
        delayLink('n1', 'n3'),
        press('Write x', 'n1'),
        press('Write y', 'n2', {
          text: 'When n2 has x, press Write y at n2.',
          afterMs: LOOK_MS,
          when: (cluster) => valueAt(cluster, 'n2', 'x') === 1,
        }),
        { text: 'Watch the write of y wait at n3.', when: (cluster) => replica(cluster, 'n3').waiting.length === 1 },
      ],
      outcome: {
        text: 'n2 had seen x when it wrote y, so y may depend on x. n3 applies both when x arrives, and never shows y without x.',
        when: (cluster) => valueAt(cluster, 'n3', 'x') === 1 && valueAt(cluster, 'n3', 'y') === 2,
      },
    },
    {
      title: 'Two write one key at once',
      steps: [
        press('Write x', 'n1'),
        press('Write x', 'n3', { text: 'Press it at n3 too, before the write of n1 arrives there.', afterMs: 5 }),
      ],
      outcome: {
        text: 'Neither write caused the other, so each replica keeps the one that it applies last: n1 has 3, and n3 has 1. Causal consistency alone does not make replicas agree.',
        afterMs: LOOK_MS,
        when: (cluster) => valueAt(cluster, 'n1', 'x') === 3 && valueAt(cluster, 'n3', 'x') === 1,
      },
    },
  ],
};
