import { compareVectors, type VectorClock } from './vector.ts';

/**
 * A version vector: how many updates of each replica a copy contains. `vectorTick` counts an update, `vectorMerge`
 * joins two copies, and `compareVectors` tells whether one copy replaces the other (`before`) or both have changed
 * (`concurrent`).
 * Parker and others, *Detection of Mutual Inconsistency in Distributed Systems* (1983).
 */
export type VersionVector = VectorClock;

/**
 * Returns the copies that no other copy supersedes. Several results mean a conflict. Among equal versions, the first is
 * kept.
 */
export function latestVersions<T>(copies: readonly T[], versionOf: (copy: T) => VersionVector): T[] {
  return copies.filter((copy, at) =>
    copies.every((other, index) => {
      const order = compareVectors(versionOf(copy), versionOf(other));
      return order !== 'before' && (order !== 'equal' || at <= index);
    }),
  );
}
