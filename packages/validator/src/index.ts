export { type ValidateOptions, validate } from './operator.ts';
export { openTrace } from './trace/read.ts';
export type { TraceVerdict } from './verdict.ts';
