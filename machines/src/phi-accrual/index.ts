export { type PhiContext, type PhiInput, type PhiSettings, phi, silenceUntil } from './context.ts';
export type * from './deprecated.ts';
export { phiMachine } from './machine.ts';
export { deviationsUntil, estimateOf, type IntervalEstimate, phiOf, silenceOf, type TailDistribution } from './phi.ts';
export { phiProtocol } from './protocol.ts';
export type { PhiEmitted } from './rules.ts';
export { specification } from './verify/specification.ts';
