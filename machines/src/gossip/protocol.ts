import { defineProtocol } from '@synod/protocol';
import * as messages from './messages.ts';
import { replicaMachine } from './replica.ts';
import { rumorMachine } from './rumor.ts';
import { replicaStory, rumorStory } from './story.ts';

/** Rumor mongering, one rumor at one site: Demers et al. (1987) §1.4. It has no durable state. */
export const rumorProtocol = defineProtocol({
  name: 'gossip-rumor',
  channels: 'lossy',
  machine: rumorMachine,
  messages: {
    Rumor: messages.rumor,
    RumorFeedback: messages.rumorFeedback,
    RumorRequest: messages.rumorRequest,
  },
  view: {
    facts: { rumor: 'update' },
    badge: '',
    story: rumorStory,
    meanings: { susceptible: 'idle', infected: 'active', removed: 'good' },
    arrows: {
      'susceptible > infected': 'hears the rumor',
      'infected > judging > removed': 'loses interest',
    },
  },
});

/** Anti-entropy between replicas: Demers et al. (1987) §1.3. */
export const replicaProtocol = defineProtocol({
  name: 'gossip-replica',
  channels: 'lossy',
  machine: replicaMachine,
  messages: {
    Hashes: messages.hashes,
    Digest: messages.digest,
    Request: messages.request,
    Delta: messages.delivery,
    Update: messages.update,
  },
  durable: ['epoch'],
  view: {
    story: replicaStory,
    meanings: { alone: 'idle', gossiping: 'active' },
    arrows: {
      'alone > gossiping': 'learns of peers',
      'gossiping > alone': 'has no peers',
    },
  },
});
