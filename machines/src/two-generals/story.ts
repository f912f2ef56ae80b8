import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> attacking': 'attacks at dawn, with {received} of the {needs} messengers that he needs',
    '> staying': 'stays in the camp at dawn, with {received} of the {needs} messengers that he needs',
    confirm: 'gets a messenger from {from}',
  },
  outcomes: {
    attacking: 'attacked',
    staying: 'stayed in the camp',
  },
};
