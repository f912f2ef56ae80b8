import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> critical': 'has every reply that it needs and enters the critical section',
    '> requesting': 'wants to enter and asks all others, with timestamp {sequenceNumber}',
    'critical > idle': 'leaves the critical section and replies to those who wait',
    defer:
      'lets {from} wait, as its own request comes first. Its timestamp is {sequenceNumber}, the other is {event.sequenceNumber}, and the lower name wins a tie',
    reply: 'replies to {from} at once, as it has no earlier request',
    forget: 'learns that {event.peer} is down, and needs no reply from it',
  },
  outcomes: {
    critical: 'entered the critical section',
  },
};
