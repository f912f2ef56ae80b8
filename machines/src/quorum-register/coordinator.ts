import { defineProtocol } from '@synod/protocol';
import { setup } from 'xstate';
import { read, write } from '../_shared/store/messages.ts';
import { isInvalid, reject, rejectInvalidTransition } from '../_shared/store/validation.ts';
import { usual } from '../_shared/usual.ts';
import { coordinatorContext, types } from './context.ts';
import { propagateReply, queryReply } from './messages.ts';
import { actions, delays, guards } from './rules.ts';
import { coordinatorStory } from './story.ts';

const request = [rejectInvalidTransition, { guard: 'hasRoom', actions: 'enqueue' }, { actions: 'refuse' }] as const;

/** The two phases of Attiya, Bar-Noy and Dolev (1995), for many writers as in Lynch and Shvartsman (1997). */
const machine = setup({
  types,
  guards: { ...guards, isInvalid },
  actions: { ...actions, reject },
  delays,
}).createMachine({
  id: 'quorumCoordinator',
  context: ({ input }) => coordinatorContext(input),
  on: {
    Read: request,
    Write: request,
    QueryReply: {
      actions: 'repairLate',
      description: 'Read repair, for an answer that comes after its read has returned',
    },
  },
  initial: 'idle',
  states: {
    idle: { id: 'idle', always: { guard: 'hasRequest', target: 'operating', actions: 'begin', ...usual } },
    operating: {
      after: { timeout: { target: 'idle', actions: 'giveUp' } },
      initial: 'querying',
      states: {
        querying: {
          description: 'Asks all replicas for their version, and waits for R',
          entry: 'sendQuery',
          on: { QueryReply: { guard: 'isCurrent', actions: 'noteAnswer' } },
          after: { retry: { target: 'querying', reenter: true } },
          always: { guard: 'hasReadQuorum', target: 'deciding', ...usual },
        },
        deciding: {
          always: [
            {
              guard: 'isWrite',
              target: 'propagating',
              actions: 'chooseVersion',
              description: 'A version above all that it has seen',
              ...usual,
            },
            {
              guard: 'needsWriteBack',
              target: 'propagating',
              description: 'No later read may find an earlier version',
            },
            { target: '#idle', actions: ['repair', 'respond'] },
          ],
        },
        propagating: {
          description: 'Sends the row to all replicas, and waits until W have it',
          entry: 'sendLatest',
          on: { PropagateReply: { guard: 'isCurrent', actions: 'noteHolder' } },
          after: { retry: { target: 'propagating', reenter: true } },
          always: { guard: 'hasWriteQuorum', target: '#idle', actions: 'respond', ...usual },
        },
      },
    },
  },
});

/** Carries out reads and writes on the replicas, one at a time. Any number of coordinators may share the replicas. */
export const coordinator = defineProtocol({
  name: 'quorum-coordinator',
  channels: 'lossy',
  machine,
  messages: { Read: read, Write: write, QueryReply: queryReply, PropagateReply: propagateReply },
  durable: ['life', 'timestamp'],
  view: {
    facts: { latest: 'latest.value', answers: 'answered', copies: 'holders' },
    story: coordinatorStory,
    meanings: { idle: 'idle', operating: 'active' },
    arrows: {
      'idle > operating': 'gets a read or a write',
      'operating > idle': 'a quorum has answered',
    },
  },
});
