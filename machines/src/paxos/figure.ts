import type { Figure } from '../_shared/figure.ts';

/** The two phases of a proposer in Lamport, Paxos Made Simple, §2.2. */
export const proposerFigure: Figure = {
  meanings: { idle: 'idle', preparing: 'active', proposing: 'active', backingOff: 'waiting', decided: 'good' },
  arrows: {
    'idle > preparing': 'sends Prepare',
    'preparing > proposing': 'a majority promises',
    'proposing > decided': 'a value is chosen',
    'preparing > backingOff': 'is outbid',
    'proposing > backingOff': 'is outbid',
    'backingOff > preparing': 'tries again',
  },
};

/** A learner, §2.3. */
export const learnerFigure: Figure = {
  meanings: { learning: 'idle', learned: 'good' },
  arrows: {
    'learning > learned': 'a majority accepted',
  },
};
