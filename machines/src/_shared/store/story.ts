import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> finished': 'has done all its operations; the last returned {?event.value}',
  },
};
