export { type DisciplinedClock, disciplinedClock } from './clock.ts';
export * from './deprecated.ts';
export type { ClockOptions } from './options.ts';
