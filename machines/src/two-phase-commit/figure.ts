import type { Figure } from '../_shared/figure.ts';

/** The coordinator of Mohan, Lindsay and Obermarck (1986). */
export const coordinatorFigure: Figure = {
  meanings: {
    initial: 'idle',
    forgotten: 'idle',
    preparing: 'waiting',
    ended: 'good',
    committing: 'good',
    aborted: 'bad',
  },
  arrows: {
    'initial > preparing': 'asks for votes',
    'preparing > committing': 'all vote yes',
    'preparing > aborted': 'a no, or a timeout',
    'committing > ended': 'all acknowledge',
  },
};

/** A participant. It is blocked when only the coordinator can end its doubt. */
export const participantFigure: Figure = {
  meanings: {
    initial: 'idle',
    forgotten: 'idle',
    locking: 'active',
    prepared: 'waiting',
    committed: 'good',
    committing: 'good',
    aborted: 'bad',
    aborting: 'bad',
    'prepared.blocked': 'bad',
  },
  arrows: {
    'initial > locking': 'gets Prepare',
    'locking > prepared': 'votes yes',
    'locking > aborting': 'votes no',
    'prepared > committing': 'gets Commit',
    'prepared > aborting': 'gets Abort',
    'committing > committed': 'work is saved',
    'aborting > aborted': 'work is undone',
  },
};
