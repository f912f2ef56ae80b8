import type { Figure } from '../_shared/figure.ts';

/** A node of Ricart and Agrawala (1981). */
export const figure: Figure = {
  meanings: { idle: 'idle', requesting: 'waiting', critical: 'good' },
  arrows: {
    'idle > requesting': 'asks all others',
    'requesting > critical': 'all have replied',
    'critical > idle': 'leaves, sends deferred replies',
  },
};
