import { tellBlocked } from '../two-phase-commit/atomic-commitment.ts';
import type { ParticipantContext, ReportedState } from './context.ts';
import * as rules from './participant-rules.ts';

// The rules of Skeen, *A Quorum-Based Commit Protocol* (1982): every participant has one vote. Nobody is ever prepared for both outcomes, and
// each outcome needs a quorum that is prepared for it: as the two quorums intersect, only one outcome is possible.

export const { types, guard, act, delay } = rules;

const peers = ({ participants, self }: ParticipantContext) => participants.filter((each) => each !== self);

/** How many participants are known to be in one of `among`, this one included. */
const votes = (participant: ParticipantContext, ...among: readonly ReportedState[]): number =>
  rules.knownStates(participant).filter((state) => among.includes(state)).length;

/** The number of participants that reported or acknowledged the same prepared state as this one. */
const prepared = ({ prepared: own, self, reports, acks, participants }: ParticipantContext): number =>
  participants.filter((each) => each === self || reports[each] === own || acks.includes(each)).length;

export const delays = {
  ...rules.delays,
  // Any participant may become coordinator. Later ones wait longer, so that usually only one does.
  standTimeout: delay((participant) => (6 + 2 * rules.ownElectionRank(participant)) * participant.settings.maxDelayMs),
};

export const guards = {
  ...rules.guards,
  isPreAborted: guard((participant) => participant.prepared === 'preAbort'),
  haveOthersReported: guard((participant) => peers(participant).every((each) => each in participant.reports)),
  /** Whether a participant is prepared to commit, and a commit quorum is still possible. */
  mayPrepareCommit: guard(
    (participant) =>
      votes(participant, 'preCommit') > 0 &&
      votes(participant, 'preCommit', 'wait') >= participant.settings.commitQuorum,
  ),
  /** Whether an abort quorum is still possible. */
  mayPrepareAbort: guard((participant) => votes(participant, 'preAbort', 'wait') >= participant.settings.abortQuorum),
  isAckOfOurs: guard('Ack', (participant, { state }) => state === participant.prepared),
  isCommitQuorumPrepared: guard((participant) => prepared(participant) >= participant.settings.commitQuorum),
  isAbortQuorumPrepared: guard((participant) => prepared(participant) >= participant.settings.abortQuorum),
};

export const actions = {
  ...rules.actions,
  forgetReports: act(() => ({ change: { reports: {}, acks: [] } })),
  requestOthers: act((participant) => ({ send: { to: peers(participant), message: { type: 'StateRequest' } } })),
  tellBlocked,
  /** The first coordinator is in no quorum, but it may know the decision. */
  askCoordinator: act(({ coordinator }) => ({ send: { to: coordinator, message: { type: 'StateRequest' } } })),
  ackPreAbort: act('PreAbort', () => ({
    change: { prepared: 'preAbort' },
    reply: { type: 'Ack', state: 'preAbort' },
  })),
  preAbortUncertain: act((participant) => ({
    change: { prepared: 'preAbort' },
    send: { to: rules.uncertainParticipants(participant), message: { type: 'PreAbort' } },
  })),
};
