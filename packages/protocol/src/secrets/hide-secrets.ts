import { AssertionError, isError, isMap, SynodError } from '@synod/statechart/internal';
import { SECRET_PLACEHOLDER } from './credentials.ts';
import { isMarkedField, secretsOfEvent } from './secret-marks.ts';

// Hides only the fields that a protocol marks. Subscribers of `system.trace$` need the other values, and the encoders
// apply the whole `SecretPolicy` later.

type Found = (name: string, value: unknown) => void;

/** Maps of JavaScript and of Immutable.js. */
export const isKeyed = (value: object): value is Iterable<[unknown, unknown]> =>
  isMap(value) || '@@__IMMUTABLE_KEYED__@@' in value;

/** Iterators are not read: that would consume them. */
export const isList = (value: object): value is Iterable<unknown> =>
  Symbol.iterator in value && !('next' in value) && !isKeyed(value);

const fieldsAndItemsOf = (value: object): (readonly [string, unknown])[] => {
  if (isKeyed(value)) return Array.from(value, ([key, inner]) => [String(key), inner] as const);
  return Object.entries(isList(value) ? [...value] : value);
};

/** Replaces secrets, copying only the containers that hold one. A nested message adds the secret fields of its type. */
export function hide(value: unknown, outer: readonly string[], found: Found, around: Set<object>): unknown {
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  // Returning the original object would expose the secret through the cycle.
  if (around.has(value)) return '(cycle)';
  around.add(value);
  const names = [...outer, ...secretsOfEvent(value)];
  let isChanged = false;
  const entries = fieldsAndItemsOf(value).map(([key, inner]) => {
    const isSecret = isMarkedField(names, key, inner);
    if (isSecret) found(key, inner);
    const shown = isSecret ? SECRET_PLACEHOLDER : hide(inner, names, found, around);
    isChanged ||= !Object.is(shown, inner);
    return [key, shown] as const;
  });
  around.delete(value);
  if (!isChanged) return value;
  return isList(value) ? entries.map(([, shown]) => shown) : Object.fromEntries(entries);
}

/** A value with `(secret)` in all fields of these names, at any depth. The value itself does not change. */
export const withoutSecrets = <T>(value: T, names: readonly string[] = [], found: Found = () => {}): T =>
  names.length === 0 ? value : (hide(value, names, found, new Set()) as T);

/** The texts and numbers within a secret. */
function leavesOf(value: unknown, around = new Set<object>()): string[] {
  if (typeof value !== 'object' || value === null) return [String(value), JSON.stringify(String(value)).slice(1, -1)];
  if (ArrayBuffer.isView(value)) return [String(value)];
  if (around.has(value)) return [];
  around.add(value);
  return fieldsAndItemsOf(value).flatMap(([, inner]) => leavesOf(inner, around));
}

const WITHHELD = 'its text is withheld, because it may quote a secret; see its stack, or repeat the step in a test';

/**
 * Removes secrets from an error that a machine threw, so that it can be traced and logged. An assertion or a coded
 * error keeps its text, without the secrets in `given`. Other errors keep only their name and stack: a library may
 * quote any part of a key, in any encoding.
 */
export function redactError(error: unknown, names: readonly string[], given: unknown): Error {
  const values: string[] = [];
  withoutSecrets(given, names, (_, value) => values.push(...leavesOf(value)));
  const longestFirst = values.filter((value) => value !== '').sort((a, b) => b.length - a.length);
  const clean = (text: string) =>
    longestFirst.reduce((rest, value) => rest.replaceAll(value, SECRET_PLACEHOLDER), text);
  let shown = new Error(`The machine threw ${isError(error) ? error.name : 'a value'}; ${WITHHELD}`);
  if (error instanceof AssertionError) shown = new AssertionError(clean(error.message));
  if (error instanceof SynodError)
    shown = new SynodError(error.code, clean(error.message), { definite: error.definite });
  if (isError(error)) {
    const frames = (error.stack ?? '').replace(error.message, '').split('\n');
    shown.stack = [String(shown), ...frames.filter((line) => /^\s+at /.test(line))].join('\n');
  }
  return shown;
}
