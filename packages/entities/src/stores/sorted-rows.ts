/*
 * The rows of the local and the replicated store, in a sorted map. A row and its index keys change in one write.
 *   r ID               the row: its columns as a line of JSON, then its data
 *   s "STATE" ID       an index key for each active state
 *   t "STATUS" ID      an index key for the status
 *   w TIME SHARD : ID  an index key for `wakeAt`, in 14 hexadecimal digits
 * A damaged row does not tell its index keys, so they outlive it. Queries therefore check each key against its row.
 */

import type { OwnershipTable } from '@synod/machines/internal/shard-ownership';
import { isSynodError } from '@synod/protocol';
import type { StorageTable, System } from '@synod/runtime';
import type { TableChange, TableReader } from '@synod/runtime/internal';
import { internalsOf, sortableKey } from '@synod/runtime/internal/hosting';
import { shardOfRow } from '../ids.ts';
import type { DueQuery, DueRow, EntityRow, EntitySummary, EntityTable, EntityWrite, SummaryQuery } from '../store.ts';

type Columns = Omit<EntityRow, 'data'>;

const TIME_DIGITS = 14;
/** Keys have a limited length, so longer states share an index key. */
const STATE_UNITS = 100;
/** The number of keys that a scan reads at once, if its first read did not fill the page. */
const SCAN_KEYS = 2_048;
const NEWLINE = 10;
const NO_BYTES = new Uint8Array(0);
const STATUSES = ['active', 'done', 'parked'];
/** The columns of a row whose own ones cannot be read. Its revision is higher than any that it had. */
const DAMAGED = { shard: -1, revision: 2 ** 40, status: 'parked', states: [], wakeAt: null } as const;
const decoder = new TextDecoder();

const statePrefix = (state: string) => `s${JSON.stringify(state.slice(0, STATE_UNITS))}`;
const statusPrefix = (status: string) => `t"${status}"`;
const timePrefix = (time: number) =>
  `w${Math.min(Math.max(0, time), Number.MAX_SAFE_INTEGER).toString(16).padStart(TIME_DIGITS, '0')}`;
const wakeKey = (wakeAt: number, shard: number, id: string) => `${timePrefix(wakeAt)}${shard}:${id}`;
/** Keys have no NUL, so no key lies between `key` and the result. */
const successor = (key: string) => `${key}\x01`;

function indexKeys({ id, shard, status, states, wakeAt }: Columns): string[] {
  const keys = status === null ? [] : [statusPrefix(status) + id, ...states.map((state) => statePrefix(state) + id)];
  if (wakeAt !== null) keys.push(wakeKey(wakeAt, shard, id));
  return keys;
}

const haveSameKeys = (a: Columns, b: Columns): boolean =>
  a.wakeAt === b.wakeAt &&
  a.status === b.status &&
  a.shard === b.shard &&
  a.states.length === b.states.length &&
  a.states.every((state, at) => state === b.states[at]);

function encodeRow({ shard, revision, status, states, wakeAt }: Columns, data: Uint8Array): Uint8Array {
  const columns = JSON.stringify([shard, revision, status, states, wakeAt]);
  const row = Buffer.allocUnsafe(Buffer.byteLength(columns) + 1 + data.length);
  const end = row.write(columns);
  row[end] = NEWLINE;
  row.set(data, end + 1);
  return row;
}

function decodeRow(id: string, bytes: Uint8Array): EntityRow {
  const end = bytes.indexOf(NEWLINE);
  try {
    const [shard, revision, status, states, wakeAt] = JSON.parse(decoder.decode(bytes.subarray(0, end)));
    const hasNumbers = typeof shard === 'number' && typeof revision === 'number' && typeof (wakeAt ?? 0) === 'number';
    if (hasNumbers && wakeAt !== undefined && (status === null || STATUSES.includes(status)) && states.every(isText))
      return { id, shard, revision, status, states, wakeAt, data: bytes.subarray(end + 1) };
  } catch {
    // The columns are no JSON array, or the states are none.
  }
  return { id, ...DAMAGED, data: bytes };
}

const isText = (value: unknown): boolean => typeof value === 'string';
const isDamaged = ({ shard }: Columns): boolean => shard === DAMAGED.shard;

function readRow(reader: TableReader, id: string): EntityRow | undefined {
  const bytes = reader.get(`r${id}`);
  return bytes && decodeRow(id, bytes);
}

/** Reads a row with a wrong checksum as a damaged one, instead of throwing. */
export const tolerantReader = (reader: TableReader): TableReader => ({
  keys: (prefix, from, limit) => reader.keys(prefix, from, limit),
  get(key) {
    try {
      return reader.get(key);
    } catch (error) {
      if (isSynodError(error, 'STORAGE_CORRUPT')) return NO_BYTES;
      throw error;
    }
  },
});

export const hasEntities = (reader: TableReader): boolean => reader.keys('t', 't', 1).length > 0;

const bytesOfRow = (id: string, row: Uint8Array | undefined): number => (row ? id.length + row.length : 0);
const bytesOfKeys = (keys: readonly string[]): number => keys.reduce((sum, key) => sum + key.length, 0);

