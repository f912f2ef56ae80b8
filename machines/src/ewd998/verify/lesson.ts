import type { Address, Lesson } from '@synod/protocol';
import { areIn } from '../../_shared/lesson.ts';
import { delayLink, press } from '../../_shared/steps.ts';

const NODES = ['n1', 'n2', 'n3'];
const addressOf = (node: string): Address => `safra@${node}`;
const peersOf = (node: string) => NODES.filter((peer) => peer !== node);

const finishAll = NODES.map((node) => press('Finish', node, { afterMs: 20 }));

export const lesson: Lesson = {
  about:
    'A token goes around the passive nodes, and adds up the messages that they have sent and received. If it comes back white and the sum is 0, the computation has ended.',
  members: NODES.map((node) => ({ address: addressOf(node), role: 'node', input: { peers: peersOf(node) } })),
  requests: NODES.flatMap((self) =>
    [
      { label: 'Finish', event: { type: 'work.done' } },
      ...peersOf(self).map((node) => ({ label: `Send work to ${node}`, event: { type: 'work.send', node } })),
    ].map((request) => ({ ...request, to: addressOf(self), times: 'always' })),
  ),
  exercises: [
    {
      title: 'All nodes finish',
      steps: finishAll,
      outcome: {
        text: 'An active node keeps the token. All nodes begin black, so the first probe fails and turns them white. The second comes back white with the sum 0, and n1 announces termination.',
        when: (cluster) => areIn(cluster, 'terminated', ['n1']),
      },
    },
    {
      title: 'All are passive, but work is on its way',
      steps: [
        delayLink('n2', 'n3', 400),
        press('Send work to n3', 'n2'),
        ...finishAll,
        press('Finish', 'n3', {
          text: 'When the work has woken n3, press Finish there again.',
          when: (cluster) => areIn(cluster, 'active', ['n3']) && areIn(cluster, 'passive', ['n1', 'n2']),
        }),
      ],
      outcome: {
        text: 'While the work is on its way, the counters add up to 1, so every probe fails although all nodes are passive. n1 announces termination only after n3 has received the work and finished it.',
        when: (cluster) => areIn(cluster, 'terminated', ['n1']),
      },
    },
  ],
};
