import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    'recording > idle': 'has a marker from every channel and ends its part of the snapshot',
    pay: 'pays[ {event.amount}][ to {event.to}]',
    keep: 'records the message[ from {from}][, a Transfer of {event.amount},] as part of its channel',
    record: 'records its state[, with balance {state.balance},] for snapshot {event.snapshot}',
  },
  emits: { recording: '' },
  changes: { keep: 'recordings' },
};
