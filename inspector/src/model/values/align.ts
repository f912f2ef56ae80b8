import { diffArrays } from 'diff/lib/diff/array.js';
import { jsonText } from '../store/record-text.ts';
import { shapeOf } from './shape.ts';

/** A list's item with its index. */
type Item = readonly [name: string, value: unknown];

/** An item in the old and in the new list. One side is missing if the item was added or removed. */
export type ItemPair = readonly [before: Item | undefined, now: Item | undefined];

/** Limits the work for a long list in a new order. */
const MAX_EDITS = 400;

/** A value as text, without the ids of its omitted parts, which are new in each record. */
const contentOf = (value: unknown): string => jsonText(value).replace(/(?<="\$":"more"),"id":"[^"]*"/g, '');

/** What is likely to stay when an item is edited: its id, its key, or else its first field. */
function identityOf(value: unknown): string {
  const fields: Record<string, unknown> = Object(shapeOf(value).content);
  return contentOf(fields.id ?? fields.key ?? Object.values(fields)[0] ?? value);
}

const byPosition = (before: readonly Item[], now: readonly Item[]): ItemPair[] =>
  before.map((item, at) => [item, now[at]]);

/** The positions of the longest common subsequence in both lists. */
function commonPositions(before: readonly string[], now: readonly string[]): (readonly [number, number])[] {
  // Keys that only one list has cannot match. Without them, a filtered list needs no edits.
  const shared = (keys: readonly string[], others: ReadonlySet<string>) =>
    keys.flatMap((key, at) => (others.has(key) ? { key, at } : []));
  const old = shared(before, new Set(now));
  const parts = diffArrays(old, shared(now, new Set(before)), {
    comparator: (a, b) => a.key === b.key,
    maxEditLength: MAX_EDITS,
  });
  return (parts ?? [])
    .flatMap(({ added, removed, value }) => (added ? [] : value.map(({ at }) => (removed ? undefined : at))))
    .flatMap((at, place) => (at === undefined ? [] : [[old[place]?.at ?? 0, at] as const]));
}

/** Pairs items by the first of `keys`, and the items between those pairs by the next. */
function byKeys(
  before: readonly Item[],
  now: readonly Item[],
  keys: readonly ((value: unknown) => string)[],
): ItemPair[] {
  const [keyOf, ...others] = keys;
  if (!keyOf || before.length === 0 || now.length === 0)
    return before.length === now.length
      ? byPosition(before, now)
      : [...before.map((item): ItemPair => [item, undefined]), ...now.map((item): ItemPair => [undefined, item])];
  const keysOf = (items: readonly Item[]) => items.map(([, value]) => keyOf(value));
  const common = commonPositions(keysOf(before), keysOf(now));
  return [...common, [before.length, now.length] as const].flatMap(([old, at], place): ItemPair[] => {
    const [lastOld, last] = common[place - 1] ?? [-1, -1];
    const between = byKeys(before.slice(lastOld + 1, old), now.slice(last + 1, at), others);
    return place < common.length ? [...between, [before[old], now[at]]] : between;
  });
}

const countChanges = (pairs: readonly ItemPair[]): number =>
  pairs.filter(([before, now]) => contentOf(before?.[1]) !== contentOf(now?.[1])).length;

/** Pairs each item of a list with its earlier version. */
export function alignItems(before: readonly Item[], now: readonly Item[]): readonly ItemPair[] {
  const aligned = byKeys(before, now, [contentOf, identityOf]);
  if (before.length !== now.length || aligned.length === now.length) return aligned;
  // In a board or a vector, equal items at other positions are a coincidence.
  const fixed = byPosition(before, now);
  return countChanges(fixed) <= countChanges(aligned) ? fixed : aligned;
}
