import { isObject, isPlain, isPlainObject } from '@synod/protocol/internal/values';
import { ActorStandIn, isError, isMap } from '@synod/statechart/internal';
import { DerivedCredential } from './derived-credential.ts';

/**
 * Matches any instance of the named class that has these fields, or these items if it is iterable.
 * With it, a generated test need not import the class.
 */
export function instance(className: string, holds: object): object {
  const prototype = { constructor: { name: className } };
  const made = Object.create(prototype) as Record<PropertyKey, unknown>;
  if (!Array.isArray(holds)) return Object.assign(made, holds);
  const items: readonly unknown[] = holds;
  Object.defineProperty(made, Symbol.iterator, { value: () => items[Symbol.iterator]() });
  return made;
}

/**
 * Creates a stand-in for an actor reference that is passed to the machine.
 * Events sent to it appear in `told` under `id`. Its snapshot has `context`.
 */
export const actor = (id: string, context?: unknown): object => new ActorStandIn(id, context);

/**
 * Matches any value.
 * Generated tests use it for values that are nondeterministic or cannot be written, such as functions.
 */
export const anything: object = Object.freeze({ anything: true });

/** Masks the parts of `actual` where `expected` has `anything`, or a derived credential that matches. */
export function maskIgnoredValues(expected: unknown, actual: unknown): unknown {
  if (expected === anything) return anything;
  if (expected instanceof DerivedCredential) return expected.matches(actual) ? expected : actual;
  if (isInstance(expected) && isInstance(actual) && hasAnything(expected))
    return instance(actual.constructor.name, maskIgnoredValues({ ...expected }, { ...actual }) as object);
  if (Array.isArray(expected) && Array.isArray(actual))
    return actual.map((item, at) => maskIgnoredValues(expected[at], item));
  if (isMap(expected) && isMap(actual))
    return new Map([...actual].map(([key, item]) => [key, maskIgnoredValues(expected.get(key), item)]));
  if (!isPlainObject(expected) || !isPlainObject(actual)) return actual;
  return Object.fromEntries(
    Object.keys({ ...actual, ...expected })
      .filter((key) => key in actual || expected[key] === anything)
      .map((key) => [key, maskIgnoredValues(expected[key], actual[key])]),
  );
}

export function hasAnything(value: unknown, seen = new Set<object>()): boolean {
  if (value === anything) return true;
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value) || seen.has(value)) return false;
  seen.add(value);
  return Object.values(value).some((part) => hasAnything(part, seen));
}

const isInstance = (value: unknown): value is object =>
  isObject(value) && !(isMap(value) || isError(value)) && !isPlain(value);
