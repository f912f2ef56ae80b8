import type { Cases } from '@synod/protocol/internal/verify';

const self = 'recorder@n1';
const peer = 'recorder@n2';
const snapshot = { snapshot: 'first', members: [self, peer] };

/**
 * Inputs and events for generated tests. Only the runtime hosts the recorder, so no model or simulation supplies them.
 */
export const recorderCases: Cases = {
  inputs: [{ self, seed: 1 }],
  events: [
    { type: 'snapshot.begin', ...snapshot },
    { type: 'Marker', from: peer, ...snapshot },
    { type: 'snapshot.message', peer, message: { type: 'Note' } },
    { type: 'snapshot.end', snapshot: 'first' },
  ],
};

const over = { snapshot: 'over', members: ['process@n1', 'process@n2'] };

/** Cases for generated tests: a snapshot that begins again after its end. */
export const processCases: Cases = {
  events: [
    { type: 'snapshot.end', snapshot: 'over' },
    { type: 'snapshot.begin', ...over },
    { type: 'Marker', from: 'process@n2', ...over },
  ],
};
