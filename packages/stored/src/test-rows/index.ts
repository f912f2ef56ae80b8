export { testRows } from './test-rows.ts';
export type { TestRowsOptions } from './types.ts';
