import { defineProtocol } from '@synod/protocol';
import { acceptorMachine } from './acceptor.ts';
import { learnerFigure, proposerFigure } from './figure.ts';
import { learnerMachine } from './learner.ts';
import * as messages from './messages.ts';
import { proposerMachine } from './proposer.ts';
import { acceptorStory, learnerStory, proposerStory } from './story.ts';

/** The proposer of single-decree Paxos. */
export const proposer = defineProtocol({
  name: 'paxos-proposer',
  channels: 'lossy',
  machine: proposerMachine,
  messages: {
    Promise: messages.promise,
    Nack: messages.nack,
    Chosen: messages.chosen,
    Inquire: messages.inquire,
  },
  durable: ['round', 'value'],
  view: {
    facts: { round: 'round', wants: 'value', proposes: 'proposed', chosen: 'chosen' },
    badge: 'ballot {round}.{self}',
    story: proposerStory,
    ...proposerFigure,
  },
});

/** The acceptor of single-decree Paxos. */
export const acceptor = defineProtocol({
  name: 'paxos-acceptor',
  channels: 'lossy',
  machine: acceptorMachine,
  messages: { Prepare: messages.prepare, Accept: messages.accept },
  durable: ['promised', 'accepted'],
  view: {
    facts: { 'promised round': 'promised.round', 'of proposer': 'promised.proposer', accepted: 'accepted.value' },
    badge: 'value {accepted.value}',
    story: acceptorStory,
  },
});

/** The learner of single-decree Paxos. */
export const learner = defineProtocol({
  name: 'paxos-learner',
  channels: 'lossy',
  machine: learnerMachine,
  messages: { Accepted: messages.accepted, Chosen: messages.chosen, Inquire: messages.inquire },
  durable: ['chosen'],
  view: { facts: { chosen: 'chosen' }, story: learnerStory, ...learnerFigure },
});
