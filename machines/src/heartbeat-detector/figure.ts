import type { Figure } from '../_shared/figure.ts';

/** What the detector thinks of the process that it watches. */
export const figure: Figure = {
  meanings: { alive: 'good', suspected: 'waiting', failed: 'bad' },
  arrows: {
    'alive > suspected': 'no heartbeat in time',
    'suspected > alive': 'a heartbeat arrives',
    'suspected > failed': 'a quorum suspects it',
    'failed > alive': 'a heartbeat arrives',
  },
};
