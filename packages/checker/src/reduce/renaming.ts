import { Sequence, SynodError } from '@synod/protocol';
import { isDate, isError, isMap, isPlainObject, isSet, isTemporal, localPrototypeOf } from '@synod/statechart/internal';

/** A renaming of a state: a permutation of nodes, and a shift of ordered numbers. */
export interface StateRenaming {
  /** The new name of each address and node. */
  readonly names: ReadonlyMap<string, string>;
  /** The amount subtracted from each positive number in an `ordered` field. */
  readonly shift: number;
  readonly ordered: ReadonlySet<string>;
  /** Fields whose collections list nodes in an order without meaning. They are kept sorted. */
  readonly sets: ReadonlySet<string>;
  /** The objects that were renamed so far. Renamed states thus share their values, as the originals do. */
  readonly known?: WeakMap<object, { readonly field: string; readonly renamed: object }>;
}

type Flagged = { readonly [flag: string]: unknown };

/** Renames a value, returning the same object if nothing changes. Throws `MODEL_INVALID` for an unsupported class. */
export function applyRenaming(value: unknown, renaming: StateRenaming, field = ''): unknown {
  if (typeof value === 'string') return renaming.names.get(value) ?? value;
  if (typeof value === 'number')
    return renaming.shift !== 0 && value > 0 && renaming.ordered.has(field) ? value - renaming.shift : value;
  if (typeof value !== 'object' || value === null) return value;
  const known = renaming.known?.get(value);
  if (known && (known.field === field || isRenamedAlike(value, renaming, [field, known.field]))) return known.renamed;
  const renamed = renameObject(value, renaming, field);
  renaming.known?.set(value, { field, renamed });
  return renamed;
}

/** Whether an object gets the same result in both fields. Fields that share it must then share the result. */
const isRenamedAlike = (value: object, { sets, ordered }: StateRenaming, [a, b]: readonly [string, string]): boolean =>
  sets.has(a) === sets.has(b) && (isPlainObject(value) || ordered.has(a) === ordered.has(b));

function renameObject(value: object, renaming: StateRenaming, field: string): object {
  if (Array.isArray(value)) return renameList(value, renaming, field);
  const prototype: unknown = localPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null) return renameRecord(value, renaming, field);
  return renameInstance(value as Flagged & object, renaming, field);
}

function renameList(list: readonly unknown[], renaming: StateRenaming, field: string): readonly unknown[] {
  const renamed = list.map((item) => applyRenaming(item, renaming, field));
  if (renaming.sets.has(field)) renamed.sort(byText);
  return renamed.every((item, index) => item === list[index]) ? list : renamed;
}

const byText = (a: unknown, b: unknown): number => (String(a) < String(b) ? -1 : 1);

function renameRecord(record: object, renaming: StateRenaming, field: string): object {
  const fields = record as Readonly<Record<string, unknown>>;
  let copy: Record<string, unknown> | undefined;
  let hasNames = false;
  for (const key in fields) {
    hasNames ||= renaming.names.has(key);
    const item = fields[key];
    const renamed = applyRenaming(item, renaming, key);
    if (renamed === item) continue;
    copy ??= { ...fields };
    copy[key] = renamed;
  }
  if (!hasNames) return copy ?? record;
  const before = Object.entries(record);
  const entries = before.map(([key]): Entry => [renaming.names.get(key) ?? key, (copy ?? fields)[key]]);
  return isRearranged(before, entries, renaming.sets.has(field)) ? Object.fromEntries(entries) : record;
}

type Entry = readonly [unknown, unknown];

/** Sorts the renamed entries of a set, and returns whether they differ from the original ones. */
function isRearranged(before: readonly Entry[], renamed: Entry[], isUnordered: boolean): boolean {
  if (isUnordered && renamed.every(([key]) => typeof key === 'string')) renamed.sort(([a], [b]) => byText(a, b));
  return renamed.some(([key, item], at) => key !== before[at]?.[0] || item !== before[at]?.[1]);
}

/**
 * Renames the contents of native and Immutable.js collections and of a `Sequence`. Dates, bytes and the like are kept.
 */
function renameInstance(value: Flagged & object, renaming: StateRenaming, field: string): object {
  const each = (item: unknown): unknown => applyRenaming(item, renaming, field);
  if (isMap(value) || isSet(value)) {
    const before: Entry[] = [...value.entries()];
    const entries = before.map(([key, item]): Entry => [each(key), each(item)]);
    if (!isRearranged(before, entries, renaming.sets.has(field))) return value;
    return isMap(value) ? new Map(entries) : new Set(entries.map(([key]) => key));
  }
  if (value instanceof Sequence) {
    const items = [...value];
    return items.every((item) => each(item) === item) ? value : Sequence.from(items.map(each), value.start);
  }
  if (isDate(value) || isTemporal(value) || value instanceof RegExp || isError(value) || ArrayBuffer.isView(value))
    return value;
  if (value['@@__IMMUTABLE_KEYED__@@'] === true) {
    if (value.size === 0) return value;
    const map = value as unknown as { mapEntries(f: (entry: readonly [unknown, unknown]) => unknown): object };
    return map.mapEntries(([key, item]) => [each(key), each(item)]);
  }
  if (value['@@__IMMUTABLE_ITERABLE__@@'] === true || value['@@__IMMUTABLE_COLLECTION__@@'] === true)
    return (value as unknown as { map(f: (item: unknown) => unknown): object }).map(each);
  throw new SynodError(
    'MODEL_INVALID',
    `The field "${field}" contains a ${value.constructor?.name ?? 'class instance'}, which does not support "symmetry" and "ordered"; use plain data in the field, or remove these options.`,
  );
}
