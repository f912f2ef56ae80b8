export type { CausalContext, CausalInput, Delivered } from './context.ts';
export { causal } from './machine.ts';
export type { CausalEvent, CausalMessage } from './messages.ts';
export { specification } from './verify/specification.ts';
