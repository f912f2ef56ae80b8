// Compares a value with the shape of its type. The compiler compares each shape with that type.

import { adviceFor, isPlainObject, type Places } from '@synod/statechart/internal';

const isObject = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

/** The checker keeps a count in 32 bits. */
const MAX_COUNT = 2 ** 31 - 1;

/** For each kind of value: its description, and its test. */
const LEAVES = {
  function: ['a function', (value) => typeof value === 'function'],
  boolean: ['true or false', (value) => typeof value === 'boolean'],
  string: ['a string', (value) => typeof value === 'string'],
  number: ['a number of at least 0', (value) => typeof value === 'number' && value >= 0],
  count: [
    `an integer from 0 to ${MAX_COUNT}`,
    (value) => Number.isInteger(value) && (value as number) >= 0 && (value as number) <= MAX_COUNT,
  ],
  event: ['an object with a "type"', (value) => isObject(value) && typeof value.type === 'string'],
  any: ['any value', () => true],
} as const satisfies Record<string, readonly [string, (value: unknown) => boolean]>;

interface AnyObjectShape {
  readonly fields: Readonly<Record<string, AnyShape>>;
  readonly needs?: readonly string[];
}

type AnyShape = keyof typeof LEAVES | { readonly oneOf: object } | { readonly each: AnyShape } | AnyObjectShape;

export interface ObjectShape<T> {
  readonly fields: { readonly [Key in Exclude<keyof T, 'toLocaleString'>]-?: Shape<Exclude<T[Key], undefined>> };
  /** The fields that have no default. */
  readonly needs?: readonly (keyof T & string)[];
}

type Shape<T> = unknown extends T
  ? 'any'
  : [T] extends [(...parameters: never[]) => unknown]
    ? 'function'
    : [T] extends [boolean]
      ? 'boolean'
      : [T] extends [number]
        ? 'count' | 'number'
        : [T] extends [string]
          ? 'string' | { readonly oneOf: Readonly<Record<T, true>> }
          : [T] extends [readonly (infer Item)[]]
            ? { readonly each: Shape<Item> }
            : [keyof T] extends [never]
              ? 'any'
              : [keyof T, 'type'] extends ['type', keyof T]
                ? 'event'
                : ObjectShape<T>;

export interface Mismatch {
  /** Such as `network.order`, or `members[].role` for any member. */
  readonly path: string;
  /** The mistake and its remedy, as the rest of a sentence about the path. It never contains the value. */
  readonly text: string;
}

/** The names of the fields of each object within a shape, by its path. */
export function namesByPath(shape: AnyShape, path = ''): readonly (readonly [path: string, names: string])[] {
  if (typeof shape === 'string' || 'oneOf' in shape) return [];
  if ('each' in shape) return namesByPath(shape.each, `${path}[]`);
  const below = Object.entries(shape.fields).flatMap(([key, field]) => namesByPath(field, pathOf(path, key)));
  return [[path, Object.keys(shape.fields).join(' ')], ...below];
}

const pathOf = (path: string, key: string): string => (path ? `${path}.${key}` : key);

/** Returns the first mismatch at each path. `places` has the names to suggest for a misplaced key. */
export function mismatchesOf(whole: unknown, wholeShape: AnyShape, places: () => Places): readonly Mismatch[] {
  const found = new Map<string, Mismatch>();
  // A long list may repeat its mistake, and the search for advice is slow.
  const add = (path: string, text: () => string) => {
    if (!found.has(path)) found.set(path, { path, text: text() });
  };
  const compareFields = (value: Readonly<Record<string, unknown>>, shape: AnyObjectShape, path: string) => {
    const { fields, needs } = shape;
    // An instance of a class has fields for its own use.
    if (isPlainObject(value))
      for (const key in value)
        if (!Object.hasOwn(fields, key) && value[key] !== undefined)
          add(pathOf(path, key), () => `is unknown; ${adviceFor(key, Object.keys(fields), places())}`);
    for (const key in fields) {
      const field = fields[key] as AnyShape;
      if (value[key] !== undefined && value[key] !== null) compare(value[key], field, pathOf(path, key));
      else if (needs?.includes(key)) add(pathOf(path, key), () => `is missing; add ${describe(field)}`);
    }
  };
  const compare = (value: unknown, shape: AnyShape, path: string): void => {
    if (typeof shape === 'string') {
      if (LEAVES[shape][1](value)) return;
    } else if ('oneOf' in shape) {
      if (typeof value === 'string' && Object.hasOwn(shape.oneOf, value)) return;
      if (typeof value === 'string')
        return add(path, () => `has an unknown value; ${adviceFor(value, Object.keys(shape.oneOf), {})}`);
    } else if ('each' in shape) {
      if (Array.isArray(value)) {
        for (const item of value) compare(item, shape.each, `${path}[]`);
        return;
      }
    } else if (isObject(value)) return compareFields(value, shape, path);
    add(path, () => `is ${kindOf(value)}; use ${describe(shape)}`);
  };
  compare(whole, wholeShape, '');
  return [...found.values()];
}

function describe(shape: AnyShape): string {
  if (typeof shape === 'string') return LEAVES[shape][0];
  if ('oneOf' in shape) return `one of ${Object.keys(shape.oneOf).join(', ')}`;
  return 'each' in shape ? 'a list' : `an object, whose settings are ${Object.keys(shape.fields).join(', ')}`;
}

function kindOf(value: unknown): string {
  if (Array.isArray(value)) return 'a list';
  if (value === undefined || value === null || typeof value === 'number' || typeof value === 'boolean')
    return String(value);
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}
