import { isPlain } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import type { ContextLookup } from '../code/lens.ts';
import { encodeFieldPath } from '../code/term.ts';
import { entryOf } from '../values/memoize.ts';
import { isActorRef } from '../values/refs.ts';

/** Maximum elements to read from one collection. */
const MAX_ELEMENTS = 8;

/** Returns the values at a path of a context. For equal paths, it returns the same array. */
export function contextLookup(context: unknown): ContextLookup {
  const known = new Map<string, readonly unknown[]>();
  return (path) =>
    entryOf(known, encodeFieldPath(path), () =>
      path.reduce<readonly unknown[]>((values, key) => values.flatMap((value) => partsOf(value, key)), [context]),
    );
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

export const collectionValues = (value: object): readonly unknown[] =>
  isMap(value) || isSet(value) || Array.isArray(value) ? [...value.values()] : Object.values(value);

/** Returns up to `MAX_ELEMENTS` keys of a map or object, indices of an array, or members of a set. */
export const collectionKeys = (value: unknown): readonly unknown[] => {
  if (typeof value !== 'object' || value === null) return [];
  if (isMap(value) || isSet(value)) return [...value.keys()].slice(0, MAX_ELEMENTS);
  return (Array.isArray(value) ? value.map((_, index) => index) : Object.keys(value)).slice(0, MAX_ELEMENTS);
};

const MAX_HELD_DEPTH = 4;

/** Lists what may identify an item of a context: the keys of its collections, and their items' texts and numbers. */
export function heldKeysOf(value: unknown, depth = 0): readonly unknown[] {
  if (typeof value === 'number' || typeof value === 'string') return depth > 1 && value !== '' ? [value] : [];
  if (depth === MAX_HELD_DEPTH || !(isPlain(value) || isMap(value) || isSet(value))) return [];
  const keys = depth === 0 || Array.isArray(value) ? [] : collectionKeys(value);
  const parts = collectionValues(value).slice(0, depth === 0 ? Infinity : 2 * MAX_ELEMENTS);
  return [...keys, ...parts.flatMap((part) => heldKeysOf(part, depth + 1))];
}
