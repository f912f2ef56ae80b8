import type { Figure } from '../_shared/figure.ts';

/** A process of Lamport (1978). */
export const figure: Figure = {
  meanings: { idle: 'idle', requesting: 'waiting', critical: 'good' },
  arrows: {
    'idle > requesting': 'asks all others',
    'requesting > critical': 'is first, and all have answered',
    'critical > idle': 'releases',
  },
};
