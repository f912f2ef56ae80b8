import type { Figure } from '../_shared/figure.ts';

const meanings: NonNullable<Figure['meanings']> = {
  init: 'idle',
  forgotten: 'idle',
  wait: 'waiting',
  preCommit: 'active',
  commit: 'good',
  abort: 'bad',
};

/** The coordinator of the central site protocol in Skeen (1981). */
export const coordinatorFigure: Figure = {
  meanings,
  arrows: {
    'init > wait': 'asks for votes',
    'wait > abort': 'a no, or a timeout',
    'wait > preCommit': 'all vote yes',
    'preCommit > commit': 'all acknowledge',
  },
};

/** A participant of that protocol. */
export const participantFigure: Figure = {
  meanings,
  arrows: {
    'init > wait': 'votes yes',
    'init > abort': 'votes no',
    'wait > abort': 'gets Abort',
    'wait > preCommit': 'gets PreCommit',
    'preCommit > commit': 'gets Commit',
  },
};

/** The coordinator of the protocol by quorums in Skeen (1982). */
export const quorumCoordinatorFigure: Figure = {
  meanings,
  arrows: {
    'init > wait': 'asks for votes',
    'wait > abort': 'a no, or a timeout',
    'wait > preCommit': 'all vote yes',
    'preCommit > commit': 'a quorum acknowledges',
  },
};

/** A participant of that protocol. */
export const quorumParticipantFigure: Figure = {
  meanings: { ...meanings, preAbort: 'waiting' },
  arrows: {
    'init > wait': 'votes yes',
    'init > abort': 'votes no',
    'wait > abort': 'gets Abort',
    'wait > preCommit': 'gets PreCommit',
    'preCommit > commit': 'gets Commit',
    'wait > preAbort': 'gets PreAbort',
    'preAbort > abort': 'gets Abort',
  },
};
