import type { Lesson } from '@synod/protocol';
import type { SenderContext } from '@synod/protocol/internal/session';
import type { PlayedCluster } from '@synod/protocol/internal/verify';
import { areIn } from '../../_shared/lesson.ts';
import { contextAt, dropLink, killNode, LOOK_MS, press } from '../../_shared/steps.ts';
import { ends, SENDER, send } from './cluster.ts';
import { hasConfirmed } from './properties.ts';

const SEND = 'Send a message';

const whenConfirmed = { when: ({ nodes }: PlayedCluster) => hasConfirmed(nodes, 1) };

const clearFaults = {
  text: 'Clear the faults.',
  afterMs: LOOK_MS,
  act: ({ clear }: { clear(): void }) => clear(),
};

export const lesson: Lesson = {
  about:
    'The sender numbers its messages, and keeps each until the receiver confirms it. So they arrive once and in order, or the sender learns that the session has ended.',
  members: ends({ timeoutMs: 5_000, window: 8 }),
  requests: [{ to: SENDER, event: send, label: SEND, times: 'always' }],
  exercises: [
    {
      title: 'Lose a message',
      steps: [
        press(SEND, 'a'),
        { ...dropLink('a', 'b'), ...whenConfirmed },
        press(SEND, 'a'),
        clearFaults,
        press(SEND, 'a'),
      ],
      outcome: {
        text: 'b does not deliver message 3, because 2 is missing, and reports the gap. a goes back and sends both again.',
        when: (cluster) => hasConfirmed(cluster.nodes, 3) && contextAt<SenderContext>(cluster, 'a').round > 0,
      },
    },
    {
      title: 'Lose the confirmation',
      steps: [
        press(SEND, 'a'),
        { ...dropLink('b', 'a'), ...whenConfirmed },
        press(SEND, 'a'),
        { ...clearFaults, afterMs: 2 * LOOK_MS },
      ],
      outcome: {
        text: 'a cannot tell a lost message from a lost Ack, so it asks with a Probe. b has message 2, and nothing is sent twice.',
        when: (cluster) => hasConfirmed(cluster.nodes, 2) && contextAt<SenderContext>(cluster, 'a').round === 0,
      },
    },
    {
      title: 'Restart the receiver',
      steps: [
        press(SEND, 'a'),
        killNode('b', whenConfirmed),
        press(SEND, 'a'),
        { text: 'Restart b.', afterMs: LOOK_MS, act: ({ restart }) => restart('b') },
      ],
      outcome: {
        text: 'The new b does not know the ticket, and resets the session. a does not send message 2 again: for all it knows, the old b has acted on it.',
        when: (cluster) => areIn(cluster, 'closed', ['a', 'b']) && contextAt<SenderContext>(cluster, 'a').offered === 2,
      },
    },
  ],
};
