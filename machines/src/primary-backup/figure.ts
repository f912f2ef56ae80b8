import type { Figure } from '../_shared/figure.ts';

/** The roles that the views give to a server. */
export const serverFigure: Figure = {
  meanings: {
    idle: 'idle',
    backup: 'active',
    primary: 'good',
    'primary.transferring': 'waiting',
    'primary.complete': 'waiting',
  },
  arrows: {
    'idle > entering > backup': 'a view makes it a backup',
    'backup > entering > primary': 'a view makes it the primary',
    'backup > entering > idle': 'a view leaves it out',
    'primary > entering > idle': 'a view leaves it out',
  },
};

/** The change of a view. */
export const viewServiceFigure: Figure = {
  meanings: { active: 'good', changing: 'waiting' },
  arrows: {
    'active > changing': 'proposes a new view',
    'changing > active': 'the primary confirms it',
  },
};
