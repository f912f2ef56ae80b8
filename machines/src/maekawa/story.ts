import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> critical': 'has the locks of its whole quorum and enters the critical section',
    '> requesting': 'wants to enter and asks {*requestSet} for their locks',
    'critical > idle': 'leaves the critical section and releases its quorum',
    inquire: 'asks the holder of its lock, {holder.process}, to yield, as {from} has an earlier request',
    yield: 'gives a lock back to {from}, to avoid a deadlock',
  },
  outcomes: {
    critical: 'entered the critical section',
  },
};
