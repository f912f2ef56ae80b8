import type { Figure } from '../_shared/figure.ts';

/** The detector's chart. Each state is its opinion of the watched process. */
export const figure: Figure = {
  meanings: { alive: 'good', suspected: 'waiting', failed: 'bad' },
  arrows: {
    'alive > suspected': 'φ passes the threshold',
    'suspected > alive': 'a heartbeat arrives',
    'suspected > failed': 'φ passes the fail threshold',
    'failed > alive': 'a heartbeat arrives',
  },
};
