import { isPlainObject } from '@synod/protocol/internal';

/** Maximum nesting depth to compare. */
const MAX_DEPTH = 2;

/**
 * Adds the changed paths of a context to `paths`, with the new length for arrays. The search prefers values that change different paths, such as
 * each field of a form.
 */
export function changedContextPaths(
  before: unknown,
  after: unknown,
  paths: string[] = [],
  name = '',
  depth = MAX_DEPTH,
): readonly string[] {
  if (Object.is(before, after)) return paths;
  if (Array.isArray(after)) paths.push(`${name}:${after.length}`);
  else if (depth === 0 || !isPlainObject(before) || !isPlainObject(after)) paths.push(name);
  else
    for (const key in after)
      if (before[key] !== after[key]) changedContextPaths(before[key], after[key], paths, `${name}.${key}`, depth - 1);
  return paths;
}
