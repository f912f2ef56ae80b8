// Ordered lists. A prefix in their index is the tag of an entity's fields, state and status, and then its sort key.

import type { StorageTable, System } from '@synod/runtime';
import type { TableReader } from '@synod/runtime/internal';
import { predicateOf } from '../../contract/filter.ts';
import { type ListShape, placeOf, shapeOf, sortKeyOf } from '../../contract/order.ts';
import type { EntitySummary, OrderedQuery, RowFilter, RowPlace } from '../../contract/store.ts';
import { withCreationTime } from '../../old-data/rows.ts';
import type { FieldIndexes } from './field-indexes.ts';
import { nextTurn, SCAN_BYTES, SCAN_KEYS, successor, tolerantReader } from './keys.ts';
import { type IndexedRow, tagOf } from './row-index.ts';
import { readRow } from './rows.ts';

const AFTER_SORT_KEYS = '~';

const keyOf = ({ value, id }: RowPlace): string => sortKeyOf(value) + id;

const tagOfList = ({ fields }: ListShape, { where, state, status }: RowFilter): string =>
  tagOf([state, status, ...fields.map((name) => where?.[name])]);

function prefixesOf(shape: ListShape, row: IndexedRow): string[] {
  const where = row.details?.fields ?? {};
  if (!shape.fields.every((name) => Object.hasOwn(where, name))) return [];
  const key = sortKeyOf(placeOf(withCreationTime(row), shape.by).value);
  const status = shape.hasStatus && row.status ? row.status : undefined;
  return (shape.hasState ? row.states : [undefined]).map((state) => tagOfList(shape, { where, state, status }) + key);
}

/** The keys of a page lie between `low` and `high`. It begins after `start`. */
function rangeOf({ filter, order, after }: OrderedQuery) {
  const { updatedAfter, updatedBefore }: RowFilter = order.by === 'updatedAt' ? filter : {};
  const low = updatedAfter === undefined ? '' : sortKeyOf(Math.floor(updatedAfter) + 1);
  const high = updatedBefore === undefined ? AFTER_SORT_KEYS : sortKeyOf(updatedBefore);
  const last = after && keyOf(after);
  if (order.isDescending) return { low, high, start: last && last < high ? last : high };
  return { low, high, start: last && last > low ? last : low };
}

/** It waits for the build of its index, which all lists share. Without an index, it returns undefined. */
export async function orderedRows(
  system: System,
  read: StorageTable['read'],
  indexes: FieldIndexes,
  query: OrderedQuery,
): Promise<EntitySummary[] | undefined> {
  const { filter, order, limit, mayIndex } = query;
  if (!mayIndex) return undefined;
  const shape = shapeOf(filter, order);
  const index = indexes.ensure(system, read, JSON.stringify(shape), (row) => prefixesOf(shape, row));
  await index.built;
  const tag = tagOfList(shape, filter);
  const passes = predicateOf(filter);
  const { low, high, start } = rangeOf(query);
  const rows: EntitySummary[] = [];
  /** Adds the matching rows among `count` keys, and returns the key after which to continue, if any. */
  const scan = (reader: TableReader, last: string, count: number): string | undefined => {
    const keys = order.isDescending ? index.keysBefore(tag, last, count) : index.keysFrom(tag, successor(last), count);
    let bytes = 0;
    for (const key of keys) {
      if (key < low || key > high) return undefined;
      const row = readRow(reader, key.slice(key.indexOf(' ') + 1));
      if (!row) continue;
      const { id, status, states, details, data } = row;
      // Damage moves a row without a write.
      if (keyOf(placeOf(row, order.by)) !== key) index.update([row]);
      else if (passes(row)) rows.push({ id, status, states, ...(details && { details }) });
      if (rows.length === limit) return undefined;
      bytes += data.length;
      if (bytes > SCAN_BYTES) return key;
    }
    return keys[count - 1];
  };
  for (let last = start, count = limit; ; count = SCAN_KEYS) {
    const next = await read((reader) => scan(tolerantReader(reader), last, count));
    if (!index.isComplete) return undefined;
    if (next === undefined) return rows;
    last = next;
    await nextTurn(system);
  }
}
