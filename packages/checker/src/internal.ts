// For Synod's other packages. This entry is not published.

export type { ModelRun } from './browse.ts';
export { configurationOfSearch } from './draws.ts';
export { type ActorStep, type ExploredRun, Explorer, type RunStep } from './explore.ts';
export type { CheckProgress } from './options.ts';
export type { RecheckOptions } from './recheck.ts';
export { ASSERTIONS, type PropertyResult, TIME_STANDS_STILL } from './result.ts';
