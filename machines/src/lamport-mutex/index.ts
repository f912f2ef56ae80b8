export { type Granted, type MutexContext, type MutexInput, mutex } from './machine.ts';
export type { MutexEvent, MutexMessage } from './messages.ts';
export { specification } from './verify/specification.ts';
