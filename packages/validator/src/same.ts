import { truncateText } from '@synod/protocol/internal/trace';
import { type Equality, firstDifference, isObject } from '@synod/protocol/internal/values';

/** JSON has no undefined: it writes null in its place. */
const AS_JSON: Equality = { hasFields: isObject, isSame: (a, b) => (a ?? null) === (b ?? null) };

/** Whether two values of plain JSON are equal. A null in `a` also matches a field that `b` lacks. */
export const sameJson = (a: unknown, b: unknown): boolean => firstDifference(a, b, AS_JSON) === undefined;

/** Where two plain JSON values first differ. Its path reads `entries.0.term`, and begins with `within`. */
export function jsonDifference(a: unknown, b: unknown, ...within: readonly string[]) {
  const found = firstDifference(a, b, AS_JSON);
  return found && { ...found, path: [...within, ...found.path].join('.') };
}

/** A value as a short text. */
export const shortValueText = (value: unknown, most = 160): string =>
  truncateText(value === undefined ? 'nothing' : typeof value === 'string' ? value : JSON.stringify(value), most);
