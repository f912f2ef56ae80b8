import { Sequence } from '../values/sequence.ts';
import { type Exemption, isHiddenEntry, isHiddenInTrace, SECRET_PLACEHOLDER } from './credentials.ts';
import { keyWithoutCredentials, withoutCredentials } from './credentials-in-text.ts';
import { isList, isMap } from './hide-secrets.ts';
import { secretsOfEvent } from './secret-marks.ts';

/**
 * Prepares a value for display. Hides what a trace file hides: the fields in `names`, the secrets of messages, and
 * credentials. Only containers that hold a secret are copied, and they keep the number and order of their entries.
 */
export const redactValue = <T>(value: T, names: readonly string[] = [], isExempt?: Exemption): T =>
  redact(value, names, new Set(), isExempt) as T;

function redact(value: unknown, outer: readonly string[], around: Set<object>, isExempt: Exemption): unknown {
  if (typeof value === 'string') return withoutCredentials(value);
  if (typeof value !== 'object' || value === null || ArrayBuffer.isView(value)) return value;
  if (around.has(value)) return '(cycle)';
  around.add(value);
  const names = [...outer, ...secretsOfEvent(value)];
  const inner = (part: unknown) => redact(part, names, around, isExempt);
  const shown = isList(value) ? redactList(value, inner) : redactObject(value, names, inner, isExempt);
  around.delete(value);
  return shown;
}

function redactList(list: Iterable<unknown>, inner: (part: unknown) => unknown): unknown {
  const items = [...list];
  const shown = items.map((item) => inner(isHiddenEntry(item) ? [item[0], SECRET_PLACEHOLDER] : item));
  if (shown.every((item, at) => Object.is(item, items[at]))) return list;
  return list instanceof Sequence ? Sequence.from(shown, list.start) : shown;
}

function redactObject(
  value: object,
  names: readonly string[],
  inner: (part: unknown) => unknown,
  isExempt: Exemption,
): unknown {
  const isHidden = (key: unknown, item: unknown) =>
    typeof key === 'string' &&
    item !== undefined &&
    item !== null &&
    (names.includes(key) || (typeof item !== 'boolean' && isHiddenInTrace(value, key, item, isExempt)));
  let isChanged = false;
  const entries = (isMap(value) ? [...value] : Object.entries(value)).map(([key, item], at) => {
    const name = typeof key === 'string' ? keyWithoutCredentials(key, at) : inner(key);
    const shown = isHidden(key, item) ? SECRET_PLACEHOLDER : inner(item);
    isChanged ||= !Object.is(name, key) || !Object.is(shown, item);
    return [name, shown] as const;
  });
  if (isMap(value)) return isChanged ? new Map(entries) : value;
  if (isChanged) return Object.fromEntries(entries);
  // The text of an error or a URL is not among its fields.
  if (value instanceof Error) {
    const message = withoutCredentials(value.message);
    return message === value.message ? value : new Error(message);
  }
  const json: unknown = 'toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON() : undefined;
  const shown = inner(json);
  return shown === json ? value : shown;
}
