import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    write: 'writes[ {event.key}][ = {event.value}] at once and tells the others later',
    'spreading > stable': 'knows that all have its writes',
  },
  routineSteps: { apply: 'applies a write of {event.sender}' },
  changes: { apply: 'journal' },
  payloads: { Read: 'key {key}' },
};
