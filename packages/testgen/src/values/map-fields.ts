import { isPlainObject } from '@synod/protocol/internal/values';
import { isError, isMap, isSet } from '@synod/statechart/internal';

/** Maps an array's items or an object's fields into a plain copy. Returns the value itself if none changes. */
export function mapFields(value: object, map: (part: unknown) => unknown): object {
  if (Array.isArray(value)) {
    const items = value.map((item) => map(item));
    return items.every((item, at) => Object.is(item, value[at])) ? value : items;
  }
  const entries = Object.entries(value);
  const changed = entries
    .map(([key, part]) => [key, map(part)])
    .filter(([, part], at) => !Object.is(part, entries[at]?.[1]));
  return changed.length === 0 ? value : { ...value, ...Object.fromEntries(changed) };
}

/** Copies a value with other texts. `name` is that of the nearest field. */
export function mapTexts<T>(value: T, map: (text: string, name: string) => unknown, name = ''): T {
  const inner = (part: unknown, key: unknown = name) => mapTexts(part, map, typeof key === 'string' ? key : name);
  if (typeof value === 'string') return map(value, name) as T;
  if (Array.isArray(value)) return value.map((item) => inner(item)) as T;
  if (isSet(value)) return new Set([...value].map((item) => inner(item))) as T;
  if (isMap(value)) return new Map([...value].map(([key, item]) => [key, inner(item, key)])) as T;
  if (isError(value)) map(value.message, 'message');
  if (!isPlainObject(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inner(item, key)])) as T;
}
