export { ModelBrowser } from './browse.ts';
export { check, checkAsync } from './check.ts';
export type { Counterexample } from './counterexample.ts';
export type { CheckOptions } from './options.ts';
export { recheck } from './recheck.ts';
export type { CheckResult } from './result.ts';
