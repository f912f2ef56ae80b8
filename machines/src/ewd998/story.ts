import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> terminated': 'detects that the computation has terminated',
    receiveWork: 'gets work from {from}',
    sendWork: 'sends work',
    'active > passive': 'becomes passive',
    startProbe: 'starts a probe',
    passToken: 'passes the token on',
    keepToken: 'keeps the token',
  },
  outcomes: { terminated: 'announced termination' },
};
