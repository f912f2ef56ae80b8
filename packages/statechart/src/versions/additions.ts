import { isDate } from '../base/dates.ts';
import { isMap, isSet } from '../base/realms.ts';
import { without } from '../values/context-parts.ts';
import type { Fields } from '../values/storable.ts';

// Old instances trust the `adds` of a migration, and show its result to their `view`. So each restore verifies it.

const typeOf = (value: unknown): string => Object.prototype.toString.call(value);

const fieldsOf = (value: unknown): Fields => Object(isMap(value) || isSet(value) ? [...value] : value);

/** The first key under which two containers differ. */
function changedKey(a: unknown, b: unknown): string | undefined {
  const left = fieldsOf(a);
  const right = fieldsOf(b);
  return Object.keys({ ...left, ...right }).find(
    (key) => Object.hasOwn(left, key) !== Object.hasOwn(right, key) || !isEqual(left[key], right[key]),
  );
}

/** Unlike `isSame`, it tells `[]` from `{}`, and a missing field from an undefined one. */
function isEqual(a: unknown, b: unknown): boolean {
  if (typeOf(a) !== typeOf(b)) return false;
  if (isDate(a)) return Object.is(Number(a), Number(b));
  return typeof a === 'object' && a !== null ? changedKey(a, b) === undefined : Object.is(a, b);
}

/** Throws if a context already has a path of `adds`. An old instance may rely on that field, and would not get it. */
export function checkFieldsAreNew(context: unknown, adds: readonly string[], version: number): void {
  for (const path of adds) {
    const found: unknown[] = [];
    without(context, [path], found);
    if (found.length > 0)
      throw new Error(`migrate.${version} names "${path}" in "adds", but the context has it already; remove "adds"`);
  }
}

/** Throws unless a context is unchanged. Both are in their stored form, and `after` lacks the paths of `adds`. */
export function checkRestIsUnchanged(before: unknown, after: unknown, version: number): void {
  const field = changedKey(before, after);
  if (field !== undefined)
    throw new Error(
      `migrate.${version} has "adds", but also changes the context field "${field}"; name each new path in "adds", or remove "adds"`,
    );
}
