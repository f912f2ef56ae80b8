import { isDate, isError, isMap } from '@synod/statechart/internal';
import { builtInStateOf } from './built-in-state.ts';
import { canonical } from './canonical.ts';

const privateByClass = new WeakMap<object, boolean>();

function hasPrivateFields(type: unknown): boolean {
  if (typeof type !== 'function') return false;
  const has =
    privateByClass.get(type) ??
    (/this\.#|classPrivate|__private/.test(String(type)) || hasPrivateFields(Object.getPrototypeOf(type)));
  privateByClass.set(type, has);
  return has;
}

export const isIterator = (value: object): boolean => /Iterator|Generator/.test(Object.prototype.toString.call(value));

/**
 * Private fields cannot be read, but `toJSON` or iteration is assumed to show them.
 * Reading an iterator would use it up.
 */
export function isReadable(instance: object): boolean {
  if (instance instanceof WeakMap || instance instanceof WeakSet) return false;
  if (Symbol.iterator in instance) return !isIterator(instance);
  return 'toJSON' in instance || !hasPrivateFields(instance.constructor);
}

/** Lists the class of an instance, what its methods show, and its own fields. */
export function contentsOf(instance: object): readonly unknown[] {
  if (isDate(instance) || instance instanceof RegExp || ArrayBuffer.isView(instance)) return [canonical(instance)];
  if (instance instanceof ArrayBuffer) return [ArrayBuffer, canonical(new Uint8Array(instance))];
  const shown = shownBy(instance);
  const contents = [instance.constructor, shown.length, ...shown];
  // The fields of Immutable.js hold caches and the layout of a tree.
  if ('@@__IMMUTABLE_ITERABLE__@@' in instance || '@@__IMMUTABLE_RECORD__@@' in instance) return contents;
  for (const name of Object.getOwnPropertyNames(instance)) {
    if (name === 'stack' && isError(instance)) continue;
    const field = Object.getOwnPropertyDescriptor(instance, name);
    contents.push(name, field?.enumerable ? Reflect.get(instance, name) : field?.value);
  }
  // Node's classes keep ids and timestamps under symbols.
  return Symbol.toStringTag in instance || Symbol.toPrimitive in instance
    ? contents
    : withSymbolFields(instance, contents);
}

/** Appends the enumerable fields whose keys are symbols. */
export function withSymbolFields(value: object, contents: unknown[]): readonly unknown[] {
  for (const symbol of Object.getOwnPropertySymbols(value)) {
    const field = Object.getOwnPropertyDescriptor(value, symbol);
    if (field?.enumerable) contents.push(symbol, field.value);
  }
  return contents;
}

function shownBy(instance: object): readonly unknown[] {
  if (isError(instance)) return [instance.name, instance.message];
  if (Symbol.iterator in instance) {
    const items = isMap(instance) ? [...instance].flat() : [...(instance as Iterable<unknown>)];
    // A collection finds a function by its identity, not by its source code.
    return items.map((item) => (typeof item === 'function' ? canonical(item) : item));
  }
  return 'toJSON' in instance && typeof instance.toJSON === 'function' ? [instance.toJSON()] : builtInStateOf(instance);
}
