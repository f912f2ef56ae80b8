import type { Address, Lesson } from '@synod/protocol';
import type { PlayedCluster } from '@synod/protocol/internal/verify';
import { contextAt, delayLink, dropLink, killNode, LOOK_MS, press } from '../../_shared/steps.ts';
import type { CausalContext } from '../context.ts';

const SAYINGS = { n1: 'Lunch?', n2: 'Yes!', n3: 'Coffee?' };
const NODES = Object.keys(SAYINGS);
const addressOf = (node: string): Address => `causal@${node}`;

/** Whether a node has delivered exactly these values, in this order. */
const hasDelivered =
  (node: string, ...values: readonly string[]) =>
  ({ emitted }: PlayedCluster) =>
    `${emitted.filter(({ actor }) => actor === addressOf(node)).map(({ event }) => Reflect.get(event, 'value'))}` ===
    `${values}`;

export const lesson: Lesson = {
  about:
    "A message carries its sender's vector clock, which counts the messages that the sender has delivered. A receiver holds it back until it has delivered those too.",
  members: NODES.map((node) => ({
    address: addressOf(node),
    role: 'member',
    input: { peers: NODES.filter((peer) => peer !== node), probeMs: 400 },
  })),
  requests: Object.entries(SAYINGS).map(([node, value]) => ({
    to: addressOf(node),
    label: 'Broadcast',
    event: { type: 'causal.broadcast', value },
    editable: 'value',
    times: 'always',
  })),
  exercises: [
    {
      title: 'An answer overtakes its question',
      steps: [
        delayLink('n1', 'n3'),
        press('Broadcast', 'n1'),
        press('Broadcast', 'n2', {
          text: 'When n2 has delivered "Lunch?", press Broadcast at n2.',
          afterMs: LOOK_MS,
          when: hasDelivered('n2', 'Lunch?'),
        }),
        {
          text: 'Watch n3 hold "Yes!" back. It stays in stable, since it has delivered nothing yet.',
          when: (cluster) => contextAt<CausalContext>(cluster, 'n3').waiting.length === 1,
        },
      ],
      outcome: {
        text: '"Yes!" carries the clock n1:1 n2:1, so n3 knows that it lacks a message of n1. When "Lunch?" arrives, n3 delivers the question and then the answer.',
        when: hasDelivered('n3', 'Lunch?', 'Yes!'),
      },
    },
    {
      title: 'Two speak at once',
      steps: [
        press('Broadcast', 'n1'),
        press('Broadcast', 'n3', { text: 'Press it at n3 too, before the message of n1 arrives there.', afterMs: 5 }),
      ],
      outcome: {
        text: 'The clocks n1:1 and n3:1 are concurrent: neither message caused the other. Nothing is held back, and n1 and n3 deliver the two in opposite orders. Causal order is no total order.',
        when: (cluster) =>
          hasDelivered('n1', 'Lunch?', 'Coffee?')(cluster) && hasDelivered('n3', 'Coffee?', 'Lunch?')(cluster),
      },
    },
    {
      title: 'The sender dies halfway',
      steps: [
        dropLink('n1', 'n3'),
        press('Broadcast', 'n1'),
        killNode('n1', { text: 'When n2 has delivered "Lunch?", kill n1.', when: hasDelivered('n2', 'Lunch?') }),
      ],
      outcome: {
        text: 'n2 keeps the message until it knows that all have it. After a while it asks n3 for its clock, sees the gap, and sends "Lunch?" in place of n1.',
        when: hasDelivered('n3', 'Lunch?'),
      },
    },
  ],
};
