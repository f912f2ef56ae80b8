import type { Figure } from '../_shared/figure.ts';

/** The detector's chart. Each state is its opinion of the watched process. */
export const figure: Figure = {
  meanings: { alive: 'good', suspected: 'waiting', failed: 'bad' },
  arrows: {
    'alive > suspected': 'no heartbeat in time',
    'suspected > alive': 'a heartbeat arrives',
    'suspected > failed': 'a quorum suspects it',
    'failed > alive': 'a heartbeat arrives',
  },
};
