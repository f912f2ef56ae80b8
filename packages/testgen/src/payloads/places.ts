import { isPlainObject } from '@synod/protocol';

/** Objects within objects are looked into so deep. */
const DEEP = 2;

/**
 * Where a context is changed: names of fields, keys within them, and how long lists have become. Values that change other places are worth
 * trying before others: each voter's vote, each field of a form.
 */
export function placesChanged(before: unknown, after: unknown, name = '', depth = DEEP): readonly string[] {
  if (Object.is(before, after)) return [];
  if (Array.isArray(after)) return [`${name}:${after.length}`];
  if (depth === 0 || !isPlainObject(before) || !isPlainObject(after)) return [name];
  return Object.keys(after).flatMap((key) => placesChanged(before[key], after[key], `${name}.${key}`, depth - 1));
}
