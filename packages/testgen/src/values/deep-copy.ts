import { isMap, isPlainDate, isSet, localPrototypeOf } from '@synod/statechart/internal';

/**
 * Deep-copies arrays, plain objects, maps, sets and dates, so that a machine cannot mutate the original.
 * Other values, such as class instances, are shared because they cannot be copied faithfully.
 */
export function deepCopy<T>(value: T): T {
  return (copyOfChain(value, MAX_CHAIN) ?? copyOf(value, new Map())) as T;
}

const MAX_CHAIN = 4;

/**
 * Copies a short chain of plain objects, such as most events.
 * It has neither cycles nor shared parts. Returns undefined for other values.
 */
function copyOfChain(value: unknown, depth: number): Fields | undefined {
  if (depth === 0 || !value || localPrototypeOf(value) !== Object.prototype) return undefined;
  const copy: Fields = {};
  let objects = 0;
  for (const key of Object.keys(value)) {
    let part = (value as Fields)[key];
    if (typeof part === 'object' && part !== null) {
      part = objects++ === 0 && copyOfChain(part, depth - 1);
      if (!part) return undefined;
    }
    copy[key] = part;
  }
  return copy;
}

type Fields = Record<string, unknown>;

/** `copies` maps originals to their copies, to handle cycles. */
function copyOf(value: unknown, copies: Map<object, object>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const known = copies.get(value);
  if (known) return known;
  const empty = isPlainDate(value) ? new Date(value) : EMPTY.get(localPrototypeOf(value))?.(value);
  if (!empty) return value;
  copies.set(value, empty);
  if (isMap(value))
    for (const [key, item] of value) (empty as typeof value).set(copyOf(key, copies), copyOf(item, copies));
  else if (isSet(value)) for (const item of value) (empty as typeof value).add(copyOf(item, copies));
  else for (const key of Object.keys(value)) (empty as Fields)[key] = copyOf((value as Fields)[key], copies);
  return empty;
}

/** Factories for empty copies, by prototype. */
const EMPTY = new Map<unknown, (value: object) => object>([
  [Object.prototype, () => ({})],
  [Array.prototype, (value) => new Array((value as unknown[]).length)],
  [Map.prototype, () => new Map()],
  [Set.prototype, () => new Set()],
]);
