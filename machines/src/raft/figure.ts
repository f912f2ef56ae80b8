import type { Figure } from '../_shared/figure.ts';

/** The server states of Ongaro and Ousterhout (2014), figure 4. */
export const figure4: Figure = {
  meanings: { follower: 'idle', candidate: 'waiting', preCandidate: 'waiting', leader: 'good' },
  arrows: {
    'follower > candidate': 'times out',
    'candidate > leader': 'gets votes from a majority',
    'candidate > follower': 'new leader or term',
    'leader > follower': 'finds a higher term',
  },
};
