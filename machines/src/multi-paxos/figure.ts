import type { Figure } from '../_shared/figure.ts';

/** How a replica becomes the leader. */
export const figure: Figure = {
  meanings: { passive: 'idle', preparing: 'waiting', leading: 'good', disconnected: 'bad' },
  arrows: {
    'passive > preparing': 'times out, sends Prepare',
    'preparing > leading': 'a majority promises',
    'preparing > passive': 'sees a higher ballot',
    'leading > passive': 'sees a higher ballot',
  },
};
