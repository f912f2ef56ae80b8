/*
 * The rows of the local and the replicated store, in a sorted map. A row and its index keys change in one write.
 *   r ID               the row: its columns as a line of JSON, then its data
 *   s "STATE" ID       an index key for each active state
 *   t "STATUS" ID      an index key for the status
 *   w TIME SHARD : ID  an index key for `wakeAt`, in 14 hexadecimal digits
 */

import type { OwnershipTable } from '@synod/machines/shard-ownership';
import type { StorageTable, System, TableChange, TableReader } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/hosting';
import type { DueQuery, DueRow, EntityRow, EntitySummary, EntityTable, EntityWrite, SummaryQuery } from '../store.ts';

type Columns = Omit<EntityRow, 'data'>;

const TIME_DIGITS = 14;
/** Keys have a limited length, so longer states share an index key. */
const STATE_UNITS = 100;
/** The number of keys that a scan reads at once, if its first read did not fill the page. */
const SCAN_KEYS = 2_048;
const NEWLINE = 10;
const NO_BYTES = new Uint8Array(0);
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

const encodeRow = ({ shard, revision, status, states, wakeAt }: Columns, data: Uint8Array): Uint8Array =>
  Buffer.concat([Buffer.from(`${JSON.stringify([shard, revision, status, states, wakeAt])}\n`), data]);

function decodeRow(id: string, bytes: Uint8Array): EntityRow {
  const end = bytes.indexOf(NEWLINE);
  const [shard, revision, status, states, wakeAt] = JSON.parse(decoder.decode(bytes.subarray(0, end)));
  return { id, shard, revision, status, states, wakeAt, data: bytes.subarray(end + 1) };
}

function readRow(reader: TableReader, id: string): EntityRow | undefined {
  const bytes = reader.get(`r${id}`);
  return bytes && decodeRow(id, bytes);
}

const storedBytes = (id: string, row: Uint8Array | null | undefined, keys: readonly string[]): number =>
  row ? keys.reduce((sum, key) => sum + key.length, id.length + row.length) : 0;

/** Checks the conditions of `writes`. Returns the changes to store, the refused ids, and about how many bytes the map grows. */
export function planCommit(reader: TableReader, { shards }: OwnershipTable, writes: readonly EntityWrite[]) {
  const changes: TableChange[] = [];
  const refused: string[] = [];
  let growth = 0;
  for (const write of writes) {
    const { id, data } = write;
    const stored = reader.get(`r${id}`);
    const before = stored && decodeRow(id, stored);
    if (shards[write.shard]?.token !== write.token || (before?.revision ?? 0) !== write.revision - 1) {
      refused.push(id);
      continue;
    }
    const row = data ? encodeRow(write, data) : undefined;
    const [oldKeys, newKeys] = [before ? indexKeys(before) : [], row ? indexKeys(write) : []];
    changes.push([`r${id}`, row]);
    for (const key of oldKeys) if (!newKeys.includes(key)) changes.push([key, undefined]);
    for (const key of newKeys) if (!oldKeys.includes(key)) changes.push([key, NO_BYTES]);
    growth += storedBytes(id, row, newKeys) - storedBytes(id, stored, oldKeys);
  }
  return { changes, refused, growth };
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
      if (row && rows.push({ id: row.id, shard, revision: row.revision, wakeAt }) === limit) return rows;
    }
    if (keys.length < count) break;
    next = successor(keys.at(-1) as string);
  }
  return rows;
}

function listPrefix({ state, status }: SummaryQuery): string {
  if (state !== undefined && status !== 'parked') return statePrefix(state);
  return status === undefined ? 'r' : statusPrefix(status);
}

async function listRows(system: System, read: StorageTable['read'], query: SummaryQuery): Promise<EntitySummary[]> {
  const { state, after, limit } = query;
  const prefix = listPrefix(query);
  const rows: EntitySummary[] = [];
  /** Adds the matching rows among `count` keys, and returns the key at which to continue, if any. */
  const scan = (reader: TableReader, from: string, count: number): string | undefined => {
    const keys = reader.keys(prefix, from, count);
    for (const key of keys) {
      const { id, status, states } = readRow(reader, key.slice(prefix.length)) as EntityRow;
      const matches =
        status !== null && status === (query.status ?? status) && (state === undefined || states.includes(state));
      if (matches && rows.push({ id, status, states }) === limit) return undefined;
    }
    return keys.length < count ? undefined : successor(keys.at(-1) as string);
  };
  let next = await read((reader) => scan(reader, after === undefined ? prefix : successor(prefix + after), limit));
  while (next !== undefined) {
    const from = next;
    await new Promise<void>((resolve) => internalsOf(system).host.later(resolve));
    next = await read((reader) => scan(reader, from, SCAN_KEYS));
  }
  return rows;
}

/** The queries of a table, given a linearizable `read`. */
export const rowQueries = (system: System, read: StorageTable['read']): Pick<EntityTable, 'load' | 'due' | 'list'> => ({
  load: (ids) =>
    read((reader) =>
      ids.flatMap((id) => {
        const row = readRow(reader, id);
        // The copy keeps a machine from changing or retaining a page of the map.
        return row ? { ...row, data: Buffer.from(row.data) } : [];
      }),
    ),
  due: (query) => read((reader) => dueRows(reader, query)),
  list: (query) => listRows(system, read, query),
});
