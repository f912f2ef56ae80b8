import { isPlainObject } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import { fieldsOf, isFilled } from '../values/filled.ts';
import { structuralKey } from '../values/identity.ts';
import { withActorPaths } from '../values/refs.ts';
import type { ModelEdge } from './graph.ts';
import { partsOfPayload, partsOfValue } from './parts.ts';

/** A change of some items in an array, a Map, a Set or a record of the context. */
export interface ItemChange {
  /** For example, `removes an item of lists[].cards`. */
  readonly title: string;
  /** The number of items before the step. */
  readonly size: number;
  /** Whether the step has changed or removed every item. */
  readonly isWhole: boolean;
  /** The items that a test should keep, such as `an earlier one`, and whether the step has kept such an item. */
  readonly keeps: Readonly<Record<string, boolean>>;
}

type Entries = ReadonlyMap<unknown, unknown>;

const MAX_DEPTH = 5;

/** Lists the changes of items in one step. A collection that the step takes from its payload has none. */
export function itemChangesOf({ from, stimulus, taken }: ModelEdge): readonly ItemChange[] {
  const context = fieldsOf(from.context);
  const isPicked = (key: unknown) =>
    [...partsOfPayload(stimulus), ...partsOfValue(context)].some(({ value }) => isKey(value, key));

  function changesAt(name: string, was: unknown, is: unknown, depth: number): readonly ItemChange[] {
    const before = entriesOf(was);
    const after = entriesOf(is);
    if (!before || !after || depth > MAX_DEPTH) return [];
    if (after.size > 0 && contains(stimulus, is, MAX_DEPTH)) return [];
    const isList = Array.isArray(was);
    const verb = after.size === before.size ? 'changes' : after.size > before.size ? 'adds' : 'removes';
    const touched = isList && verb !== 'changes' ? keysOfLostItems(before, after) : changedKeys(before, after);
    const [first] = touched;
    if (touched.length === 0 && verb === 'changes') return [];
    // An object counts as a record if its size changes, or if the step's data has the changed key as a value.
    if (isPlainObject(was) && verb === 'changes' && !touched.some(isPicked))
      return touched.flatMap((key) => changesAt(`${name}.${key}`, before.get(key), after.get(key), depth + 1));
    const old = before.get(first);
    const updated = after.get(first);
    const isDistinct = (item: unknown) => (verb === 'changes' ? wouldChange(item, old, updated) : !isEqual(item, old));
    const kept = [...before.keys()].filter((key) => !touched.includes(key) && isDistinct(before.get(key)));
    const keeps =
      isList && verb !== 'adds'
        ? { 'an earlier one': Number(kept[0]) < Number(first), 'a later one': Number(kept.at(-1)) > Number(first) }
        : { another: verb === 'changes' ? kept.length > 0 : touched.length < before.size };
    const inner = verb === 'changes' ? changesAt(`${name}[]`, old, updated, depth + 1) : [];
    return [
      { title: `${verb} an item of ${name}`, size: before.size, isWhole: touched.length === before.size, keeps },
      ...inner,
    ];
  }

  return Object.entries(taken.seen.context ?? {}).flatMap(([field, value]) =>
    changesAt(field, withActorPaths(context[field]), value, 0),
  );
}

/**
 * Lists the collections that a step may have assigned without a change, such as a rename to the same title. These are
 * the collections that it has copied, or else all of them if its assignments have changed nothing.
 */
export function missedCollectionsOf({ from, taken }: ModelEdge): readonly { field: string; size: number }[] {
  const before = fieldsOf(from.context);
  const after = fieldsOf(taken.world.context);
  const changed = taken.seen.context;
  if (before === after) return [];
  const same = Object.entries(before).flatMap(([field, value]) => {
    const entries = Object.hasOwn(changed ?? {}, field) ? undefined : entriesOf(value);
    return entries ? [{ field, size: isFilled(value) ? entries.size : 0 }] : [];
  });
  const copied = same.filter(({ field }) => before[field] !== after[field]);
  return copied.length > 0 || changed ? copied : same;
}

/** Whether `value` selects the field `key` of a record. */
export const isKey = (value: unknown, key: unknown): boolean =>
  (typeof value === 'string' || typeof value === 'number') && String(value) === key;

function entriesOf(value: unknown): Entries | undefined {
  if (Array.isArray(value)) return new Map(value.entries());
  if (isMap(value) || isSet(value))
    return new Map([...value.entries()].map(([key, item]) => [structuralKey(key), item]));
  return isPlainObject(value) ? new Map(Object.entries(value)) : undefined;
}

const isEqual = (a: unknown, b: unknown): boolean => a === b || structuralKey(a) === structuralKey(b);

const contains = (whole: unknown, part: unknown, depth: number): boolean =>
  depth > 0 && Object.values(fieldsOf(whole)).some((each) => isEqual(each, part) || contains(each, part, depth - 1));

const changedKeys = (before: Entries, after: Entries): readonly unknown[] =>
  [...before.keys()].filter((key) => !after.has(key) || !isEqual(before.get(key), after.get(key)));

function keysOfLostItems(before: Entries, after: Entries): readonly unknown[] {
  const left = new Set([...after.values()].map(structuralKey));
  return [...before.keys()].filter((key) => !left.has(structuralKey(before.get(key))));
}

/** Whether the update from `old` to `updated` would show in `item`. An item that has the new values hides it. */
function wouldChange(item: unknown, old: unknown, updated: unknown): boolean {
  if (!isPlainObject(item) || !isPlainObject(old) || !isPlainObject(updated)) return !isEqual(item, updated);
  return Object.keys({ ...old, ...updated }).some(
    (field) => !isEqual(old[field], updated[field]) && wouldChange(item[field], old[field], updated[field]),
  );
}
