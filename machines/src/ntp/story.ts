import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> FREQ': 'sets its clock and begins to measure its frequency',
    'SPIK > SYNC': 'trusts its measurements again',
    '> SYNC': 'is synchronised',
    '> SPIK': 'sees a large offset and waits whether it lasts',
  },
  emits: {
    stepped: 'steps its clock by {event.offset} ms',
  },
  payloads: { Request: '', Response: '' },
};
