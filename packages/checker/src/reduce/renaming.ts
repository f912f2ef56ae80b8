import { Sequence, SynodError } from '@synod/protocol';

/** A renaming of a state: a permutation of nodes, and a shift of ordered numbers. */
export interface StateRenaming {
  /** The new name of each address and node. */
  readonly names: ReadonlyMap<string, string>;
  /** The amount subtracted from each positive number in an `ordered` field. */
  readonly shift: number;
  readonly ordered: ReadonlySet<string>;
  /** Fields whose lists are sets of nodes: kept sorted. */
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
  if (known?.field === field) return known.renamed;
  const renamed = renameObject(value, renaming, field);
  renaming.known?.set(value, { field, renamed });
  return renamed;
}

function renameObject(value: object, renaming: StateRenaming, field: string): object {
  if (Array.isArray(value)) return renameList(value, renaming, field);
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null) return renameRecord(value, renaming);
  return renameInstance(value as Flagged & object, renaming, field);
}

function renameList(list: readonly unknown[], renaming: StateRenaming, field: string): readonly unknown[] {
  const renamed = list.map((item) => applyRenaming(item, renaming, field));
  if (renaming.sets.has(field)) renamed.sort(byText);
  return renamed.every((item, index) => item === list[index]) ? list : renamed;
}

const byText = (a: unknown, b: unknown): number => (String(a) < String(b) ? -1 : 1);

function renameRecord(record: object, renaming: StateRenaming): object {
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
  return Object.fromEntries(
    Object.entries(copy ?? record).map(([key, item]) => [renaming.names.get(key) ?? key, item]),
  );
}

/**
 * Renames the contents of native and Immutable.js collections and of a `Sequence`. Dates, bytes and the like are kept.
 */
function renameInstance(value: Flagged & object, renaming: StateRenaming, field: string): object {
  const each = (item: unknown): unknown => applyRenaming(item, renaming, field);
  if (value instanceof Map) return new Map([...value].map(([key, item]) => [each(key), each(item)]));
  if (value instanceof Set) return new Set([...value].map(each));
  if (value instanceof Sequence) {
    const items = [...value];
    return items.every((item) => each(item) === item) ? value : Sequence.from(items.map(each), value.start);
  }
  if (value instanceof Date || value instanceof RegExp || value instanceof Error || ArrayBuffer.isView(value))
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
