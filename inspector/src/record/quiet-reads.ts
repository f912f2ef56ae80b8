// The inspector reads values inside `send`, which an effect of Vue or Svelte may have called.
// These reads run no getter, and add no dependency to such an effect.

import { isMap, isSet } from '@synod/statechart/internal';

/** Stands for the value of a field that has a getter. */
export const GETTER = Symbol('getter');

/** Returns the value of an own field, or `GETTER`. */
export function ownValue(holder: object, key: string | number): unknown {
  const field = Object.getOwnPropertyDescriptor(holder, key);
  return field?.get ? GETTER : field?.value;
}

/** Returns the value of an own or inherited field. Undefined if it has a getter. */
export function inheritedValue(holder: unknown, key: PropertyKey): unknown {
  if (!holder) return undefined;
  const field = Object.getOwnPropertyDescriptor(holder, key);
  return field ? field.value : inheritedValue(Object.getPrototypeOf(holder), key);
}

/**
 * Whether an object is a `$state` proxy of Svelte, which tracks every kind of read.
 * Such a proxy throws when it is given the prototype that it already has. For an ordinary object, that does nothing.
 */
function isSvelteState(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  try {
    Reflect.setPrototypeOf(value, prototype);
    return false;
  } catch {
    return true;
  }
}

/** The object behind Vue's `reactive` and `readonly`, or else the object itself. Vue does not track these keys. */
function withoutVueProxy(value: { readonly __v_raw?: object; readonly __v_isReadonly?: unknown }): object {
  const raw = typeof value.__v_isReadonly === 'boolean' && value.__v_raw;
  return raw ? withoutVueProxy(raw) : value;
}

/** Returns the object to read in place of this one. Undefined if an effect could track any read of it. */
export function readable(value: object, isUntracked: boolean): object | undefined {
  try {
    if (isSvelteState(value)) return isUntracked ? value : undefined;
    return withoutVueProxy(value);
  } catch {
    // A proxy may refuse unknown keys.
    return value;
  }
}

export const isVueRef = (value: object): boolean => ownValue(value, '__v_isRef') === true;

/** Returns the value of a ref, or `GETTER` if it is computed. */
export const vueRefValue = (ref: object): unknown =>
  Object.hasOwn(ref, '_rawValue') ? ownValue(ref, '_value') : GETTER;

/** Iterates over a collection. It bypasses subclasses of `Map` and `Set`, such as `SvelteMap`. */
export function itemsOf(collection: object): Iterable<unknown> {
  try {
    if (isMap(collection)) return Map.prototype.entries.call(collection);
    if (isSet(collection)) return Set.prototype.values.call(collection);
  } catch {
    // The built-in methods refuse a proxy.
  }
  return collection as Iterable<unknown>;
}

export const errorKeys = (error: object): string[] =>
  Object.getOwnPropertyNames(error).filter((key) => !['name', 'message', 'stack'].includes(key));

/** Returns the items of a list or collection. */
export const listOf = (owner: object): ArrayLike<unknown> =>
  Array.isArray(owner) || ArrayBuffer.isView(owner) ? (owner as ArrayLike<unknown>) : Array.from(itemsOf(owner));
