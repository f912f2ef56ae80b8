import type { StoryView } from '@synod/protocol';

// The sentences in which the inspector tells a run.

export const story: StoryView = {
  steps: {
    '> finished': 'has done all its operations',
  },
};
