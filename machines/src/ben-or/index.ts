export type { BenOrContext, BenOrInput, Coin } from './context.ts';
export * from './deprecated.ts';
export { benOr } from './machine.ts';
export { type BenOrEmitted, type BenOrEvent, type BenOrMessage, BITS, type Bit, type Vote } from './messages.ts';
export { consensusCluster, splitInitialValues } from './verify/cluster.ts';
export { deterministicConfiguration } from './verify/model.ts';
export { decides, safety } from './verify/properties.ts';
export { specification } from './verify/specification.ts';
