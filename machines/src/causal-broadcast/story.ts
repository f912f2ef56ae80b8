import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    broadcast: 'broadcasts a message[, "{event.value}"]',
    receive:
      'gets a message of {event.sender}[, and holds back "{waiting.0.value}" of {waiting.0.sender} until its causes arrive]',
    'pending > stable': 'knows that all have the messages that it has delivered',
  },
  payloads: { Broadcast: '' },
  emits: {
    delivered: 'delivers[ "{event.value}",] a message[ of {event.sender}]',
  },
};
