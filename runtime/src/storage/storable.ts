import { Sequence, SynodError } from '@synod/protocol';
import type { DurableChange } from '@synod/protocol/internal/host';
import { AssertionError, isBytes, isDate, isMap, isSet, localPrototypeOf } from '@synod/statechart/internal';

const MAX_DEPTH = 500;

/**
 * Throws an `AssertionError` unless `value` survives a round trip to disk unchanged: null, undefined, booleans,
 * numbers, strings, bigints, Dates, Uint8Arrays, and arrays, plain objects, Maps and Sets of these. (`-0` comes back
 * as `0`.)
 * @throws SynodError `NOT_SERIALISABLE` for text with half a surrogate pair.
 */
function assertStorable(value: unknown, what: string, depth = 0): void {
  if (typeof value === 'string') return assertWellFormed(value, what);
  if (typeof value !== 'object' || value === null) {
    if (typeof value !== 'function' && typeof value !== 'symbol') return;
    refuse(`${what}: a ${typeof value} cannot be stored`);
  }
  // Build error messages only on failure: this runs for every value of a large snapshot.
  if (depth >= MAX_DEPTH) {
    refuse(`${what}: a value that is cyclic or more than ${MAX_DEPTH} levels deep cannot be stored`);
  }
  if (value instanceof Sequence) {
    refuse(`${what}: a Sequence inside another value cannot be stored; make it a durable field`);
  }
  if (Array.isArray(value) || isSet(value)) {
    for (const item of value) assertStorable(item, what, depth + 1);
  } else if (isMap(value)) {
    for (const [key, item] of value) {
      assertStorable(key, what, depth + 1);
      assertStorable(item, what, depth + 1);
    }
  } else if (!isBytes(value) && !isDate(value)) {
    const prototype: unknown = localPrototypeOf(value);
    if (prototype !== Object.prototype && prototype !== null) {
      const kind = value.constructor?.name ?? 'a class';
      refuse(`${what}: an instance of ${kind} cannot be stored; use plain objects, Maps or Sets`);
    }
    for (const key of Object.keys(value)) {
      if (key === '__proto__') refuse(`${what}: an object with a field "__proto__" cannot be stored; use a Map`);
      assertWellFormed(key, what);
      assertStorable((value as Record<string, unknown>)[key], what, depth + 1);
    }
  }
}

/** Says why `assertStorable` would throw. Undefined if it would not. */
export function whyNotStorable(value: unknown, what: string): string | undefined {
  try {
    assertStorable(value, what);
    return undefined;
  } catch (error) {
    return (error as Error).message.replace(/\.?$/, '.');
  }
}

function refuse(text: string): never {
  throw new AssertionError(text);
}

/** UTF-8 cannot encode a lone surrogate: the text would change, and two keys could collide. */
function assertWellFormed(text: string, what: string): void {
  if (text.isWellFormed()) return;
  throw new SynodError(
    'NOT_SERIALISABLE',
    `Cannot store ${what}, because it contains text with half a surrogate pair; remove it, for example with toWellFormed().`,
  );
}

/** Applies `assertStorable` to everything that `change` writes. */
export function assertStorableChange(actor: string, change: DurableChange): void {
  const what = `${actor}.${change.field}`;
  assertWellFormed(change.field, what);
  if (change.kind === 'value') assertStorable(change.value, what);
  else for (const item of change.items) assertStorable(item, what);
}
