import type { EntityState, RevisionRange } from './state.ts';

// A refused event raises the revision, because its request is recorded. A precondition must not count that.

/** Each undone step adds a range. A revision in a forgotten range counts as changed. */
const MAX_RANGES = 16;

/** Any other step outdates the stored ranges by raising the revision. */
function rangesOf({ sameRevisions, revision }: EntityState): readonly RevisionRange[] {
  return sameRevisions?.at(-1)?.[1] === revision ? sameRevisions : [[revision, revision]];
}

export const isUnchangedSince = (state: EntityState, revision: number): boolean =>
  rangesOf(state).some(([first, last]) => first <= revision && revision <= last);

/** The field `sameRevisions` of an entity that is the same at `revision` as it was `before`. */
export function sameRevisionsAt(revision: number, before: EntityState): readonly RevisionRange[] {
  const ranges = rangesOf(before);
  const [first, last] = ranges.at(-1) as RevisionRange;
  if (revision === last + 1) return ranges.with(-1, [first, revision]);
  return [...ranges.slice(1 - MAX_RANGES), [revision, revision]];
}
