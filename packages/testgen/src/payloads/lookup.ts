import { isPlain } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import type { ContextLookup } from '../code/lens.ts';
import { encodeFieldPath } from '../code/term.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { isActorRef } from '../values/refs.ts';

/** Maximum elements to read from one collection. */
const MAX_ELEMENTS = 8;

/** Memoised, because a machine's conditions ask for the same paths in each context. */
export const keyOfPath = memoizeWeak(encodeFieldPath);

/** Returns the values at a path of a context. For equal paths, it returns the same array. */
export function contextLookup(context: unknown): ContextLookup {
  const known = new Map<string, readonly unknown[]>();
  return (path) => entryOf(known, keyOfPath(path), () => path.reduce(partsOfAll, [context]));
}

function partsOfAll(values: readonly unknown[], key: string): readonly unknown[] {
  const parts: unknown[] = [];
  for (const value of values) parts.push(...partsOf(value, key));
  return parts;
}

function partsOf(value: unknown, key: string): readonly unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  // The objects within an actor are XState's own, and have cycles.
  if (isActorRef(value) && (key === '*' || typeof Reflect.get(value, key) === 'object')) return [];
  if (key === '*') return collectionValues(value).slice(0, MAX_ELEMENTS);
  if (isMap(value)) return value.has(key) ? [value.get(key)] : [];
  const part = (value as Record<string, unknown>)[key];
  return part === undefined ? [] : [part];
}

/** Runs no getter, because the object may be a library's prototype, on which a getter throws or stores its result. */
export const collectionValues = (value: object): readonly unknown[] =>
  isMap(value) || isSet(value) || Array.isArray(value)
    ? [...value.values()]
    : Object.keys(value).map((key) => Object.getOwnPropertyDescriptor(value, key)?.value);

/** Returns up to `MAX_ELEMENTS` keys of a map or object, indices of an array, or members of a set. */
export const collectionKeys = (value: unknown): readonly unknown[] => {
  if (typeof value !== 'object' || value === null) return [];
  if (isMap(value) || isSet(value)) return [...value.keys()].slice(0, MAX_ELEMENTS);
  return (Array.isArray(value) ? value.map((_, index) => index) : Object.keys(value)).slice(0, MAX_ELEMENTS);
};

const MAX_HELD_DEPTH = 4;

/** Lists what may identify an item of a context: the keys of its collections, and their items' texts and numbers. */
export function heldKeysOf(context: unknown): ReadonlySet<unknown> {
  const held = new Set<unknown>();
  const add = (value: unknown, depth: number): void => {
    if (typeof value === 'number' || typeof value === 'string') {
      if (depth > 1 && value !== '') held.add(value);
    } else if (depth < MAX_HELD_DEPTH && (isPlain(value) || isMap(value) || isSet(value))) {
      if (depth > 0 && !Array.isArray(value)) for (const key of collectionKeys(value)) held.add(key);
      const parts = collectionValues(value).slice(0, depth === 0 ? Infinity : 2 * MAX_ELEMENTS);
      for (const part of parts) add(part, depth + 1);
    }
  };
  add(context, 0);
  return held;
}
