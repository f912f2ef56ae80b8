import { isPlainObject } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';

export type Fields = Readonly<Record<string, unknown>>;

/** Returns the fields of a plain object. Other values have none. */
export const fieldsOf = (value: unknown): Fields => (isPlainObject(value) ? value : {});

/** Whether a value has content: it is a collection with items, an object with such a field, or another truthy value. */
export function isFilled(value: unknown, depth = 3): boolean {
  if (isMap(value) || isSet(value)) return value.size > 0;
  if (Array.isArray(value)) return value.length > 0;
  if (isPlainObject(value) && depth > 0) return Object.values(value).some((part) => isFilled(part, depth - 1));
  return Boolean(value);
}
