import { isPlainObject } from '@synod/protocol/internal';

/** Maximum nesting depth to compare. */
const MAX_DEPTH = 2;

/**
 * Returns the changed paths of a context, with the new length for arrays. The search prefers values that change different paths, such as
 * each field of a form.
 */
export function changedContextPaths(before: unknown, after: unknown, name = '', depth = MAX_DEPTH): readonly string[] {
  if (Object.is(before, after)) return [];
  if (Array.isArray(after)) return [`${name}:${after.length}`];
  if (depth === 0 || !isPlainObject(before) || !isPlainObject(after)) return [name];
  return Object.keys(after).flatMap((key) => changedContextPaths(before[key], after[key], `${name}.${key}`, depth - 1));
}
