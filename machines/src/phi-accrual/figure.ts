import type { Figure } from '../_shared/figure.ts';

/** What the detector thinks of the process that it watches. */
export const figure: Figure = {
  meanings: { alive: 'good', suspected: 'waiting', failed: 'bad' },
  arrows: {
    'alive > suspected': 'φ passes the threshold',
    'suspected > alive': 'a heartbeat arrives',
    'suspected > failed': 'φ passes the fail threshold',
    'failed > alive': 'a heartbeat arrives',
  },
};
