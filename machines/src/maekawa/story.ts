import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> critical': 'has the locks of its whole quorum and enters the critical section',
    '> requesting': 'wants to enter and asks {*requestSet} for their locks',
    'critical > idle': 'leaves the critical section and releases its quorum',
    inquire: 'asks the holder of its lock, {holder.process}, to yield, as {from} comes first by timestamp, then name',
    yield: 'gives a lock back to {from}, to avoid a deadlock',
    lock: 'gives its lock to {from}',
    refuse: 'lets {from} wait, as it is locked for {holder.process}',
    lockNext: 'gives its lock to {holder.process}, who has waited for it',
    exchange: 'has its lock back, and gives it to {holder.process}',
  },
  outcomes: {
    critical: 'entered the critical section',
  },
};
