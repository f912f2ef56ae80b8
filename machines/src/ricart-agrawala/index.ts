export type { Granted, MutexInput } from '../_shared/mutual-exclusion/embedder.ts';
export { type MutexContext, mutex } from './machine.ts';
export type { MutexEvent, MutexMessage } from './messages.ts';
export { specification } from './verify/specification.ts';
