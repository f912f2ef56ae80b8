// The difference between two stored values.
// Libraries for JSON patches do not handle Maps, Sets, bytes or the order of keys.

import { isBytes, isDate, isMap, isSet } from '@synod/statechart/internal';
import { copyData } from '@synod/statechart/internal/host';

/**
 * Either a new value, or the new length of a collection, the number of unchanged items at its end,
 * and its changed items.
 */
export type Patch =
  | readonly [value: unknown]
  | readonly [length: number, tail: number, changes: readonly (readonly [index: number, patch: Patch])[]];

/**
 * A patch nests deeper than its value, and could overflow the encoder's stack.
 * Below this level, it replaces values whole.
 */
const MAX_DEPTH = 48;

function classOf(value: unknown): unknown {
  if (isDate(value)) return Date;
  return typeof value === 'object' && value ? Object.getPrototypeOf(value) : null;
}

function itemsOf(value: unknown): readonly unknown[] {
  if (Array.isArray(value)) return value;
  if (isDate(value)) return [value.getTime()];
  return isMap(value) || isSet(value) ? [...value] : Object.entries(value as object);
}

function withItems(like: unknown, items: unknown[]): unknown {
  if (Array.isArray(like)) return items;
  if (isDate(like)) return new Date(items[0] as number);
  if (isSet(like)) return new Set(items);
  const entries = items as [string, unknown][];
  return isMap(like) ? new Map(entries) : Object.fromEntries(entries);
}

/** The levels that `isPlainCopy` compares. Each level above a change repeats the comparison. */
const SHORTCUT_DEPTH = 3;

/** A shortcut for the most common items of a large context. It may return false for equal values. */
function isPlainCopy(from: unknown, to: unknown, levels: number): boolean {
  if (from === to && from !== 0) return true;
  if (typeof to !== 'object' || typeof from !== 'object' || !to || !from || levels === 0) return Object.is(from, to);
  if (Array.isArray(to)) {
    if (!Array.isArray(from) || from.length !== to.length) return false;
    for (let at = 0; at < to.length; at++) if (!isPlainCopy(from[at], to[at], levels - 1)) return false;
    return true;
  }
  if (to.constructor !== Object || from.constructor !== Object) return false;
  const keys = Object.keys(from);
  let at = 0;
  for (const key in to)
    if (key !== keys[at++] || !isPlainCopy(from[key as never], to[key as never], levels - 1)) return false;
  return at === keys.length;
}

const isEqual = (from: unknown, to: unknown): boolean =>
  isPlainCopy(from, to, SHORTCUT_DEPTH) || !createPatch(from, to, true);

/** Returns undefined for equal values. With `isTest`, it stops at the first difference. */
export function createPatch(from: unknown, to: unknown, isTest = false, depth = 0): Patch | undefined {
  if (Object.is(from, to)) return undefined;
  if (isBytes(to)) return isBytes(from) && Buffer.compare(from, to) === 0 ? undefined : [to];
  if (!classOf(to) || classOf(from) !== classOf(to)) return [to];
  if (depth > MAX_DEPTH && !isTest) return createPatch(from, to, true);
  const old = itemsOf(from);
  const items = itemsOf(to);
  const isResized = old.length !== items.length;
  if (isTest && isResized) return [to];
  const maxTail = isResized ? Math.min(old.length, items.length) : 0;
  let tail = 0;
  while (tail < maxTail && isEqual(old.at(-1 - tail), items.at(-1 - tail))) tail++;
  // A pair is most often an entry, which the level above has just compared.
  const isPair = items.length === 2;
  const changes: [number, Patch][] = [];
  for (let at = 0; at < items.length - tail; at++) {
    if (!isPair && isPlainCopy(old[at], items[at], SHORTCUT_DEPTH)) continue;
    const patch = createPatch(old[at], items[at], isTest, depth + 1);
    if (patch && isTest) return [to];
    if (patch) changes.push([at, patch]);
  }
  return isResized || changes.length > 0 ? [items.length, tail, changes] : undefined;
}

/** The result shares its unchanged parts with `from`. */
export function applyPatch(from: unknown, patch: Patch | undefined): unknown {
  if (!patch || patch.length === 1) return patch ? patch[0] : from;
  const [length, tail, changes] = patch;
  const old = itemsOf(from);
  const items = Array.from({ length }, (_, at) => {
    if (at >= length - tail) return old.at(at - length);
    // An item that the tail uses too needs a copy, or a Set or Map would take both for one.
    return at < old.length - tail ? old[at] : copyData(old[at]);
  });
  for (const [at, change] of changes) items[at] = applyPatch(items[at], change);
  return withItems(from, items);
}