/** Whether a write needs more space for its data. The tombstone of an entity does not count. */
const enlarges = (before: EntityRow | undefined, { data, status }: EntityWrite): boolean =>
  data !== null && (!before || (data.length > before.data.length && (status !== null || before.status === null)));

/**
 * Checks the conditions of `writes`. Returns the changes to store, the refused ids, about how many bytes the map grows, and
 * whether a write adds data.
 */
export function planCommit(reader: TableReader, { shards }: OwnershipTable, writes: readonly EntityWrite[]) {
  const changes: TableChange[] = [];
  const refused: string[] = [];
  let growth = 0;
  let addsData = false;
  for (const write of writes) {
    const { id, data } = write;
    const rowKey = `r${id}`;
    const stored = reader.get(rowKey);
    const before = stored && decodeRow(id, stored);
    const isRepair = before !== undefined && isDamaged(before);
    if (shards[write.shard]?.token !== write.token || (!isRepair && (before?.revision ?? 0) !== write.revision - 1)) {
      refused.push(id);
      continue;
    }
    const row = data ? encodeRow(write, data) : undefined;
    changes.push([rowKey, row]);
    growth += bytesOfRow(id, row) - bytesOfRow(id, stored);
    addsData ||= !isRepair && enlarges(before, write);
    if (before && row && haveSameKeys(before, write)) continue;
    const oldKeys = isRepair ? STATUSES.map((status) => statusPrefix(status) + id) : before ? indexKeys(before) : [];
    const newKeys = row ? indexKeys(write) : [];
    for (const key of oldKeys) if (!newKeys.includes(key)) changes.push([key, undefined]);
    for (const key of newKeys) if (isRepair || !oldKeys.includes(key)) changes.push([key, NO_BYTES]);
    growth += bytesOfKeys(newKeys) - bytesOfKeys(oldKeys);
  }
  return { changes, refused, growth, addsData };
}

/** It reads a page in one turn, because a row that moved to an earlier time between two turns would be missed. */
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
      const wakeAt = Number.parseInt(key.slice(1, 1 + TIME_DIGITS), 16);
      if (wakeAt > until) return rows;
      const shard = Number.parseInt(key.slice(1 + TIME_DIGITS), 10);
      const row = wanted.has(shard) && readRow(reader, key.slice(key.indexOf(':') + 1));
      if (!row || (row.wakeAt !== wakeAt && !isDamaged(row))) continue;
      if (rows.push({ id: row.id, shard, revision: row.revision, wakeAt }) === limit) return rows;
    }
    if (keys.length < count) break;
    next = successor(keys.at(-1) as string);
  }
  return rows;
}

/** The indexes that a list reads. They have no keys for rows without an entity. */
function listPrefixes({ state, status }: SummaryQuery): string[] {
  if (state !== undefined && status !== 'parked') return [statePrefix(state)];
  return (status === undefined ? STATUSES : [status]).map(statusPrefix);
}

/** The first `count` ids in some indexes, starting at the id `from`. */
const indexedIds = (reader: TableReader, prefixes: readonly string[], from: string, count: number): string[] =>
  prefixes
    .flatMap((prefix) => reader.keys(prefix, prefix + from, count).map((key) => key.slice(prefix.length)))
    .map((id) => ({ id, order: sortableKey(id) }))
    .sort((a, b) => (a.order < b.order ? -1 : 1))
    .slice(0, count)
    .map(({ id }) => id);

async function listRows(system: System, read: StorageTable['read'], query: SummaryQuery): Promise<EntitySummary[]> {
  const { state, after, limit } = query;
  const rows: EntitySummary[] = [];
  /** Adds the matching rows among `count` ids, and returns the id at which to continue, if any. */
  const scan = (reader: TableReader, from: string, count: number): string | undefined => {
    const ids = indexedIds(reader, listPrefixes(query), from, count);
    for (const id of ids) {
      const { status = null, states = [] } = readRow(reader, id) ?? {};
      const matches =
        status !== null && status === (query.status ?? status) && (state === undefined || states.includes(state));
      if (matches && rows.push({ id, status, states }) === limit) return undefined;
    }
    return ids.length < count ? undefined : successor(ids.at(-1) as string);
  };
  let next = await read((reader) => scan(tolerantReader(reader), after === undefined ? '' : successor(after), limit));
  while (next !== undefined) {
    const from = next;
    await new Promise<void>((resolve) => internalsOf(system).host.later(resolve));
    next = await read((reader) => scan(tolerantReader(reader), from, SCAN_KEYS));
  }
  return rows;
}

/** The queries of a table, given a linearizable `read`. */
export const rowQueries = (
  system: System,
  shards: number,
  read: StorageTable['read'],
): Pick<EntityTable, 'load' | 'due' | 'list'> => ({
  load: (ids) =>
    read((reader) =>
      ids.flatMap((id) => {
        const row = readRow(reader, id);
        if (!row) return [];
        // The copy keeps a machine from changing or retaining a page of the map.
        return { ...row, shard: isDamaged(row) ? shardOfRow(id, shards) : row.shard, data: Buffer.from(row.data) };
      }),
    ),
  due: (query) => read((reader) => dueRows(tolerantReader(reader), query)),
  list: (query) => listRows(system, read, query),
});
