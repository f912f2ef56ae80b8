import { defineProtocol } from '@synod/protocol';
import { coordinatorMachine } from './coordinator.ts';
import { coordinatorFigure, participantFigure } from './figure.ts';
import * as messages from './messages.ts';
import { participantMachine } from './participant.ts';
import { coordinatorStory, participantStory } from './story.ts';

const forgetMessages = {
  FinishedRequest: messages.finishedRequest,
  Finished: messages.finished,
  Forget: messages.forget,
};

/** The coordinator of one transaction. */
export const coordinator = defineProtocol({
  name: 'two-phase-commit-coordinator',
  channels: 'lossy',
  machine: coordinatorMachine,
  messages: { Vote: messages.vote, Ack: messages.ack, DecisionRequest: messages.decisionRequest, ...forgetMessages },
  durable: ['committed', 'aborted', 'ended'],
  view: {
    facts: { 'commit record': 'committed', 'end record': 'ended' },
    badge: '',
    quorums: [
      { name: 'votes', field: 'votes', members: 'participants', needs: 'all' },
      { name: 'acknowledged', field: 'acks', members: 'participants', needs: 'all' },
    ],
    story: coordinatorStory,
    ...coordinatorFigure,
  },
});

/** A participant of one transaction. */
export const participant = defineProtocol({
  name: 'two-phase-commit-participant',
  channels: 'lossy',
  machine: participantMachine,
  messages: {
    Prepare: messages.prepare,
    Commit: messages.commit,
    Abort: messages.abort,
    DecisionRequest: messages.decisionRequest,
    Uncertain: messages.uncertain,
    Locked: messages.locked,
    Refused: messages.refused,
    Done: messages.done,
    ...forgetMessages,
  },
  durable: ['record'],
  view: { facts: { 'log record': 'record' }, story: participantStory, ...participantFigure },
});
