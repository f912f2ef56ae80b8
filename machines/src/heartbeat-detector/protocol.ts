import { defineProtocol } from '@synod/protocol';
import { figure } from './figure.ts';
import { detectorMachine } from './machine.ts';
import * as messages from './messages.ts';
import { detectorStory } from './story.ts';
import { detectorProperties } from './verify/properties.ts';

/** The heartbeat failure detector. It has no durable state: after a restart it trusts the process and learns again. */
export const detectorProtocol = defineProtocol({
  name: 'heartbeat-detector',
  channels: 'lossy',
  machine: detectorMachine,
  messages: { Heartbeat: messages.heartbeat, Suspicion: messages.suspicion, Withdrawal: messages.withdrawal },
  properties: detectorProperties,
  view: {
    facts: { 'opinion of': 'watched', 'timeout ms': 'timeoutMs', 'others agree': 'sources', mistakes: 'mistakes' },
    badge: 'thinks {watched}',
    curve: {
      label: 'silence in ms',
      value: ({ lastAt }, nowMs) => (lastAt === null ? undefined : nowMs - lastAt),
      thresholds: ({ timeoutMs }) => ({ timeout: timeoutMs }),
    },
    story: detectorStory,
    ...figure,
  },
});
