import type { Figure } from '../_shared/figure.ts';

/** The life of a member. What it thinks of the others has a chart of its own. */
export const figure: Figure = {
  meanings: { joining: 'waiting', leaving: 'waiting', member: 'good', left: 'idle' },
  arrows: {
    'joining > member': 'learns of others',
    'member > leaving': 'is told to leave',
    'leaving > left': 'has told the others',
  },
};
