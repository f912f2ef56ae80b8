import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    broadcast: 'broadcasts a message',
    'pending > stable': 'knows that all have its messages',
  },
  routineSteps: {
    receive: 'receives a message of {event.sender}, delivers those that are ready, and holds back {waiting}',
  },
  payloads: { Broadcast: '' },
  emits: {
    delivered: 'delivers a message[ of {event.sender}]',
  },
};
