// msgpackr writes a date as text, unless it is an instance of the class that was `Date` when the library loaded. It
// writes the Maps, Sets and bytes of another realm as plain objects.

import {
  isBytes,
  isDate,
  isMap,
  isPlainDate,
  isPlainObject,
  isSet,
  localPrototypeOf,
} from '@synod/statechart/internal';

/**
 * Copies plain data, Maps and Sets into this realm, and gives their dates the class `type`.
 * Shared objects stay shared.
 */
export function withDatesOf(type: DateConstructor, value: unknown, copies = new Map<object, unknown>()): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (copies.has(value)) return copies.get(value);
  const copyOf = (part: unknown) => withDatesOf(type, part, copies);
  const remember = <T>(copy: T): T => {
    copies.set(value, copy);
    return copy;
  };
  const isForeign = !(value instanceof Object);
  if (isPlainDate(value) || (isForeign && isDate(value))) return remember(new type(value));
  if (isBytes(value)) return value instanceof Uint8Array ? value : remember(new Uint8Array(value));
  const prototype = localPrototypeOf(value);
  if (isMap(value) && (isForeign || prototype === Map.prototype)) {
    const map = remember(new Map());
    for (const [key, item] of value) map.set(copyOf(key), copyOf(item));
    return map;
  }
  if (isSet(value) && (isForeign || prototype === Set.prototype)) {
    const set = remember(new Set());
    for (const item of value) set.add(copyOf(item));
    return set;
  }
  if (prototype !== Array.prototype && !isPlainObject(value)) return value;
  const copy = remember(Array.isArray(value) ? Object.assign(Object(new Array(value.length)), value) : { ...value });
  if (prototype === null) Object.setPrototypeOf(copy, null);
  for (const key of Object.keys(copy)) copy[key] = copyOf(copy[key]);
  return copy;
}
