/// <reference lib="es2024.string" />
import { localPrototypeOf, SynodError } from '@synod/statechart/internal';
import { isName } from '../define/address.ts';

/** Maximum nesting depth of plain data. Deeper nesting is treated as a cycle. */
export const MAX_DEPTH = 64;

/** The description and path of a value that serialisation would lose or change. */
interface Loss {
  readonly what: string;
  readonly path: string;
}

/**
 * Checks that `value` survives serialisation unchanged: null, undefined, booleans, numbers, well-formed strings,
 * `Uint8Array`s, and arrays and plain objects of these. There are two exceptions: −0 arrives as 0, and an object
 * without a prototype as an ordinary object.
 * @throws SynodError `NOT_SERIALISABLE` with the path of the first part that would be lost or changed.
 */
export function checkSerialisable(value: unknown, place: string): void {
  const loss = lossIn(value, 0);
  if (!loss) return;
  throw new SynodError(
    'NOT_SERIALISABLE',
    `Cannot send ${(place + loss.path).slice(0, 200)}, because it is or contains ${loss.what}; use only plain objects, arrays, strings, numbers, booleans, null and Uint8Array.`,
  );
}

/** Whether `checkSerialisable` accepts the value. */
export const isPlainData = (value: unknown): boolean => lossIn(value, 0) === undefined;

function lossIn(value: unknown, depth: number): Loss | undefined {
  switch (typeof value) {
    case 'string':
      return value.isWellFormed() ? undefined : loss('text with half a surrogate pair');
    case 'number':
    case 'boolean':
    case 'undefined':
      return undefined;
    case 'object':
      return value === null ? undefined : lossInObject(value, depth + 1);
    default:
      return loss(`a ${typeof value}`);
  }
}

function lossInObject(value: object, depth: number): Loss | undefined {
  if (depth > MAX_DEPTH) return loss(`something nested deeper than ${MAX_DEPTH}, or a cycle,`);
  const prototype: unknown = localPrototypeOf(value);
  if (Array.isArray(value) && prototype === Array.prototype) return lossInArray(value, depth);
  if (prototype === Object.prototype || prototype === null) return lossInFields(value as Fields, depth);
  return prototype === Uint8Array.prototype ? undefined : loss(`an instance of ${className(prototype)}`);
}

function lossInArray(value: readonly unknown[], depth: number): Loss | undefined {
  for (let index = 0; index < value.length; index++) {
    if (value[index] === undefined && !(index in value)) return loss('a hole', `[${index}]`);
    const inner = lossIn(value[index], depth);
    if (inner) return loss(inner.what, `[]${inner.path}`);
  }
  return undefined;
}

type Fields = Readonly<Record<string, unknown>>;

function lossInFields(value: Fields, depth: number): Loss | undefined {
  if (Object.getOwnPropertySymbols(value).length > 0) return loss('a property named by a symbol');
  for (const key of Object.keys(value)) {
    if (key === '__proto__') return loss('a property named "__proto__"');
    if (!key.isWellFormed()) return loss('a property name with half a surrogate pair');
    const inner = lossIn(value[key], depth);
    if (inner) return typeof value[key] === 'object' && isName(key) ? loss(inner.what, `.${key}${inner.path}`) : inner;
  }
  return undefined;
}

const loss = (what: string, path = ''): Loss => ({ what, path });

const className = (prototype: unknown): string => {
  const name = (prototype as { constructor?: { name?: unknown } } | null)?.constructor?.name;
  return typeof name === 'string' && name ? name : 'a class';
};
