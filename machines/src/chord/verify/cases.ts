import type { Cases } from '@synod/protocol/internal/verify';

const common = { seed: 1, ids: { n8: 8, n32: 32 }, bits: 6, stabilizeMs: 100 };
const item = { key: 'key', value: 0, version: 1 };

/** Cases for generated tests: expected answers, an early merge, and a join that times out. */
export const nodeCases: Cases = {
  inputs: [
    { ...common, self: 'chord@n8', founders: ['n8', 'n32'], items: [item], mergeMs: 70, timeoutMs: 5_000 },
    { ...common, self: 'chord@n8', founders: ['n32'], timeoutMs: 50 },
  ],
  events: [
    { type: 'Found', from: 'chord@n32', lookup: 'finger', id: '09', ownerId: '20' },
    { type: 'Taken', from: 'chord@n32', receipts: [{ key: item.key, version: 1, moves: 1 }] },
  ],
};
