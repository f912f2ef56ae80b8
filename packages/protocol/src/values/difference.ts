import { canonical } from './canonical.ts';
import { isPlain } from './plain.ts';

type Fields = Readonly<Record<string, unknown>>;

/** The path at which two values differ, with both values at that path. */
export interface Difference {
  /** Empty if the values differ at the top level. */
  readonly path: readonly string[];
  readonly a: unknown;
  readonly b: unknown;
}

/** How `firstDifference` compares values. */
export interface Equality {
  /** Whether a value is compared field by field. */
  readonly hasFields: (value: unknown) => value is Fields;
  /** Compares all other values. */
  readonly isSame: (a: unknown, b: unknown) => boolean;
}

/** Equality by value, as `canonical` defines it. */
export const BY_VALUE: Equality = { hasFields: isPlain, isSame: (a, b) => canonical(a) === canonical(b) };

/** Finds where two values first differ, in the order of the fields of `a`. Undefined fields count as absent. */
export function firstDifference(a: unknown, b: unknown, equality: Equality): Difference | undefined {
  if (Object.is(a, b)) return undefined;
  if (!equality.hasFields(a) || !equality.hasFields(b) || Array.isArray(a) !== Array.isArray(b))
    return equality.isSame(a, b) ? undefined : { path: [], a, b };
  for (const key of Object.keys(a)) {
    const found = firstDifference(a[key], own(b, key), equality);
    if (found) return { ...found, path: [key, ...found.path] };
  }
  for (const key of Object.keys(b))
    if (!Object.hasOwn(a, key) && b[key] !== undefined) return { path: [key], a: undefined, b: b[key] };
  return Array.isArray(a) && a.length !== b.length ? { path: [], a, b } : undefined;
}

/** Reads only own properties, because a field may have the name of an inherited one, such as `constructor`. */
const own = (fields: Fields, key: string): unknown => (Object.hasOwn(fields, key) ? fields[key] : undefined);
