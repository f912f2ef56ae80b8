import type { Figure } from '../_shared/figure.ts';

/** The states of the clock discipline in RFC 5905, §11.3. */
export const figure: Figure = {
  meanings: { NSET: 'idle', FSET: 'idle', FREQ: 'active', SYNC: 'good', SPIK: 'waiting' },
  arrows: {
    'NSET > FREQ': 'sets the clock',
    'FSET > SYNC': 'sets the clock',
    'FREQ > SYNC': 'has measured the frequency',
    'SYNC > SPIK': 'offset above 128 ms',
    'SPIK > SYNC': 'spike ends, or clock steps',
  },
};
