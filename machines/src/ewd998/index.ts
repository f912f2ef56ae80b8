export { type SafraContext, type SafraInput, safra, type Terminated } from './machine.ts';
export type { SafraEvent, SafraMessage } from './messages.ts';
export { specification } from './verify/specification.ts';
