import { defineProtocol } from '@synod/protocol';
import { figure } from './figure.ts';
import { phiMachine } from './machine.ts';
import { heartbeat } from './messages.ts';
import { phiNow } from './rules.ts';
import { story } from './story.ts';
import { phiProperties } from './verify/properties.ts';

/** The φ accrual failure detector. It has no durable state, so a restart discards the sampled intervals. */
export const phiProtocol = defineProtocol({
  name: 'phi-accrual',
  channels: 'lossy',
  machine: phiMachine,
  messages: { Heartbeat: heartbeat },
  properties: phiProperties,
  view: {
    facts: { 'opinion of': 'watched', 'mean ms': 'estimate.meanMs', 'deviation ms': 'estimate.deviationMs' },
    badge: 'thinks {watched}',
    curve: {
      label: 'φ',
      value: phiNow,
      thresholds: ({ settings }) => ({ suspected: settings.threshold, failed: settings.failThreshold }),
    },
    story,
    ...figure,
  },
});
