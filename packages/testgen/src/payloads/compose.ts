import { isObject, isPlain } from '@synod/protocol/internal/values';
import { decodeFieldPath, encodeFieldPath, tryReadProperty } from '../code/term.ts';
import { varyIdByIndex } from './names.ts';

/** Values by the path of their field. `undefined` stands for a field that is absent. */
export type FieldValues = ReadonlyMap<string, unknown>;

type Container = Record<string, unknown>;

const shortestFirst = (a: readonly [string, unknown], b: readonly [string, unknown]): number =>
  decodeFieldPath(a[0]).length - decodeFieldPath(b[0]).length;

/**
 * Builds a value from the defaults in `plain` and the overrides in `chosen`. Defaults are not added inside an
 * override that is a string or absent. They also do not replace the elements of an overriding array.
 */
export function composePayload(plain: FieldValues, chosen: FieldValues): unknown {
  if (isFlat(plain) && isFlat(chosen)) return flat(plain, chosen);
  const root: { value?: unknown } = {};
  const decided = [...chosen.keys()];
  for (const [key, value] of [...chosen].sort(shortestFirst))
    descend(root, ['value', ...decodeFieldPath(key)], copy(value), false);
  for (const [key, value] of [...plain].sort(shortestFirst)) {
    if (chosen.has(key)) continue;
    const path = decodeFieldPath(key);
    // Defaults must not replace the elements of an array from `chosen`.
    const around = decided.find(
      (each) => each !== key && encodeFieldPath(path.slice(0, decodeFieldPath(each).length)) === each,
    );
    const leaf = path.at(-1) === '*' && around !== undefined && decodeFieldPath(around).length === path.length - 1;
    if (leaf || (value === undefined && path.length > 0)) continue;
    descend(root, ['value', ...path], copy(value), around !== undefined);
  }
  return root.value;
}

/** Returns `base` with other values in some fields. The two share their other parts. */
export function withFieldValues(base: unknown, fields: FieldValues): unknown {
  const root = { value: base };
  for (const [key, value] of [...fields].sort(shortestFirst)) {
    const path = decodeFieldPath(key);
    root.value = copyAlong(root.value, path);
    descend(root, ['value', ...path], copy(value), false);
  }
  return root.value;
}

/** Copies the arrays and objects that contain a field. */
function copyAlong(value: unknown, [key, ...rest]: readonly string[]): unknown {
  if (key === undefined || !isPlain(value)) return value;
  if (Array.isArray(value)) return value.map((item) => copyAlong(item, rest));
  return Object.hasOwn(value, key) ? { ...value, [key]: copyAlong(Reflect.get(value, key), rest) } : { ...value };
}

/**
 * Like `withFieldValues`, but replaces placeholder array elements with copies of the element in `base`.
 * A guard that needs `questions.length === 2` then gets two valid questions.
 */
export const withFilledFields = (base: unknown, fields: FieldValues): unknown =>
  withFieldValues(base, new Map([...fields].map(([key, value]) => [key, filled(value, base, key)])));

function filled(value: unknown, base: unknown, key: string): unknown {
  if (!Array.isArray(value) || !value.every((item) => item === PLACEHOLDER_ELEMENT)) return value;
  const element = [...decodeFieldPath(key), '*']
    .map((name) => (name === '*' ? '0' : name))
    .reduce(tryReadProperty, base);
  if (!isObject(element) || Array.isArray(element)) return value;
  return value.map((_, index) =>
    Object.fromEntries(Object.entries(element).map(([name, part]) => [name, varyIdByIndex(name, part, index)])),
  );
}

/** Detects the common case of an event without nested fields. */
function isFlat(assignment: FieldValues): boolean {
  for (const key of assignment.keys()) if (key === '' || key === '*' || key.includes('\u0000')) return false;
  return true;
}

function flat(plain: FieldValues, chosen: FieldValues): unknown {
  if (plain.size + chosen.size === 0) return undefined;
  const value: Record<string, unknown> = {};
  for (const [key, part] of plain) if (part !== undefined && !chosen.has(key)) value[key] = copy(part);
  for (const [key, part] of chosen) if (part !== undefined) value[key] = copy(part);
  return value;
}

function descend(container: Container, [key = '', ...rest]: readonly string[], value: unknown, within: boolean): void {
  if (!Array.isArray(container)) return set(container, key, rest, value, within);
  // Set the field on every element. An empty array first gets one element, except when defaults are added inside an
  // override (`within`).
  if (container.length === 0 && !within) container.push(undefined);
  for (const index of container.keys())
    set(container, String(index), rest, within ? varyIdByIndex(rest.at(-1) ?? '', value, index) : value, within);
}

function set(owner: Container, key: string, rest: readonly string[], value: unknown, within: boolean): void {
  if (rest.length === 0) {
    if (value === undefined) delete owner[key];
    else owner[key] = value;
    return;
  }
  const inside = owner[key];
  if (!isPlain(inside)) {
    // Keep a chosen non-object value, unless it is the placeholder for array elements.
    if (within && inside !== PLACEHOLDER_ELEMENT && (key in owner || inside !== undefined)) return;
    if (value === undefined) return;
    owner[key] = rest[0] === '*' ? [] : {};
  }
  descend(owner[key] as Container, rest, value, within);
}

/** The placeholder element of arrays that only need a certain length. */
const PLACEHOLDER_ELEMENT = 'a';

/** Copies arrays and plain objects for each event. Dates and class instances are shared. */
function copy(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(copy);
  if (!isPlain(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, copy(part)]));
}
