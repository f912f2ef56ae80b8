// msgpackr writes a date as text, unless it is an instance of the class that was `Date` when the library loaded.

import { isDate, isPlainDate } from '@synod/statechart/internal';

/** Refuses the dates of other realms, which msgpackr does not recognise. */
export const isPackableDate = (value: object): boolean => value instanceof Object && isDate(value);

/** Copies plain data, Maps and Sets, and gives their dates the class `type`. Shared objects stay shared. */
export function withDatesOf(type: DateConstructor, value: unknown, copies = new Map<object, unknown>()): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (!copies.has(value)) copies.set(value, copyWithDates(type, value, copies));
  return copies.get(value);
}

function copyWithDates(type: DateConstructor, value: object, copies: Map<object, unknown>): unknown {
  if (isPlainDate(value)) return new type(value);
  const copyOf = <T>(part: T) => withDatesOf(type, part, copies) as T;
  if (value.constructor === Map) return new Map(copyOf([...(value as Map<unknown, unknown>)]));
  if (value.constructor === Set) return new Set(copyOf([...(value as Set<unknown>)]));
  if (value.constructor !== Array && value.constructor !== Object) return value;
  const copy: Record<string, unknown> = Array.isArray(value) ? Object.assign(Object([]), value) : { ...value };
  for (const key of Object.keys(copy)) copy[key] = copyOf(copy[key]);
  return copy;
}
