import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const detectorStory: StoryView = {
  steps: {
    '> failed': 'takes {watched} for failed',
    '> suspected': 'suspects {watched}[ after {timeout} without a heartbeat]',
    '> alive': 'gets a heartbeat from {watched} and stops suspecting it',
  },
};

export const heartStory: StoryView = {
  steps: {
    'beating > beating': '',
  },
  routine: {
    message: 'Heartbeat',
    name: 'heartbeat',
  },
};
