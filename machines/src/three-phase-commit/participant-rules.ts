import { type Address, rulesFor } from '@synod/protocol';
import { countAck, voteNo } from '../two-phase-commit/atomic-commitment.ts';
import type { ParticipantContext, ParticipantInput, ReportedState } from './context.ts';
import * as rules from './rules.ts';

// The rules of a participant; what quorums add is in quorum-rules.ts. BHG is Bernstein, Hadzilacos and Goodman (1987),
// to which the election and the termination protocol with its rules TR1 to TR4 belong (§7.5).

export const { types, guard, act, delay } = rulesFor<rules.CommitRuleTypes<ParticipantContext, ParticipantInput>>();

/** The processes in election order: the first that is believed operational is elected. */
const line = ({ coordinator, participants }: ParticipantContext): readonly Address[] => [coordinator, ...participants];

/** A process's position in the election order, or -1. */
const placeOf = (participant: ParticipantContext, process: Address): number => line(participant).indexOf(process);
export const ownElectionRank = (participant: ParticipantContext): number => placeOf(participant, participant.self);

/** The position of the next coordinator in the election order; after the last, this participant's own position. */
const nextTurn = (participant: ParticipantContext): number =>
  participant.turn < participant.participants.length ? participant.turn + 1 : ownElectionRank(participant);

/** The participants that an elected coordinator considers operational: all after it in the election order. */
const followers = (participant: ParticipantContext): readonly Address[] =>
  line(participant).slice(ownElectionRank(participant) + 1);

/** A participant's own state, from its log. */
export const stateOf = ({ decision, prepared }: ParticipantContext): ReportedState => decision ?? prepared ?? 'wait';

/** This participant's state, and the states that others reported. */
export const knownStates = (participant: ParticipantContext): readonly ReportedState[] => [
  stateOf(participant),
  ...Object.values(participant.reports),
];

/** The participants that reported a yes vote without a PreCommit. */
export const uncertainParticipants = ({ reports, participants }: ParticipantContext): readonly Address[] =>
  participants.filter((each) => reports[each] === 'wait');

export const delays = {
  ...rules.delays,
  voteRequestTimeout: delay(({ settings }) => settings.voteRequestTimeoutMs),
  // Longer than any silence of a live coordinator: two waits of three message delays each, plus one delay for its
  // message.
  coordinatorTimeout: delay(({ settings }) => 8 * settings.maxDelayMs),
  stateReportTimeout: delay(({ settings }) => 3 * settings.maxDelayMs),
};

export const guards = {
  ...rules.guards,
  isWilling: guard(({ willing }) => willing),
  hasVoted: guard(({ voted }) => voted),

  // Rules for electing a new coordinator.
  isNext: guard((participant) => nextTurn(participant) === ownElectionRank(participant)),
  /** Whether the presumed coordinator does not come after this participant in the election order. */
  mayLead: guard((participant) => participant.turn <= ownElectionRank(participant)),
  /** Whether the sender is the current coordinator or a later one. Earlier ones are presumed to have failed. */
  isCoordinator: guard(
    ['PreCommit', 'StateRequest'],
    (participant, { from }) => placeOf(participant, from) >= participant.turn && from !== participant.self,
  ),

  // Rules of the termination protocol.
  haveFollowersReported: guard((participant) => followers(participant).every((each) => each in participant.reports)),
  /** Termination rule TR1: some process has aborted. */
  isAnyAborted: guard((participant) => knownStates(participant).includes('abort')),
  /** TR2: some process has committed. */
  isAnyCommitted: guard((participant) => knownStates(participant).includes('commit')),
  /** TR3: all processes are uncertain. */
  areAllUncertain: guard((participant) => knownStates(participant).every((state) => state === 'wait')),
  haveUncertainAcked: guard((participant) =>
    uncertainParticipants(participant).every((each) => participant.acks.includes(each)),
  ),
};

export const actions = {
  ...rules.actions,
  refuse: act(() => ({ change: { willing: false } })),
  /** BHG §7.5: the yes record is forced before the vote is sent. */
  voteYes: act(({ coordinator }) => ({
    change: { voted: true },
    send: { to: coordinator, message: { type: 'Vote', vote: 'yes' } },
  })),
  voteNo,
  ackPreCommit: act('PreCommit', () => ({
    change: { prepared: 'preCommit' },
    reply: { type: 'Ack', state: 'preCommit' },
  })),
  logCommit: act(() => ({ change: { decision: 'commit', turn: 0, reports: {}, acks: [] } })),
  logAbort: act(() => ({ change: { decision: 'abort', turn: 0, reports: {}, acks: [] } })),

  // Rules for electing a new coordinator.
  electNext: act((participant) => {
    const turn = nextTurn(participant);
    return { change: { turn }, send: { to: line(participant)[turn] as Address, message: { type: 'UrElected' } } };
  }),
  followSender: act(['PreCommit', 'StateRequest'], (participant, { from }) => ({
    change: { turn: placeOf(participant, from), reports: {}, acks: [] },
  })),

  // Rules of the termination protocol.
  lead: act((participant) => ({
    change: { turn: ownElectionRank(participant), reports: {}, acks: [] },
    send: { to: followers(participant), message: { type: 'StateRequest' } },
  })),
  replyState: act('StateRequest', (participant) => ({ reply: { type: 'StateReport', state: stateOf(participant) } })),
  /** TR4: becomes committable, and sends PreCommit to the uncertain participants. */
  preCommitUncertain: act((participant) => ({
    change: { prepared: 'preCommit' },
    send: { to: uncertainParticipants(participant), message: { type: 'PreCommit' } },
  })),
  countAck,
};
