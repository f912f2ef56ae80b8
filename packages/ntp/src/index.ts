export { type DisciplinedClock, disciplinedClock } from './clock.ts';
export type { ClockOptions } from './options.ts';
