import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    broadcast: 'broadcasts a message',
    'pending > stable': 'knows that all have its messages',
  },
  routineSteps: { receive: 'delivers a message of {event.sender}' },
  changes: { receive: 'delivered' },
  payloads: { Broadcast: '' },
  emits: {
    delivered: 'delivers a message[ of {event.sender}]',
  },
};
