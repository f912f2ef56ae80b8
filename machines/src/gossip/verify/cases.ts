import type { Cases } from '@synod/protocol/internal';

/** Cases for generated tests: a replica without peers, and one that loses its last peer. */
export const replicaCases: Cases = {
  inputs: [{ self: 'gossip@n1', seed: 1 }],
  events: [{ type: 'gossip.peers', peers: [] }],
};
