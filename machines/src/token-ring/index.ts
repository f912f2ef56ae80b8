export type { MutexInput } from '../_shared/mutual-exclusion/embedder.ts';
export type { Granted, MutexContext } from './context.ts';
export { mutex } from './machine.ts';
export type { MutexEvent, MutexMessage } from './messages.ts';
export { specification } from './verify/specification.ts';
