import type { OwnershipTable } from '@synod/machines/internal/shard-ownership';
import type { StorageTable, System } from '@synod/runtime';
import type { TableReader } from '@synod/runtime/internal';
import { sortableKey } from '@synod/runtime/internal/hosting';
import type { DueQuery, DueRow, EntityRow, EntitySummary, EntityTable, SummaryQuery } from '../../contract/store.ts';
import { shardOfRow } from '../../values/ids.ts';
import type { FieldIndexes } from './field-indexes.ts';
import { historyPage } from './history.ts';
import { firstInOrder, NUMBER_DIGITS, nextTurn, SCAN_BYTES, SCAN_KEYS, successor, tolerantReader } from './keys.ts';
import { orderedRows } from './ordered.ts';
import { isDamaged, readRow, STATUSES, statePrefix, statusPrefix, timePrefix, wakeKey } from './rows.ts';
import { troubleQueries } from './trouble.ts';

export function loadRow(reader: TableReader, id: string, shards: number): EntityRow | undefined {
  const row = readRow(reader, id);
  // The copy keeps a machine from changing or retaining a page of the map.
  return row && { ...row, shard: isDamaged(row) ? shardOfRow(id, shards) : row.shard, data: Buffer.from(row.data) };
}

/** Reads a page of due rows in one turn, since a row that moved to an earlier time between turns would be missed. */
function dueRows(reader: TableReader, { shards, from, until, after, limit }: DueQuery): DueRow[] {
  const wanted = new Set(shards);
  const rows: DueRow[] = [];
  let next =
    after && after.wakeAt >= from
      ? successor(wakeKey(after.wakeAt, after.shard, after.id))
      : timePrefix(Math.ceil(from));
  for (let count = limit; wanted.size > 0; count = SCAN_KEYS) {
    const keys = reader.keys('w', next, count);
    for (const key of keys) {
      const wakeAt = Number.parseInt(key.slice(1, 1 + NUMBER_DIGITS), 16);
      if (wakeAt > until) return rows;
      const shard = Number.parseInt(key.slice(1 + NUMBER_DIGITS), 10);
      const row = wanted.has(shard) && readRow(reader, key.slice(key.indexOf(':') + 1));
      if (!row || (row.wakeAt !== wakeAt && !isDamaged(row))) continue;
      if (rows.push({ id: row.id, shard, revision: row.revision, wakeAt }) === limit) return rows;
    }
    if (keys.length < count) break;
    next = successor(keys.at(-1));
  }
  return rows;
}

/** The indexes that a list reads. They have no keys for rows without an entity. */
function listPrefixes({ state, status }: SummaryQuery): string[] {
  if (state !== undefined && status !== 'parked') return [statePrefix(state)];
  return (status === undefined ? STATUSES : [status]).map(statusPrefix);
}

/** The first `count` ids in some indexes, starting at the id `from`. */
function indexedIds(reader: TableReader, prefixes: readonly string[], from: string, count: number): string[] {
  const lists = prefixes
    .map((prefix) => reader.keys(prefix, prefix + from, count).map((key) => key.slice(prefix.length)))
    .filter((ids) => ids.length > 0);
  return lists.length > 1 ? firstInOrder(lists.flat(), count) : (lists[0] ?? []);
}

/** Each list has the first `count` ids of one condition. The one that reaches furthest skips the most rows. */
function furthestOf(lists: readonly string[][], count: number): string[] {
  return lists.reduce((best, ids) => {
    if (best.length < count || ids.length < count) return ids.length < best.length ? ids : best;
    return sortableKey(ids.at(-1) ?? '') > sortableKey(best.at(-1) ?? '') ? ids : best;
  });
}

async function listRows(
  system: System,
  read: StorageTable['read'],
  indexes: FieldIndexes,
  query: SummaryQuery,
): Promise<EntitySummary[]> {
  const { state, after, limit, hint = {} } = query;
  const rows: EntitySummary[] = [];
  /** Adds the matching rows among `count` ids, and returns the id at which to continue, if any. */
  const scan = (reader: TableReader, from: string, count: number): string | undefined => {
    const byFields = indexes.candidates(hint, from, count);
    const ids =
      byFields.find(({ length }) => length < count) ??
      furthestOf([indexedIds(reader, listPrefixes(query), from, count), ...byFields], count);
    let bytes = 0;
    for (const id of ids) {
      if (bytes > SCAN_BYTES) return id;
      const { status = null, states = [], details, data } = readRow(reader, id) ?? {};
      bytes += data?.length ?? 0;
      const matches =
        status !== null && status === (query.status ?? status) && (state === undefined || states.includes(state));
      if (matches && rows.push(details ? { id, status, states, details } : { id, status, states }) === limit)
        return undefined;
    }
    return ids.length < count ? undefined : successor(ids.at(-1));
  };
  let next = await read((reader) => scan(tolerantReader(reader), successor(after), limit));
  while (next !== undefined) {
    const from = next;
    await nextTurn(system);
    next = await read((reader) => scan(tolerantReader(reader), from, SCAN_KEYS));
  }
  return rows;
}

/** Counts the index keys of one state after another. */
async function estimateStates(system: System, read: StorageTable['read']): Promise<[string, number][]> {
  const counts: [string, number][] = [];
  for (let from = 's'; ; await nextTurn(system)) {
    const [prefix, count] = await read((reader) => {
      const found = reader.keys('s', from, 1)[0]?.match(/^s"(?:[^"\\]|\\.)*"/)?.[0];
      return found ? ([found, reader.estimate?.(found)] as const) : [];
    });
    if (!prefix || count === undefined) return counts;
    if (count > 0) counts.push([JSON.parse(prefix.slice(1)), count]);
    // The character after the closing quote is `#`.
    from = `${prefix.slice(0, -1)}#`;
  }
}

/** The queries of a table, given a linearizable `read`. */
export const rowQueries = (
  system: System,
  shards: number,
  read: StorageTable['read'],
  ownership: () => OwnershipTable | null | undefined,
  indexes: FieldIndexes,
): Pick<
  EntityTable,
  | 'load'
  | 'history'
  | 'due'
  | 'list'
  | 'ordered'
  | 'keepsCreationTimes'
  | 'index'
  | 'estimate'
  | 'isInByteOrder'
  | 'failed'
  | 'troubleSigns'
> => ({
  isInByteOrder: true,
  load: (ids, _postpone, check) =>
    read((reader) => {
      check?.found({ tokens: check.shards.map((shard) => ownership()?.shards[shard]?.token) });
      return ids.flatMap((id) => loadRow(reader, id, shards) ?? []);
    }),
  history: (query) => read((reader) => historyPage(reader, query)),
  due: (query) => read((reader) => dueRows(tolerantReader(reader), query)),
  list: (query) => listRows(system, read, indexes, query),
  ordered: (query) => orderedRows(system, read, indexes, query),
  keepsCreationTimes: () => true,
  index: (field) => indexes.ensureField(system, read, field),
  estimate: () => estimateStates(system, read),
  ...troubleQueries(system, read, indexes),
});
