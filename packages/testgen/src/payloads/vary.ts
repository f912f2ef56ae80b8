import { isObject, isPlain, isPlainObject } from '@synod/protocol/internal/values';
import { isDate, isError, isMap, isSet } from '@synod/statechart/internal';
import { deepCopy } from '../values/deep-copy.ts';
import { FORMATS } from './defaults.ts';
import { collectionKeys, collectionValues } from './lookup.ts';

const MAX_DEPTH = 6;
/** The longest text or list that is built to match a number. */
const MAX_LENGTH = 10_000;
const MAX_TEXTS = 60;
/** The number of hints of one type that are combined in pairs. */
const PAIRED = 6;
/** All whole numbers below this one are tried. */
const SCANNED = 256;

/** One part of a value, and a way to copy the value with another such part. */
export interface Part {
  /** As in `.items.0.id`. */
  readonly path: string;
  readonly value: unknown;
  replace(part: unknown): unknown;
}

/**
 * Yields copies of `bases` in which one part has another value of its type. The new values come from `hints` first.
 * Only the fields in `names` change, unless an object has none of them. A part that is undefined can get any type.
 */
export function* variationsOf(
  bases: readonly unknown[],
  hints: readonly unknown[],
  names: ReadonlySet<string>,
): Generator<unknown> {
  const parts = bases.flatMap((value) => namedPartsOf(value, names));
  for (const [other, isLength] of replacementsOf(hints))
    for (const { value, replace } of parts) {
      if (typeof value === typeof other || value === undefined) yield replace(other);
      if (typeof other !== 'number') continue;
      if (isDate(value)) yield replace(new Date(other));
      if (typeof value === 'string') yield replace(String(other));
      if (!isLength || !Number.isInteger(other) || other < 0 || other > MAX_LENGTH) continue;
      if (typeof value === 'string') yield replace(value.padEnd(other, value.at(-1) ?? 'a').slice(0, other));
      if (Array.isArray(value) && value.length > 0)
        yield replace(Array.from({ length: other }, (_, at) => deepCopy(value[at % value.length])));
    }
}

/**
 * Yields copies of `bases` in which a list or object is replaced by one within `constants` that has its fields, such as
 * a puzzle's solution.
 */
export function* substitutionsOf(
  bases: readonly unknown[],
  constants: readonly unknown[],
  names: ReadonlySet<string>,
): Generator<unknown> {
  const objectsIn = (values: readonly unknown[], depth: number) =>
    values.flatMap((value) => namedPartsOf(value, names, depth)).filter(({ value }) => isPlain(value));
  const parts = objectsIn(bases, MAX_DEPTH);
  for (const constant of new Set(objectsIn(constants, 1).map(({ value }) => value)))
    for (const { value, replace } of parts) if (hasFormOf(constant, value)) yield replace(deepCopy(constant));
}

function hasFormOf(value: unknown, sample: unknown, depth = MAX_DEPTH): boolean {
  if (depth === 0 || !isPlain(sample)) return typeof value === typeof sample;
  if (!isPlain(value) || Array.isArray(value) !== Array.isArray(sample)) return false;
  const fields = Object.entries(Array.isArray(sample) ? sample.slice(0, 1) : sample);
  return fields.length > 0 && fields.every(([key, part]) => hasFormOf(Reflect.get(value, key), part, depth - 1));
}

/** Returns the values to try, each with whether it may also be a length. */
function replacementsOf(hints: readonly unknown[]): ReadonlyMap<unknown, boolean> {
  const numbers = [...new Set(hints.filter((each) => typeof each === 'number').filter(Number.isFinite))];
  const texts = [...new Set(hints.filter((each) => typeof each === 'string'))].slice(0, MAX_TEXTS);
  const near = new Set([true, false, ...texts, ...[...numbers, 1].flatMap((each) => [each, each + 1, each - 1]), '']);
  const far = [
    ...numbers.slice(0, PAIRED).flatMap((each) => [each + 0.5, each - 0.5]),
    ...pairsOf(numbers)
      .flatMap(([a, b]) => [a + b, a - b, a * b, (a + b) / 2, a / b, -a])
      .filter(Number.isFinite),
    ...texts.slice(0, PAIRED).flatMap((each) => [each.toUpperCase(), `${each}a`, `a${each}`, `a${each}a`]),
    ...pairsOf(texts).map(([a, b]) => a + b),
    ...FORMATS,
    ...Array.from({ length: SCANNED }, (_, at) => at),
    ...numbers.slice(0, PAIRED).flatMap((each) => Array.from({ length: SCANNED / 4 }, (_, at) => each + at)),
  ];
  return new Map([...near, ...far].map((each) => [each, near.has(each)]));
}

const pairsOf = <T>(values: readonly T[]): readonly (readonly [T, T])[] =>
  values.slice(0, PAIRED).flatMap((a) => values.slice(0, PAIRED).map((b) => [a, b] as const));

/** Returns the primitive parts of a value that `variationsOf` would change. */
export const leavesOf = (value: unknown, names: ReadonlySet<string>): readonly Part[] =>
  namedPartsOf(value, names).filter((each) => !isObject(each.value) && typeof each.value !== 'function');

/** Returns a value and its parts. Of an object, it enters the fields in `names`, or all if it has none of them. */
export const namedPartsOf = (value: unknown, names: ReadonlySet<string>, depth = MAX_DEPTH): readonly Part[] =>
  partsOf(value, names, depth);

/** Returns the one of those parts that has a path, without listing the others. */
export const namedPartAt = (value: unknown, names: ReadonlySet<string>, path: string): Part | undefined =>
  partsOf(value, names, MAX_DEPTH, path).find((each) => each.path === path);

function partsOf(root: unknown, names: ReadonlySet<string>, maxDepth: number, wanted?: string): readonly Part[] {
  const parts: Part[] = [];
  const add = (whole: Part, depth: number): void => {
    const { value, replace } = whole;
    parts.push(whole);
    if (depth === maxDepth || !(isPlain(value) || isError(value))) return;
    const all = isError(value) ? [...Object.keys(value), 'message', 'name'] : Object.keys(value);
    const named = Array.isArray(value) ? all.slice(0, 2) : all.filter((key) => names.has(key));
    for (const key of named.length > 0 ? named : all) {
      if (wanted?.startsWith(key, whole.path.length + 1) === false) continue;
      const path = `${whole.path}.${key}`;
      add({ path, value: Reflect.get(value, key), replace: (part) => replace(withPart(value, key, part)) }, depth + 1);
    }
  };
  add({ path: '', value: root, replace: (part) => part }, 0);
  return parts;
}

function withPart(owner: object, key: string, part: unknown): object {
  const empty = isError(owner) ? new Error(owner.message) : isPlainObject(owner) ? {} : [];
  const copy = Object.assign(empty, owner, { [key]: part });
  if (part === undefined && !Array.isArray(copy)) Reflect.deleteProperty(copy, key);
  return copy;
}

/** Returns the first few numbers and texts in a value, including the keys of its collections. */
export function hintsIn(value: unknown, depth = 3): readonly unknown[] {
  if (isDate(value)) return [value.getTime()];
  if (typeof value !== 'object' || value === null) return [value];
  if (depth === 0 || !(isPlain(value) || isMap(value) || isSet(value))) return [];
  return [...collectionValues(value).slice(0, 16), ...collectionKeys(value)]
    .flatMap((each) => hintsIn(each, depth - 1))
    .slice(0, 48);
}
