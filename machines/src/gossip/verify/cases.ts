import type { Cases } from '@synod/protocol/internal/verify';
import { MAX_RUMOR_LENGTH } from '../limits.ts';

/** A case for generated tests: a rumour that is too long. */
export const rumorCases: Cases = { events: [{ type: 'rumor.start', update: 'x'.repeat(MAX_RUMOR_LENGTH + 1) }] };

/** Cases for generated tests: a replica without peers, and one that loses its last peer. */
export const replicaCases: Cases = {
  inputs: [{ self: 'gossip@n1', seed: 1 }],
  events: [{ type: 'gossip.peers', peers: [] }],
};
