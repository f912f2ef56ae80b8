import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { isIdentifier, isObject, stringLiteral } from '@synod/protocol/internal/values';
import { decodeFieldName, isTaggedValue } from './values.ts';

/** Whether a value looks like a random id or a timestamp. A numbered name, like `address1` or `sku-1234`, does not. */
export function looksGenerated(value: unknown): boolean {
  if (typeof value !== 'string') return typeof value === 'number' && value >= 1e9;
  const words = value.match(/[\w-]{6,}/g) ?? [];
  return words.some((word) => /\d[a-z]|\d{10}/i.test(word) || (word.length === 21 && /[A-Z].*[A-Z].*[A-Z]/.test(word)));
}

export const RANDOM_UUID = /[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}/gi;

const ID_FIELD = /^_?(id|uu?id|key)s?$|(Id|ID|_id|Key)s?$/;

/** Whether a value looks like a random id. Unlike two timestamps, two such ids are not equal by coincidence. */
export const looksRandom = (value: unknown): boolean =>
  typeof value === 'string' && looksGenerated(value) && !/\d:\d|^\d+$/.test(value);

const mayBeId = (value: unknown, field: string): boolean =>
  ID_FIELD.test(field) ? looksGenerated(value) || (typeof value === 'string' && value.length >= 5) : looksRandom(value);

/** Whether the clock or random numbers may have produced a value. Only a second replay can tell. */
export function mayVary(value: unknown, field: string): boolean {
  if (looksGenerated(value) || mayBeId(value, field)) return true;
  if (typeof value === 'string') return /^(?=.*\d)[\w-]{6,}$|^[\w-]{21}$|\d[:/]\d|^x:\d/.test(value);
  if (typeof value !== 'number') return false;
  // The digits of a rounding error, as in 0.1 + 0.2, are the same in each run.
  return /\d{10}/.test(String(Number(value.toPrecision(14)))) || /elapsed|duration|latency/i.test(field);
}

export const fieldCode = (holder: string, name: string): string =>
  isIdentifier(name) ? `${holder}.${name}` : `${holder}[${stringLiteral(name)}]`;

/** The code that reads an object's field. A field with a generated or hidden name is found by its position. */
export const entryCode = (holder: string, name: string, at: number): string =>
  looksGenerated(name) || name.includes(SECRET_PLACEHOLDER)
    ? `Object.values(${holder})[${at}]`
    : fieldCode(holder, name);

/**
 * Yields the values and keys that may vary in a recorded value, with the code that reads each. `code` reads the whole.
 */
export function* placesIn(
  value: unknown,
  code: string,
  field = '',
): Generator<readonly [value: unknown, code: string, mayBeId: boolean]> {
  if (Array.isArray(value)) for (const [at, item] of value.entries()) yield* placesIn(item, `${code}[${at}]`, field);
  else if (!isObject(value)) {
    if (mayVary(value, field)) yield [value, code, mayBeId(value, field)];
  } else if (!isTaggedValue(value))
    for (const [at, [key, inner]] of Object.entries(value).entries()) {
      if (looksGenerated(key)) yield [key, `Object.keys(${code})[${at}]`, true];
      yield* placesIn(inner, entryCode(code, decodeFieldName(key), at), key);
    }
  else if (value.$ === 'map') yield* placesIn(value.entries, `[...${code}]`);
  else if (value.$ === 'list') yield* placesIn(value.items, `[...${code}]`);
  else if (value.$ === 'date' || value.$ === 'temporal') yield [value.text, `${code}.toJSON()`, false];
}

/** The possible ids in a recorded value, with the code that reads the first occurrence of each. */
export const idsIn = (value: unknown, code: string): ReadonlyMap<unknown, string> =>
  new Map([...placesIn(value, code)].reverse().flatMap(([id, place, isId]) => (isId ? [[id, place] as const] : [])));
