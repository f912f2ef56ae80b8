import { Sequence, SynodError } from '@synod/protocol';
import { isBytes, isDate, isMap, isSet, localPrototypeOf } from '@synod/statechart/internal';

// Encodes Maps, Sets, Dates, bigints and Sequences as plain data, which the wire format accepts.

/** The field that holds the original type of an encoded value. */
const KIND = 'synod$$kind';

const MAX_DEPTH = 400;

/** @throws SynodError `NOT_SERIALISABLE`, with the path of the unsupported value. */
export function toPlain(value: unknown, place: string, depth = 0): unknown {
  if (typeof value === 'bigint') return { [KIND]: 'bigint', value: String(value) };
  if (typeof value === 'function' || typeof value === 'symbol') throw refused(place, `a ${typeof value}`);
  if (typeof value === 'string' && !value.isWellFormed()) throw refused(place, 'text with half a surrogate pair');
  if (typeof value !== 'object' || value === null) return value;
  if (depth > MAX_DEPTH) throw refused(place, `a value that contains itself or has more than ${MAX_DEPTH} levels`);
  const all = (items: Iterable<unknown>) =>
    Array.from(items, (item, at) => toPlain(item, `${place}[${at}]`, depth + 1));
  if (Array.isArray(value)) return all(value);
  if (isBytes(value)) return new Uint8Array(value);
  if (isDate(value)) return { [KIND]: 'Date', value: value.getTime() };
  if (isMap(value)) return { [KIND]: 'Map', value: all(value) };
  if (isSet(value)) return { [KIND]: 'Set', value: all(value) };
  if (value instanceof Sequence) return { [KIND]: 'Sequence', value: all(value), start: value.start };
  const prototype: unknown = localPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null)
    throw refused(place, `an instance of ${value.constructor?.name || 'a class'}`);
  const fields = Object.entries(value).map(([key, inner]) => {
    if (key === '__proto__' || !key.isWellFormed()) throw refused(place, 'a field whose name cannot be stored');
    return [key, toPlain(inner, `${place}.${key}`, depth + 1)];
  });
  return Object.fromEntries(fields);
}

/** The inverse of `toPlain`. */
export function fromPlain(plain: unknown): unknown {
  if (typeof plain !== 'object' || plain === null || isBytes(plain)) return plain;
  if (Array.isArray(plain)) return plain.map(fromPlain);
  const { [KIND]: kind, value, start } = plain as Readonly<Record<string, unknown>>;
  if (kind === 'bigint') return BigInt(value as string);
  if (kind === 'Date') return new Date(value as number);
  if (kind === 'Map') return new Map(fromPlain(value) as [unknown, unknown][]);
  if (kind === 'Set') return new Set(fromPlain(value) as unknown[]);
  if (kind === 'Sequence') return Sequence.from(fromPlain(value) as unknown[], start as number);
  return Object.fromEntries(Object.entries(plain).map(([key, inner]) => [key, fromPlain(inner)]));
}

const refused = (place: string, what: string): SynodError =>
  new SynodError(
    'NOT_SERIALISABLE',
    `A snapshot cannot hold ${place.slice(0, 200)}, because it is ${what}; use plain objects, Maps or Sets.`,
    { details: { place: place.slice(0, 200) } },
  );
