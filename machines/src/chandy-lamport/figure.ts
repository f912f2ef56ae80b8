import type { Figure } from '../_shared/figure.ts';

/** A process during a snapshot. */
export const figure: Figure = {
  meanings: { idle: 'idle', recording: 'active' },
  arrows: {
    'idle > recording': 'records its state, sends markers',
    'recording > idle': 'has a marker from each channel',
  },
};
