import { isDate } from '../base/dates.ts';
import { isMap, isPlainObject, isSet, localPrototypeOf } from '../base/realms.ts';
import { isTemporal, temporalKeyOf } from '../base/temporal.ts';
import { type Fields, isActor, isLink } from './storable.ts';
import { itemsOf } from './traits.ts';

// Compares and copies contexts part by part. Objects and Maps have parts by key, and arrays and Sets by position.

type Part = readonly [key: unknown, value: unknown];

const isList = (value: unknown): value is unknown[] | Set<unknown> => Array.isArray(value) || isSet(value);

/** Undefined for a value that is no container, such as a Date or a reference to an actor. */
function partsOf(value: unknown): Part[] | undefined {
  if (typeof value !== 'object') return undefined;
  if (isList(value)) return [...value].map((item, at) => [at, item]);
  if (isMap(value)) return [...value];
  return isPlainObject(value) && !isLink(value) ? Object.entries(value) : undefined;
}

const kindOf = (value: unknown): unknown => localPrototypeOf(Object(value));

function containerLike(model: unknown, parts: readonly Part[]): unknown {
  if (!isList(model)) return isMap(model) ? new Map(parts) : Object.fromEntries(parts as [string, unknown][]);
  const items = parts.map(([, item]) => item);
  return isSet(model) ? new Set(items) : items;
}

/** Copies the containers of a value, and passes all else through `map`. */
export function mapLeaves(value: unknown, map: (leaf: unknown) => unknown): unknown {
  const parts = partsOf(value)?.map(([key, part]): Part => [mapLeaves(key, map), mapLeaves(part, map)]);
  return parts ? containerLike(value, parts) : map(value);
}

/** The rests of the paths that lead into the part with `key`, or undefined if one of them ends there. */
function pathsWithin(key: unknown, paths: readonly string[]): readonly string[] | undefined {
  if (paths.length === 0) return paths;
  const names = typeof key === 'object' ? ['*'] : ['*', String(key)];
  if (names.some((name) => paths.includes(name))) return undefined;
  return names.flatMap((name) =>
    paths.filter((path) => path.startsWith(`${name}.`)).map((path) => path.slice(name.length + 1)),
  );
}

/** Copies a value without the parts at some paths, such as `items.*.price`. It adds those parts to `removed`. */
export function without(value: unknown, paths: readonly string[], removed: unknown[] = []): unknown {
  const parts = partsOf(value);
  if (!parts) return value;
  const kept: Part[] = [];
  for (const [key, part] of parts) {
    const inner = pathsWithin(key, paths);
    if (inner) kept.push([key, without(part, inner, removed)]);
    else removed.push(part);
  }
  return containerLike(value, kept);
}

/**
 * Returns the parts of `before` that have no value in `after`, or undefined if there are none. It reports each one to
 * `found`. A list that has lost anything is returned whole, because positions do not identify its items.
 */
export function missingParts(
  before: unknown,
  after: unknown,
  found: (path: readonly string[], old: unknown) => void,
  path: readonly string[] = [],
): unknown {
  const parts = partsOf(before);
  const others = parts && partsOf(after);
  if (before === undefined) return undefined;
  if (!parts || !others || isList(before) !== isList(after)) {
    const isLost = after === undefined || !!parts?.length || (isLink(before) && !isLink(after));
    if (isLost) found(path, before);
    return isLost ? before : undefined;
  }
  // An object as the key of a Map has been copied, so it is matched by its position.
  const nameOf = ([key]: Part, at: number) => (typeof key === 'object' ? at : String(key));
  const values = new Map(others.map((part, at) => [nameOf(part, at), part[1]]));
  const hasNames = isPlainObject(before);
  const lost: Part[] = [];
  parts.forEach((part, at) => {
    const name = hasNames ? String(part[0]) : '*';
    const inner = missingParts(part[1], values.get(nameOf(part, at)), found, [...path, name]);
    if (inner !== undefined) lost.push([part[0], inner]);
  });
  if (lost.length === 0) return undefined;
  return isList(before) ? before : containerLike(before, lost);
}

/** Returns the parts of `some` that `whole` does not hold. A list may have further items between them. */
export function partsNotIn(whole: unknown, some: unknown): Part[] {
  const own = partsOf(whole) ?? [];
  const byKey = new Map(own);
  let at = 0;
  return (partsOf(some) ?? []).filter(([key, part]) => {
    if (!isList(some)) return !holds(byKey.get(key), part);
    while (at < own.length) if (holds(own[at++]?.[1], part)) return false;
    return true;
  });
}

const holds = (whole: unknown, some: unknown): boolean =>
  partsOf(whole) && partsOf(some) ? partsNotIn(whole, some).length === 0 : some === undefined || isSame(whole, some);

/** Puts dropped parts back into a copy of `value`, wherever that replaces no data. Lists are not merged. */
export function withDropped(value: unknown, dropped: unknown): unknown {
  const own = partsOf(value);
  const parts = partsOf(dropped);
  if (holds(dropped, value) || (value === null && parts)) return dropped;
  if (!own || !parts || isList(value) || isPlainObject(value) !== isPlainObject(dropped) || isList(dropped))
    return value;
  const all = new Map(own);
  // An object as the key of a Map has been copied, so its entry cannot be found.
  for (const [key, part] of parts) if (typeof key !== 'object') all.set(key, withDropped(all.get(key), part));
  return containerLike(value, [...all]);
}

/** Gives a copy of `value` the fields that only `full` has. Returns `value` itself if there are none. */
export function withDefaults(value: unknown, full: unknown): unknown {
  const own = new Map(partsOf(value));
  const parts = partsOf(full);
  if (value === undefined) return full;
  const changed = (parts ?? []).flatMap(([key, part]): Part[] => {
    const filled =
      own.has(key) || (isPlainObject(value) && isPlainObject(full)) ? withDefaults(own.get(key), part) : undefined;
    return Object.is(filled, own.get(key)) ? [] : [[key, filled]];
  });
  return changed.length > 0 ? containerLike(value, [...new Map([...own, ...changed])]) : value;
}

/** Adds to a copy of `value` the fields that `fresh` has gained over `old`, except where it has lost one. */
export function withAdditions(value: unknown, old: unknown, fresh: unknown): unknown {
  const [parts, before, after] = [value, old, fresh].map((each) => {
    const own = kindOf(each) === kindOf(value) && partsOf(each);
    return own ? new Map(own) : undefined;
  });
  if (!parts || !before || !after || [...before.keys()].some((key) => !after.has(key))) return value;
  const isNew = ([key]: Part) => isPlainObject(value) && !before.has(key) && !((key as string) in (value as Fields));
  const own = [...parts].map(([key, part]): Part => [key, withAdditions(part, before.get(key), after.get(key))]);
  const added = [...after].filter(isNew);
  const isKept = added.length === 0 && own.every(([key, part]) => Object.is(part, parts.get(key)));
  return isKept ? value : containerLike(value, [...own, ...added]);
}

export function isSame(a: unknown, b: unknown): boolean {
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b || isActor(a)) return Object.is(a, b);
  if (isDate(a)) return isDate(b) && Object.is(+a, +b);
  if (isTemporal(a) || isTemporal(b)) return temporalKeyOf(a) === temporalKeyOf(b);
  const [left, right] = [a, b].map((each) => Object(isMap(each) || isSet(each) ? itemsOf(each) : each));
  return Object.keys({ ...left, ...right }).every((key) => isSame(left[key], right[key]));
}
