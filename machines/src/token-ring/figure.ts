import type { Figure } from '../_shared/figure.ts';

/** A process on the ring. It rests while it has the token and nobody needs it. */
export const figure: Figure = {
  meanings: { idle: 'idle', requesting: 'waiting', critical: 'good', resting: 'active' },
  arrows: {
    'idle > requesting': 'wants the lock',
    'requesting > critical': 'gets the token',
    'critical > idle': 'passes the token on',
    'critical > resting': 'keeps the token',
    'resting > critical': 'wants the lock',
    'resting > idle': 'passes the token on',
  },
};
