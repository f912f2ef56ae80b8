import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> critical': 'has every reply that it needs and enters the critical section',
    '> requesting': 'wants to enter and asks all others',
    'critical > idle': 'leaves the critical section and replies to those who wait',
    defer: 'lets {from} wait, as its own request comes first',
  },
  outcomes: {
    critical: 'entered the critical section',
  },
};
