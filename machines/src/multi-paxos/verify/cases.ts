import type { Cases } from '@synod/protocol/internal/verify';

const self = 'multi-paxos@n1';
const peer = 'multi-paxos@n2';
const foreign = { ballot: { round: 1, proposer: peer }, from: peer };

/** Cases for generated tests: a replica that is its own majority, and an Accept that tells of a chosen slot. */
export const replicaCases: Cases = {
  inputs: [{ self, seed: 1, peers: [] }],
  events: [1, 2].map((slot) => ({
    type: 'Accept',
    ...foreign,
    slot,
    entry: { kind: 'noop' },
    chosenThrough: slot - 1,
  })),
};
