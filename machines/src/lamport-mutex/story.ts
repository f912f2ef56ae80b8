import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> critical': 'is first in the queue and enters the critical section',
    '> requesting': 'wants the resource and tells all others, with timestamp {clock}',
    'critical > idle': 'leaves the critical section and tells all others',
    acknowledge:
      'queues the request of {from} with timestamp {event.timestamp}, and acknowledges it. Its clock is now {clock}, and {queue.0.process} is first in its queue',
  },
  outcomes: {
    critical: 'entered the critical section',
  },
};
