import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> finished': 'has done all its operations; the last returned {?event.value}',
  },
  routineSteps: { invoke: 'sends[ {to}] a request[: {sent.type} {sent.key}][ = {sent.value}]' },
  payloads: { Reply: '{status}[, value {value}]' },
};
