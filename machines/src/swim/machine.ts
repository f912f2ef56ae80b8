import { setup } from 'xstate';
import { usual } from '../_shared/usual.ts';
import { callActions } from './calls.ts';
import { initialContext } from './context.ts';
import { exchangeActions, exchangeDelays, exchangeGuards } from './exchange.ts';
import { detectorActions, detectorDelays, detectorGuards } from './probing.ts';
import { actions, guards, types } from './rules.ts';

const foreign = { guard: 'isForeign', actions: 'refuseForeign' } as const;
const forged = { guard: 'isForged', actions: 'refuseForged' } as const;
const askSender = {
  actions: 'askSender',
  description: 'The message is for an earlier incarnation: ask the sender to join instead of answering',
} as const;

/**
 * A member of a group: Das, Gupta and Motivala, *SWIM: Scalable Weakly-consistent Infection-style Process Group
 * Membership Protocol* (2002), with Dadgar, Phillips and Currey, *Lifeguard: Local Health Awareness for More Accurate
 * Failure Detection* (2018).
 */
export const swimMachine = setup({
  types,
  delays: { ...detectorDelays, ...exchangeDelays },
  guards: { ...guards, ...detectorGuards, ...exchangeGuards },
  actions: { ...actions, ...detectorActions, ...exchangeActions, ...callActions },
}).createMachine({
  id: 'swim',
  context: ({ input }) => initialContext(input),

  // Handled in every state unless `joining` says otherwise, because updates are piggybacked on all messages (§4.1).
  on: {
    Ping: [foreign, { actions: ['learn', 'answerPing'], description: 'Answer the ping (§3.1)' }],
    PingReq: [
      foreign,
      { actions: ['learn', 'relayPing'], description: 'Ping the target on behalf of the requester (§3.1)' },
    ],
    Ack: [
      foreign,
      { guard: 'isForgedAck', actions: 'refuseForged' },
      { guard: 'isRelayed', actions: ['learn', 'passOn'], description: 'Forward the answer to the requester (§3.1)' },
      { guard: 'answersProbe', actions: ['learn', 'countAck'], description: 'The target is alive' },
      { actions: 'learn', description: 'Too late for its period; the updates count all the same' },
    ],
    Nack: [
      foreign,
      { actions: ['learn', 'countNack'], description: 'The relay is reachable, the target is not (Lifeguard §IV-A)' },
    ],
    PushPull: [
      foreign,
      forged,
      {
        guard: 'isDuplicate',
        actions: 'refuseDuplicate',
        description: 'A second process under the name of a member that is up',
      },
      { actions: ['learnTable', 'answerPushPull'], description: 'Tables are exchanged' },
    ],
    PushPullReply: [foreign, forged, { actions: 'learnTable' }],
    Refusal: { actions: 'tellRefusal' },
    'relay.elapsed': {
      actions: 'sendNack',
      description: 'The target did not answer; say at least that (Lifeguard §IV-A)',
    },
    'suspicion.elapsed': {
      actions: 'declareDead',
      description: 'Nobody refuted it: the suspected member is dead (§4.2)',
    },
    'retention.elapsed': { actions: 'forget' },
    'member.describe': { actions: 'describe', description: 'New metadata, under a new incarnation' },
  },

  initial: 'joining',
  states: {
    joining: {
      entry: 'askSeed',
      always: [
        { guard: 'knowsOthers', target: 'member', actions: 'announce', description: 'A seed let it in', ...usual },
        { guard: 'hasNoSeeds', target: 'member', actions: 'announceAlone', description: 'The first of its cluster' },
      ],
      after: {
        joinTimeout: { target: 'joining', reenter: true, description: 'No answer: ask the next seed' },
      },
      on: {
        'member.leave': { target: 'left' },
        // Only a table admits this node. With piggybacked updates, it would know a few members, and count only them.
        Ping: [foreign, askSender],
        PingReq: [foreign, askSender],
        Ack: { description: 'For an earlier incarnation' },
        Nack: { description: 'For an earlier incarnation' },
        PushPull: { guard: 'mustAwaitMember', description: 'Only a member admits a joiner' },
      },
    },

    member: {
      type: 'parallel',
      on: {
        'member.leave': { target: 'leaving', ...usual },
        'member.call': { actions: 'call', description: 'The host asks which of these nodes answer' },
        'member.suspect': { actions: 'suspectSilent', description: 'These members answer no calls' },
        'member.exchange': { actions: 'exchangeWith', description: 'The host has found a node that is no member' },
      },
      states: {
        detector: {
          initial: 'settling',
          states: {
            settling: { after: { settling: { target: 'probing', ...usual } } },
            probing: {
              entry: 'startProbe',
              after: {
                period: [
                  { guard: 'isAnswered', target: 'probing', reenter: true, description: 'The next period (§3.1)' },
                  {
                    target: 'probing',
                    reenter: true,
                    actions: ['suspectTarget', 'worsenHealth'],
                    description: 'The period is over and nobody heard of the target: suspect it (§4.2)',
                  },
                ],
              },
              initial: 'direct',
              states: {
                direct: {
                  always: { guard: 'isAnswered', target: 'answered', ...usual },
                  after: {
                    pingTimeout: { target: 'indirect', description: 'No answer: ask k others (§3.1)', ...usual },
                  },
                },
                indirect: {
                  entry: 'askOthers',
                  always: { guard: 'isAnswered', target: 'answered', ...usual },
                },
                answered: {},
              },
            },
          },
        },
        exchange: {
          initial: 'idle',
          states: {
            idle: { always: { guard: 'exchangesTables', target: 'settling' } },
            settling: { after: { firstPushPull: { target: 'waiting', actions: 'beginPushPull' } } },
            waiting: {
              after: {
                pushPullInterval: {
                  target: 'waiting',
                  reenter: true,
                  actions: 'beginPushPull',
                  description: 'Exchange the whole table with one other',
                },
              },
            },
          },
        },
      },
    },

    leaving: {
      entry: ['leave', 'sayGoodbye'],
      always: { guard: 'isAlone', target: 'left' },
      on: { PushPull: { guard: 'isJoinRequest', description: 'Only a member admits a joiner' } },
      after: { leaving: { target: 'left', description: 'The notified members spread the news', ...usual } },
    },

    left: { type: 'final', entry: 'announceDeparture' },
  },
});
