/*
 * The rows of the local and the replicated store, in a sorted map. A row and its index keys change in one write.
 *   r ID               the row: its columns as a line of JSON, then its data
 *   s "STATE" ID       an index key for each active state
 *   t "STATUS" ID      an index key for the status
 *   w TIME SHARD : ID  an index key for `wakeAt`, in 14 hexadecimal digits
 * The local store keeps `details` as the last column. The replicated store keeps them, after the row's revision, as the
 * value of the key for the status.
 * A damaged row does not tell its index keys, so they outlive it. Queries therefore check each key against its row.
 */

import type { OwnershipTable } from '@synod/machines/internal/shard-ownership';
import type { TableChange, TableReader } from '@synod/runtime/internal';
import type { EntityDetails, EntityRow, EntityWrite } from '../../contract/store.ts';
import { withCreationTime } from '../../old-data/rows.ts';
import { needsSpace } from '../../table/full-disk.ts';
import { ExtraChanges } from './history.ts';
import { bufferOf, NO_BYTES, sortableNumber, tolerantReader } from './keys.ts';

type Columns = Omit<EntityRow, 'data'>;

/** Keys have a limited length, so longer states share an index key. */
const STATE_UNITS = 100;
const NEWLINE = 10;
export const STATUSES = ['active', 'done', 'parked'];
/** The columns of a row whose own ones cannot be read. Its revision is higher than any that it had. */
const DAMAGED = { shard: -1, revision: 2 ** 40, status: 'parked', states: [], wakeAt: null } as const;

export const statePrefix = (state: string) => `s${JSON.stringify(state.slice(0, STATE_UNITS))}`;
export const statusPrefix = (status: string) => `t"${status}"`;
export const timePrefix = (time: number) => `w${sortableNumber(time)}`;
export const wakeKey = (wakeAt: number, shard: number, id: string) => `${timePrefix(wakeAt)}${shard}:${id}`;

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

function packDetails({ updatedAt, enteredAt, version, error, fields, createdAt }: EntityDetails): unknown[] {
  const packed = [updatedAt, enteredAt, version, error, fields];
  if (createdAt !== undefined) packed.push(createdAt);
  return packed;
}

function withDetails(row: Omit<EntityRow, 'details'> & { details?: EntityDetails }, packed: unknown): EntityRow {
  if (!Array.isArray(packed) || !Array.isArray(packed[1])) return row;
  const [updatedAt, enteredAt, version, error, fields, createdAt] = packed;
  row.details = { updatedAt, enteredAt, version, error, fields, ...(createdAt !== undefined && { createdAt }) };
  return row;
}

function encodeRow(
  { shard, revision, status, states, wakeAt }: Columns,
  data: Uint8Array,
  details?: EntityDetails,
): Uint8Array {
  const values: unknown[] = [shard, revision, status, states, wakeAt];
  if (details) values.push(packDetails(details));
  const line = `${JSON.stringify(values)}\n`;
  const row = Buffer.allocUnsafe(Buffer.byteLength(line) + data.length);
  row.set(data, row.write(line));
  return row;
}

function decodeRow(id: string, bytes: Uint8Array): EntityRow {
  const end = bytes.indexOf(NEWLINE);
  try {
    const [shard, revision, status, states, wakeAt, details] = JSON.parse(bufferOf(bytes).toString('utf8', 0, end));
    const hasNumbers = typeof shard === 'number' && typeof revision === 'number' && typeof (wakeAt ?? 0) === 'number';
    if (hasNumbers && wakeAt !== undefined && (status === null || STATUSES.includes(status)) && states.every(isText))
      return withDetails({ id, shard, revision, status, states, wakeAt, data: bytes.subarray(end + 1) }, details);
  } catch {
    // The columns are no JSON array, or the states are none.
  }
  return { id, ...DAMAGED, data: bytes };
}

const isText = (value: unknown): boolean => typeof value === 'string';
export const isDamaged = ({ shard }: Columns): boolean => shard === DAMAGED.shard;

export function readRow(reader: TableReader, id: string): EntityRow | undefined {
  const bytes = reader.get(`r${id}`);
  const row = bytes && decodeRow(id, bytes);
  if (!row?.status || row.details) return row && withCreationTime(row);
  const apart = tolerantReader(reader).get(statusPrefix(row.status) + id);
  if (!apart?.length) return row;
  try {
    const [revision, details] = JSON.parse(bufferOf(apart).toString());
    return revision === row.revision ? withCreationTime(withDetails(row, details)) : row;
  } catch {
    // The next write replaces the damaged details.
    return row;
  }
}

/** The entries that store a new row. */
export const rowEntries = (row: EntityRow): TableChange[] => [
  [`r${row.id}`, encodeRow(row, row.data, row.details)],
  ...indexKeys(row).map((key) => [key, NO_BYTES] as const),
];

/** These details do not count toward the size of the map, which saves a read in each step. */
function writeDetailsApart({ changes }: ExtraChanges, { id, revision, status, details, data }: EntityWrite): void {
  if (data && status && details)
    changes.push([statusPrefix(status) + id, Buffer.from(JSON.stringify([revision, packDetails(details)]))]);
}

export const hasRows = (reader: TableReader): boolean => reader.keys('r', 'r', 1).length > 0;
export const hasEntities = (reader: TableReader): boolean => reader.keys('t', 't', 1).length > 0;

const bytesOfRow = (id: string, row: Uint8Array | undefined): number => (row ? id.length + row.length : 0);
const bytesOfKeys = (keys: readonly string[]): number => keys.reduce((sum, key) => sum + key.length, 0);

/**
 * Checks the conditions of `writes`. Returns the changes to store, the refused ids, about how many bytes the map grows,
 * and whether a write adds data. The changes in `extra` follow the others. A commit without writes sweeps deleted
 * records.
 */
export function planCommit(
  reader: TableReader,
  { shards }: OwnershipTable,
  writes: readonly EntityWrite[],
  details: 'in rows' | 'apart',
) {
  const extra = new ExtraChanges(tolerantReader(reader));
  if (writes.length === 0) extra.sweep();
  const changes: TableChange[] = [];
  const refused: string[] = [];
  let growth = 0;
  let addsData = false;
  for (const write of writes) {
    const { id, data, history } = write;
    const rowKey = `r${id}`;
    const stored = reader.get(rowKey);
    const before = stored && decodeRow(id, stored);
    const isRepair = before !== undefined && isDamaged(before);
    if (shards[write.shard]?.token !== write.token || (!isRepair && (before?.revision ?? 0) !== write.revision - 1)) {
      refused.push(id);
      continue;
    }
    const row = data ? encodeRow(write, data, details === 'apart' ? undefined : write.details) : undefined;
    changes.push([rowKey, row]);
    growth += bytesOfRow(id, row) - bytesOfRow(id, stored);
    addsData ||= !isRepair && needsSpace(before, write);
    if (history) extra.writeHistory(id, history);
    if (details === 'apart') writeDetailsApart(extra, write);
    if (before && row && haveSameKeys(before, write)) continue;
    const oldKeys = isRepair ? STATUSES.map((status) => statusPrefix(status) + id) : before ? indexKeys(before) : [];
    const newKeys = row ? indexKeys(write) : [];
    for (const key of oldKeys) if (!newKeys.includes(key)) changes.push([key, undefined]);
    for (const key of newKeys) if (isRepair || !oldKeys.includes(key)) changes.push([key, NO_BYTES]);
    growth += bytesOfKeys(newKeys) - bytesOfKeys(oldKeys);
  }
  return { changes, refused, growth, addsData, extra };
}
