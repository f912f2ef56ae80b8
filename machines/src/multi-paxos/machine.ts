import { setup } from 'xstate';
import type { StateMachine } from '../_shared/replicated/index.ts';
import { usual } from '../_shared/usual.ts';
import * as acceptor from './acceptor.ts';
import * as clients from './clients.ts';
import * as connection from './connection.ts';
import { initialContext } from './context.ts';
import * as learner from './learner.ts';
import * as proposer from './proposer.ts';
import { delays, types } from './rules.ts';

/**
 * A replica of multi-Paxos: proposer, acceptor and learner in one, for a log of slots with one chosen value each.
 * Lamport, *Paxos Made Simple* (2001), §3.
 * The states correspond to van Renesse and Altınbüken, *Paxos Made Moderately Complex* (2015):
 * `passive` and `leading` to its leader, `preparing` to its scout, and the open slots in `leading` to its commanders.
 * A replica that hears no majority is `disconnected`.
 */
export const replicaMachine = (stateMachine: StateMachine) =>
  setup({
    types,
    delays,
    guards: { ...acceptor.guards, ...proposer.guards, ...learner.guards, ...clients.guards, ...connection.guards },
    actions: {
      ...acceptor.actions,
      ...proposer.actions,
      ...learner.actions(stateMachine),
      ...clients.actions(stateMachine),
      ...connection.actions,
    },
  }).createMachine({
    id: 'replica',
    context: ({ input }) => initialContext(stateMachine, input),

    // Every replica is acceptor and learner, whatever else it does.
    always: {
      guard: 'moreIsChosen',
      actions: 'applyChosen',
      description: 'Execute what is chosen, in the order of the slots (Paxos Made Simple §3)',
    },
    on: {
      Prepare: [
        {
          guard: 'isCurrent',
          target: '.passive',
          actions: ['promise', 'replyPromise'],
          description: 'Phase 1b: promise, and tell what was accepted (§2.2)',
          ...usual,
        },
        { actions: 'replyNack', description: 'A higher ballot was promised: say so (§2.2, its end)' },
      ],
      Accept: [
        {
          guard: 'isCurrent',
          target: '.passive',
          actions: ['follow', 'learnThrough', 'accept'],
          description: 'Phase 2b: accept, unless a higher ballot was promised (§2.2)',
        },
        { actions: 'replyNack' },
      ],
      Heartbeat: [
        {
          guard: 'isCurrent',
          target: '.passive',
          actions: ['follow', 'learnThrough', 'askIfBehind'],
          description: 'There is a leader; what it says is chosen and is not known here is asked for',
        },
        { actions: 'replyNack' },
      ],
      Ping: { actions: 'replyPong', description: 'Answer the ping (Paxos Made Moderately Complex)' },
      CatchUpRequest: { actions: 'replyChosen', description: 'Reply with the chosen values (Paxos Made Live)' },
      CatchUp: { guard: 'bringsNews', actions: ['learnChosen', 'askIfBehind'] },
      RegisterClient: { actions: 'redirect' },
      ClientRequest: { actions: 'redirect', description: 'Clients send their commands to the leader (§3)' },
    },

    initial: 'passive',
    states: {
      passive: {
        description: 'Accepts, and waits for a leader',
        entry: ['forgetBallot', 'drawLeaderTimeout'],
        after: {
          leaderTimeout: [
            {
              guard: 'hasStood',
              target: 'disconnected',
              description:
                'No leader was heard since its own ballot: ask first whether a majority would answer another',
            },
            { target: 'preparing', description: 'No message from a leader: start a ballot (§2.4, §3)', ...usual },
          ],
        },
        on: {
          Ping: { guard: 'followsAnother', description: 'The leader is alive: no answer (Paxos Made Live)' },
        },
      },

      preparing: {
        description: 'Asks for promises',
        entry: ['startBallot', 'drawLeaderTimeout', 'sendPrepare'],
        always: {
          guard: 'isPrepared',
          target: 'leading',
          description: 'A majority has promised, for all slots at once (§3)',
          ...usual,
        },
        after: {
          leaderTimeout: [
            {
              guard: 'isUnanswered',
              target: 'disconnected',
              description:
                'No majority answers: a higher ballot could not win, and would only depose a leader (Paxos Made Live)',
            },
            { target: 'preparing', reenter: true, description: 'Something was lost: a higher ballot' },
          ],
        },
        on: {
          Promise: { guard: 'isOurs', actions: ['countPromise', 'learnOfSender'] },
          Nack: {
            guard: 'isPreempted',
            target: 'passive',
            actions: 'adoptPromised',
            description: 'Abandon the ballot, and wait before the next (§2.2, §2.4)',
            ...usual,
          },
        },
      },

      leading: {
        description: 'Proposes commands',
        entry: ['takeOver', 'sendAccepts', 'sendHeartbeat', 'advanceChosen'],
        exit: 'redirectWaiting',
        on: {
          RegisterClient: [{ guard: 'isPending' }, { actions: ['enqueue', 'propose', 'advanceChosen'] }],
          ClientRequest: [
            { guard: 'isPending', description: 'A retry: the first copy will be answered' },
            { actions: ['enqueue', 'propose', 'advanceChosen'], description: 'Phase 2a alone, in the next slot (§3)' },
          ],
          Accepted: {
            guard: 'isOurs',
            actions: ['countAccepted', 'advanceChosen', 'propose'],
            description: 'Chosen, once a majority has accepted (§2.2)',
          },
          Nack: { guard: 'isPreempted', target: 'passive', actions: 'adoptPromised', ...usual },
          Pong: { actions: 'hear' },
          // A leader has already caught up and counts later slots itself, so it ignores a late CatchUp.
          CatchUp: {},
        },
        initial: 'idle',
        states: {
          idle: {
            after: {
              heartbeatInterval: [
                {
                  guard: 'isCutOff',
                  target: '#replica.disconnected',
                  actions: 'stepDown',
                  description:
                    'No majority has answered for as long as others wait for a leader: the lease is over (Paxos Made Live)',
                },
                {
                  target: 'idle',
                  reenter: true,
                  actions: ['sendHeartbeat', 'repeatAccept', 'countSilence', 'ping'],
                  description: 'Keep the others passive, repeat what may have been lost, and ask who is there',
                },
              ],
            },
          },
        },
      },

      disconnected: {
        description: 'Reaches no majority',
        entry: ['forgetBallot', 'drawLeaderTimeout', 'forgetHeard', 'ping'],
        always: {
          guard: 'hearsMajority',
          target: 'passive',
          actions: 'allowBallot',
          description: 'It can win a ballot again',
        },
        after: {
          leaderTimeout: { target: 'disconnected', reenter: true, description: 'Ask again' },
        },
        on: {
          Pong: { actions: 'hear' },
        },
      },
    },
  });
