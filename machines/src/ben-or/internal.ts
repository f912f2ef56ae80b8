// For Synod's other packages. This entry is not published.

export type { Coin } from './context.ts';
export { type BenOrEmitted, BITS, type Bit, type Vote } from './messages.ts';
export { consensusCluster, splitInitialValues } from './verify/cluster.ts';
export { deterministicConfiguration } from './verify/model.ts';
export { decides, safety } from './verify/properties.ts';
