import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    '> terminated': 'detects that the computation has terminated',
    receiveWork: 'gets work from {from}, and is {color}',
    sendWork: 'sends work to {event.node}',
    startProbe: 'starts a probe with a white token, and is then {color}',
    passToken: 'is passive, passes the token on[ ({sent.color}, q {sent.q})], and is then {color}',
    'active > passive': 'becomes passive',
  },
  routineSteps: { keepToken: 'gets the token ({event.color}, q {event.q}) and keeps it' },
  changes: { keepToken: 'token' },
  outcomes: { terminated: 'announced termination' },
};
