import { TestRunner } from 'vitest';

/** Whether tests run their long versions. Only `npm test` runs the short ones. */
export const isExhaustive = TestRunner.matchesTags(['exhaustive']);

/** The seed of all property tests. `.ci/run all` and `npm run fuzz` draw a new one, and print it. */
export const SEED = Number(process.env.FUZZ_SEED ?? 1);

/** Returns the first few cases of a test under `npm test`, and otherwise all of them. */
export const few = <T>(cases: readonly T[], count = 1): readonly T[] => (isExhaustive ? cases : cases.slice(0, count));

/** Options for a property test. `npm test` does a fifth of the runs. */
export const fewRuns = (numRuns: number): { readonly numRuns: number; readonly seed: number } => ({
  numRuns: isExhaustive ? numRuns : Math.ceil(numRuns / 5),
  seed: SEED,
});
