import { setup } from 'xstate';
import { replicaContext } from './context.ts';
import { exchangeActions } from './exchange.ts';
import { learningActions } from './learn.ts';
import { types } from './outcome.ts';
import { ownerActions } from './owners.ts';
import { actions, delays, guards } from './rules.ts';

/**
 * A replica that converges with all others through anti-entropy: Demers et al. (1987) §1.3, with the version vectors of
 * van Renesse et al. (2008) or the hash trees of DeCandia et al. (2007) §4.7.
 */
export const replicaMachine = setup({
  types,
  delays,
  guards,
  actions: { ...actions, ...ownerActions, ...exchangeActions, ...learningActions },
}).createMachine({
  id: 'replica',
  context: ({ input }) => replicaContext(input),
  on: {
    'gossip.put': { actions: 'put', description: 'Write the next version of a fact, and send it to a few peers' },
    'gossip.peers': { actions: 'meet' },
    'gossip.forget': { actions: 'forget' },
    Hashes: { actions: 'compareHashes', description: 'Where they differ, go down the tree' },
    Digest: { actions: 'answerDigest', description: 'Tell what the other lacks, ask for what is lacking here' },
    Request: { actions: 'answerRequest' },
    Delta: { actions: 'learn', description: 'Of each key the later version wins' },
    Update: { actions: 'spread', description: 'Forward a new fact once' },
  },
  initial: 'alone',
  states: {
    alone: {
      always: { guard: 'hasPeers', target: 'gossiping' },
    },
    gossiping: {
      always: { guard: 'isAlone', target: 'alone' },
      after: {
        gossipInterval: {
          target: 'gossiping',
          reenter: true,
          actions: 'beginExchange',
          description: 'A round: turn to a random peer',
        },
      },
    },
  },
});
