import { defineProtocol } from '@synod/protocol';
import { coordinatorMachine } from './coordinator.ts';
import { coordinatorFigure, participantFigure, quorumCoordinatorFigure, quorumParticipantFigure } from './figure.ts';
import * as messages from './messages.ts';
import { participantMachine } from './participant.ts';
import { quorumCoordinatorMachine } from './quorum-coordinator.ts';
import { quorumParticipantMachine } from './quorum-participant.ts';
import { coordinatorStory, participantStory, plainParticipantStory } from './story.ts';

const forgetMessages = {
  FinishedRequest: messages.finishedRequest,
  Finished: messages.finished,
  Forget: messages.forget,
};

/** The first coordinator of three-phase commit, for crash failures that timeouts detect. */
export const coordinator = defineProtocol({
  name: 'three-phase-commit-coordinator',
  machine: coordinatorMachine,
  messages: {
    Vote: messages.vote,
    Ack: messages.ack,
    Commit: messages.commit,
    Abort: messages.abort,
    DecisionRequest: messages.decisionRequest,
    DecisionUnknown: messages.decisionUnknown,
    ...forgetMessages,
  },
  durable: ['started', 'prepared', 'decision'],
  view: {
    facts: { decision: 'decision', 'log record': 'prepared' },
    quorums: [
      { name: 'votes', field: 'votes', members: 'participants', needs: 'all' },
      { name: 'acknowledged', field: 'acks', members: 'participants', needs: 'all' },
    ],
    story: coordinatorStory,
    ...coordinatorFigure,
  },
});

/** A participant of three-phase commit, for crash failures that timeouts detect. */
export const participant = defineProtocol({
  name: 'three-phase-commit-participant',
  machine: participantMachine,
  messages: {
    VoteRequest: messages.voteRequest,
    PreCommit: messages.preCommit,
    Ack: messages.ack,
    Commit: messages.commit,
    Abort: messages.abort,
    UrElected: messages.urElected,
    StateRequest: messages.stateRequest,
    StateReport: messages.stateReport,
    DecisionRequest: messages.decisionRequest,
    DecisionUnknown: messages.decisionUnknown,
    ...forgetMessages,
  },
  durable: ['willing', 'voted', 'prepared', 'decision'],
  view: {
    facts: { decision: 'decision', willing: 'willing', 'voted yes': 'voted' },
    story: plainParticipantStory,
    ...participantFigure,
  },
});

/** The first coordinator of three-phase commit by quorums. */
export const quorumCoordinator = defineProtocol({
  name: 'quorum-commit-coordinator',
  channels: 'lossy',
  machine: quorumCoordinatorMachine,
  messages: {
    Vote: messages.vote,
    Ack: messages.ack,
    Commit: messages.commit,
    Abort: messages.abort,
    StateRequest: messages.stateRequest,
    ...forgetMessages,
  },
  durable: ['started', 'prepared', 'decision'],
  view: { story: coordinatorStory, ...quorumCoordinatorFigure },
});

/** A participant of three-phase commit by quorums. */
export const quorumParticipant = defineProtocol({
  name: 'quorum-commit-participant',
  channels: 'lossy',
  machine: quorumParticipantMachine,
  messages: {
    VoteRequest: messages.voteRequest,
    PreCommit: messages.preCommit,
    PreAbort: messages.preAbort,
    Ack: messages.ack,
    Commit: messages.commit,
    Abort: messages.abort,
    StateRequest: messages.stateRequest,
    StateReport: messages.stateReport,
    ...forgetMessages,
  },
  durable: ['willing', 'voted', 'prepared', 'decision'],
  view: { story: participantStory, ...quorumParticipantFigure },
});
