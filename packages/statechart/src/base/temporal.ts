import { isDate } from './dates.ts';

// The values of Temporal. They have no fields, never change, and are restored from their text.

export const TEMPORAL_TYPES = [
  'Instant',
  'ZonedDateTime',
  'PlainDate',
  'PlainTime',
  'PlainDateTime',
  'PlainYearMonth',
  'PlainMonthDay',
  'Duration',
] as const;

export type TemporalType = (typeof TEMPORAL_TYPES)[number];

/** A `Date`, a `Temporal.Instant`, a `Temporal.ZonedDateTime`, or milliseconds since 1970. */
export type PointInTime = Date | number | { readonly epochMilliseconds: number };

/** Any value of Temporal. An app needs no declarations of Temporal for this type. */
export type TemporalValue = { readonly [Symbol.toStringTag]: `Temporal.${TemporalType}` };

const TYPES_BY_TAG = new Map<unknown, TemporalType>(TEMPORAL_TYPES.map((type) => [`Temporal.${type}`, type]));

export const isTemporalType = (name: unknown): name is TemporalType => TEMPORAL_TYPES.includes(name as never);

/** The type of a Temporal value of any realm or polyfill. Undefined for all other values. It calls no getter. */
export function temporalTypeOf(value: unknown): TemporalType | undefined {
  const prototype = typeof value === 'object' && value !== null && Object.getPrototypeOf(value);
  if (!prototype || prototype === Object.prototype) return undefined;
  return TYPES_BY_TAG.get(Object.getOwnPropertyDescriptor(prototype, Symbol.toStringTag)?.value);
}

export const isTemporal = (value: unknown): boolean => temporalTypeOf(value) !== undefined;

/** A text that only equal Temporal values share. Undefined for all other values. */
export const temporalKeyOf = (value: unknown): string | undefined => temporalTypeOf(value)?.concat(`(${value})`);

/**
 * Restores a Temporal value from its text. Where the platform lacks Temporal, the result has only `toString` and
 * `toJSON`, and is stored and sent as the real value is.
 * @throws if the type or the text is invalid.
 */
export function temporalFrom(type: unknown, text: unknown): object {
  if (!isTemporalType(type) || typeof text !== 'string') throw new TypeError('A Temporal value is damaged.');
  const maker = Reflect.get(globalThis, 'Temporal')?.[type] as { from(text: string, options?: object): object };
  const toText = () => text;
  if (!maker) return Object.create({ [Symbol.toStringTag]: `Temporal.${type}`, toString: toText, toJSON: toText });
  try {
    return maker.from(text);
  } catch {
    // The rules of a zone can change while a value is stored. The value then keeps its instant.
    return maker.from(text, { offset: 'use' });
  }
}

/** The value of a type at the start of a day in UTC, such as `2030-01-01`. A duration gets `days`. */
export const temporalOn = (type: TemporalType, day: string, days: number): object =>
  temporalFrom(type, type === 'Duration' ? `P${days}D` : `${day}T00:00+00:00[UTC]`);

/** Converts a `PointInTime` to milliseconds since 1970, and returns any other value as it is. */
export function millisecondsOf(value: unknown): unknown {
  if (isDate(value)) return value.getTime();
  return isTemporal(value) ? (Object(value).epochMilliseconds ?? value) : value;
}
