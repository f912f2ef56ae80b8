// MessagePack stores a tree. It loses shared references, null prototypes, the holes of arrays and the sign of -0. These
// traits are stored beside the complete tree, so a release that does not know them still reads all values, as copies.

import { isBytes, isMap, isSet } from '../base/realms.ts';

/**
 * The traits of a value and of its parts: a mark, or `[mark, key, traits, key, traits, …]`. The places of one shared
 * object have the same mark, from 2 on. An odd mark stands for a null prototype, a hole or -0.
 */
export type ValueTraits = number | readonly (string | ValueTraits)[];

/** The items of a Set, or the keys and values of a Map in turn. Traits refer to them by index. */
export const itemsOf = (value: Set<unknown> | Map<unknown, unknown>): unknown[] =>
  isMap(value) ? [...value].flat() : [...value];

/** Adds items in the form of `itemsOf`. */
export function addItems<T extends Set<unknown> | Map<unknown, unknown>>(target: T, items: readonly unknown[]): T {
  if (isSet(target)) for (const item of items) target.add(item);
  else for (let at = 0; at < items.length; at += 2) target.set(items[at], items[at + 1]);
  return target;
}

/**
 * Finds the traits of an encoded value. `shared` has the even mark of each object that occurs more than once.
 * `found` has the earlier results for the same marks, with 0 for an object without traits.
 */
export function findTraits(
  value: unknown,
  shared: ReadonlyMap<unknown, number> | undefined,
  found?: WeakMap<object, ValueTraits>,
): ValueTraits | undefined {
  if (typeof value !== 'object' || value === null) return Object.is(value, -0) ? 1 : undefined;
  const known = found?.get(value);
  if (known !== undefined) return known || undefined;
  const mark = (shared?.get(value) ?? 0) + (Object.getPrototypeOf(value) ? 0 : 1);
  if (isBytes(value)) return mark || undefined;
  const parts = isMap(value) || isSet(value) ? itemsOf(value) : value;
  let traits: (string | ValueTraits)[] | undefined;
  for (const key of Array.isArray(parts) ? parts.keys() : Object.keys(parts)) {
    const inner = key in parts ? findTraits(parts[key as never], shared, found) : 1;
    if (!inner) continue;
    traits ??= [mark];
    traits.push(key, inner);
  }
  found?.set(value, traits ?? mark);
  return traits ?? (mark || undefined);
}

/** The traits of a value's parts, by field name or index. */
export function traitsByKey(traits: ValueTraits | undefined): ReadonlyMap<string | number, ValueTraits> | undefined {
  return typeof traits === 'object' ? addItems(new Map(), traits.slice(1)) : undefined;
}
