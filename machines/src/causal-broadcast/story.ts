import type { StoryView } from '@synod/protocol';

// The sentences in which the inspector tells a run.

export const story: StoryView = {
  steps: {
    broadcast: 'broadcasts a message',
    'pending > stable': 'knows that all have its messages',
  },
  emits: {
    delivered: 'delivers a message[ of {event.sender}]',
  },
};
