export { type LogOptions, LogValidator, type LogVerdict } from './log-validator.ts';
export { parseMapping, rejectUnfilledPlaceholders } from './mapping.ts';
export type { LogMapping } from './observation.ts';
