import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    broadcast: 'broadcasts a message',
    'pending > stable': 'knows that all have its messages',
  },
  routineSteps: {
    receive: 'gets a message of {event.sender} and delivers what is ready (messages held back: {waiting})',
  },
  payloads: { Broadcast: '' },
  emits: {
    delivered: 'delivers a message[ of {event.sender}]',
  },
};
