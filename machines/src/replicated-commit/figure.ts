import type { Figure } from '../_shared/figure.ts';

/** The coordinator of a transaction. */
export const coordinatorFigure: Figure = {
  meanings: {
    initial: 'idle',
    forgotten: 'idle',
    preparing: 'waiting',
    deciding: 'active',
    committing: 'good',
    committed: 'good',
    aborted: 'bad',
  },
  arrows: {
    'initial > preparing': 'asks for votes',
    'preparing > aborted': 'a no, or a timeout',
    'preparing > deciding > committing': 'all vote yes',
    'committing > committed': 'all acknowledge',
  },
};

/** A shard that takes part in it. */
export const participantFigure: Figure = {
  meanings: { idle: 'idle', waiting: 'waiting', prepared: 'waiting', committing: 'good', committed: 'good' },
  arrows: {
    'idle > waiting': 'gets Prepare',
    'waiting > prepared': 'has its locks, votes yes',
    'waiting > idle': 'votes no',
    'prepared > committing': 'gets Commit',
    'prepared > idle': 'gets Abort',
    'committing > committed': 'writes are applied',
  },
};
