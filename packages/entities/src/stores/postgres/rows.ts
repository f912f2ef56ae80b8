import { BEGIN_BRIEFLY, isLockTimeout, sqlArray, sqlText } from '@synod/runtime/internal/postgres';
import type { Standing } from '../../contract/inbox.ts';
import {
  type EntityTable,
  type EntityWrite,
  type HistoryRow,
  MAX_ROW_BYTES,
  type SummaryQuery,
} from '../../contract/store.ts';
import { successor } from '../sorted/keys.ts';
import {
  decodeRecord,
  decodeRow,
  decodeSummary,
  encodeRecords,
  encodeRow,
  JoinedBytes,
  type RecordJson,
  type RowJson,
  SUMMARY_JSON,
  type SummaryJson,
  safeTime,
} from './columns.ts';
import type { PostgresSet, StoredSet } from './set.ts';
import { isUpdate, singleUpdateSql, valuesOfUpdate } from './single-update.ts';

/** After a commit has met a lock, commits first look for locked rows for this many milliseconds. */
const CAUTION_MS = 10_000;

/** The ids of the rows with idempotency keys are lower than this. */
const AFTER_KEYS = '\x02';

const byId = (a: { readonly id: string }, b: { readonly id: string }): number => (a.id < b.id ? -1 : 1);

const MAX_INTEGER = 2 ** 31 - 1;

function encodeHistory(writes: readonly EntityWrite[], bytes: JoinedBytes): object | undefined {
  const ids: string[] = [];
  const put: HistoryRow[] = [];
  const cuts: object[] = [];
  for (const { id, history } of writes) {
    if (!history) continue;
    if (history.from !== undefined) cuts.push({ id, kept: Math.min(history.from, Number.MAX_SAFE_INTEGER) });
    // One statement cannot write a record twice.
    const records = history.put.length > 1 ? new Map(history.put.map((each) => [each.sequence, each])) : history.put;
    for (const record of records.values()) {
      ids.push(id);
      put.push(record);
    }
  }
  return put.length + cuts.length > 0 ? { cuts, ...encodeRecords(ids, put, bytes) } : undefined;
}

/** Returns the refused ids, or undefined if the condition of `stored` fails. */
async function sendWrites(set: PostgresSet, stored: StoredSet, writes: readonly EntityWrite[]) {
  const bytes = new JoinedBytes();
  const [first, second] = writes;
  if (first && !second && isUpdate(first)) {
    const { query, schema } = set.database;
    const history = encodeHistory(writes, bytes);
    const values = [...valuesOfUpdate(first), JSON.stringify(history), history && bytes.all()];
    return (await query<string[]>(singleUpdateSql(schema), set.id, stored.identity, stored.epoch, ...values))[0];
  }
  // Commits update rows in the order of their ids, which avoids deadlocks.
  const sorted = writes.toSorted(byId);
  const rows = sorted.map((write) => encodeRow(write, bytes));
  const history = encodeHistory(sorted, bytes);
  return set.write<string[]>(stored, 'commit', rows, bytes.all(), history);
}

/**
 * Reads the primary key where it leads to entities.
 * Elsewhere it uses the index of states, which has only entities but is slower.
 */
async function listAll(set: PostgresSet, { after, limit }: SummaryQuery): Promise<SummaryJson[]> {
  const { schema } = set.database;
  const from = successor(after);
  if (from >= AFTER_KEYS) {
    const size = Math.ceil(1.25 * limit);
    const rows = await set.read<SummaryJson>(
      `SELECT ${SUMMARY_JSON}::text FROM ${schema}.entities
        WHERE set_id = ${set.id} AND id >= ${sqlText(from)} ORDER BY id LIMIT ${size}`,
    );
    const listed = rows.filter(([, status]) => status !== null);
    if (listed.length >= limit || rows.length < size) return listed.slice(0, limit);
  }
  return set.read(
    `SELECT summary FROM unnest('{active,done,parked}'::text[]) status,
      ${schema}.entity_list($1, NULL, status, $2, $3) summary ORDER BY (summary::json->>0) COLLATE "C" LIMIT $3`,
    set.id,
    from,
    limit,
  );
}

function listRows(set: PostgresSet, { state, status, after, limit }: SummaryQuery): Promise<SummaryJson[]> {
  if (state === undefined && status === undefined) return listAll(set, { after, limit });
  const values = [set.id, state, status, successor(after), limit];
  return set.read(`SELECT ${set.database.schema}.entity_list($1, $2, $3, $4, $5)`, ...values);
}

/** Rejects at once if a row is locked. A commit would wait for it, with a connection and the set's advisory lock. */
const refuseLocked = ({ database: { query, schema }, id }: PostgresSet, writes: readonly EntityWrite[]) =>
  query(`${BEGIN_BRIEFLY} SET LOCAL synchronous_commit = off;
    SELECT count(*) FROM unnest(${sqlArray(writes.map((write) => write.id))}) wanted, LATERAL (
      SELECT FROM ${schema}.entities WHERE set_id = ${id} AND id = wanted AND xmax <> 0 FOR NO KEY UPDATE NOWAIT) e`);

/** Refuses the writes of other epochs. They may depend on commits that a failover has lost. */
async function commitIn(set: PostgresSet, stored: StoredSet, writes: readonly EntityWrite[]) {
  const isCurrent = ({ epoch = stored.epoch }: EntityWrite) => epoch === stored.epoch;
  const refused = await sendWrites(set, stored, writes.filter(isCurrent));
  for (const write of writes) if (!isCurrent(write)) refused?.push(write.id);
  return refused;
}

export function postgresRows(set: PostgresSet): Pick<EntityTable, 'commit' | 'load' | 'due' | 'list' | 'history'> {
  const { query, schema } = set.database;
  let cautiousUntil = 0;
  return {
    async commit(writes) {
      try {
        if (performance.now() < cautiousUntil) await refuseLocked(set, writes);
        return await set.checked((stored) => commitIn(set, stored, writes));
      } catch (error) {
        if (isLockTimeout(error)) cautiousUntil = performance.now() + CAUTION_MS;
        throw error;
      }
    },
    load: (ids, postpone, check) =>
      set.checked(async ({ identity, epoch, timeline }) => {
        const values = [set.id, identity, epoch, ids, postpone ? MAX_ROW_BYTES : MAX_INTEGER, check?.shards ?? []];
        const rows = await query<RowJson | string>(
          `SELECT ${schema}.entity_load_some($1, $2, $3, $4, $5, $6)`,
          ...values,
        );
        const standing = rows.pop() as Standing | undefined;
        if (!standing) return undefined;
        for (const row of rows) if (typeof row === 'string') postpone?.(row);
        if (check?.shards.length) check.found({ ...standing, epoch, timeline });
        return rows.filter((row) => Array.isArray(row)).map(decodeRow);
      }),
    async due({ shards, from, until, after, limit }) {
      if (shards.length === 0) return [];
      const start =
        after && after.wakeAt >= from ? [after.wakeAt, successor(after.id)] : [safeTime(Math.ceil(from)), ''];
      const end = safeTime(Math.floor(until));
      return set.read(`SELECT ${schema}.entity_due($1, $2, $3, $4, $5, $6)`, set.id, shards, ...start, end, limit);
    },
    async list(wanted) {
      return (await listRows(set, wanted)).map(decodeSummary);
    },
    async history({ id, from, limit }) {
      const values = [set.id, id, from, Math.min(limit, MAX_INTEGER)];
      const records = await set.read<RecordJson>(`SELECT ${schema}.entity_records($1, $2, $3, $2, $4)`, ...values);
      return records.map(decodeRecord);
    },
  };
}
