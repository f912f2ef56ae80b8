import type { StoryView } from '@synod/protocol';

// The sentences with which the inspector narrates a run.

export const story: StoryView = {
  steps: {
    'idle > decided': 'decides {decision} at once, on the messages that it has received',
    '> decided': 'decides {decision}[ in round {round}]',
    start: 'begins with {x} and reports it to all[, then proposes “{proposal}”]',
    adopt: 'adopts {x}, which was proposed, and begins round {round}',
    toss: 'sees no proposal, tosses {x} and begins round {round}',
    takeCoin: 'tosses {x} and begins round {round}',
    propose: 'has enough reports and proposes {proposal} in round {round}',
  },
  outcomes: {
    decided: 'decided',
  },
};
