import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> FREQ': 'sets its clock and begins to measure its frequency',
    'SPIK > SYNC': 'trusts its measurements again',
    'FSET > SYNC':
      'has enough answers[ from {system.refid}] to set its clock. A round trip to the primary server takes {system.rootDelay} ms, so the result may be wrong by half of that',
    '> SYNC':
      'is synchronised[ with {system.refid}]. A round trip to the primary server takes {system.rootDelay} ms, so its clock may be wrong by half of that',
    '> SPIK': 'sees a large offset ({system.doubt} ms) and waits whether it lasts',
  },
  emits: {
    stepped: 'steps its clock by {event.offset} ms',
  },
  payloads: { Request: '', Response: '' },
};
