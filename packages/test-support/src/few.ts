import { TestRunner } from 'vitest';

/**
 * Whether the run includes the tests with the tag `release`, as `npm run test:release` and `npm run test:all` do.
 * A file that reads it needs the tag `longer`.
 */
export const isRelease = TestRunner.matchesTags(['exhaustive', 'release']);

const isExhaustive = isRelease || TestRunner.matchesTags(['exhaustive']);

/** Returns the first few cases of a test under `npm test`, and otherwise all of them. */
export const few = <T>(cases: readonly T[], count = 1): readonly T[] => (isExhaustive ? cases : cases.slice(0, count));

/** Returns the first few cases of a test, unless `isRelease`. A file that calls it needs the tag `longer`. */
export const sample = <T>(cases: readonly T[], count = 1): readonly T[] => (isRelease ? cases : cases.slice(0, count));

/** Options for a property test. `npm test` does a fifth of the runs, with a fixed seed. Other suites use a new seed. */
export const fewRuns = (numRuns: number): { readonly numRuns: number; readonly seed?: number } =>
  isExhaustive ? { numRuns } : { numRuns: Math.ceil(numRuns / 5), seed: 1 };
