import type { Figure } from '../_shared/figure.ts';

/** The life of a node. */
export const figure: Figure = {
  meanings: { joining: 'waiting', leaving: 'waiting', member: 'good', left: 'idle' },
  arrows: {
    'joining > member': 'finds its successor',
    'member > leaving': 'is told to leave',
    'leaving > left': 'has handed over its keys',
  },
};
