import {
  type EntityStatus,
  type EntitySummary,
  type EntityTable,
  type EntityWrite,
  MAX_ROW_BYTES,
  type SummaryQuery,
} from '../store.ts';
import { BEGIN_BRIEFLY, isLockTimeout, sqlText } from './postgres-query.ts';
import type { PostgresSet } from './postgres-set.ts';

/** After a commit has met a lock, commits first look for locked rows for this many milliseconds. */
const CAUTION_MS = 10_000;

/** The ids of the rows with idempotency keys are lower than this. */
const AFTER_KEYS = '\x02';

const byId = (a: { readonly id: string }, b: { readonly id: string }): number => (a.id < b.id ? -1 : 1);

/** The lowest text after `id`. Text has no NUL. */
const successor = (id: string | undefined): string => (id === undefined ? '' : `${id}\x01`);

const safeTime = (time: number): number => Math.min(Math.max(-1, time), Number.MAX_SAFE_INTEGER);

/** The data of all writes is one binary parameter. Commits update rows in the order of their ids, which avoids deadlocks. */
function encodeWrites(writes: readonly EntityWrite[]): [columns: object[], data: Buffer] {
  const sorted = writes.toSorted(byId);
  let end = 1;
  const columns = sorted.map(({ id, shard, token, revision, status, states, wakeAt, data }) => {
    const start = end;
    end += data?.length ?? 0;
    // The keys are in the order of jsonb, which saves the server a sort for each row.
    return {
      id,
      size: data?.length,
      shard,
      start,
      token,
      states,
      status,
      wake_at: wakeAt === null ? undefined : safeTime(wakeAt),
      revision,
    };
  });
  return [columns, Buffer.concat(sorted.flatMap(({ data }) => data ?? []))];
}

type LoadedRow = [string, number, number, EntityStatus | null, string[], number | null, string];

/** Reads the primary key where it leads to entities. Elsewhere it uses the index of states, which has only entities but is slower. */
async function listAll(set: PostgresSet, { after, limit }: SummaryQuery): Promise<EntitySummary[]> {
  const { schema } = set.database;
  const from = successor(after);
  if (from >= AFTER_KEYS) {
    const size = Math.ceil(1.25 * limit);
    const rows = await set.read<EntitySummary>(
      () => `SELECT json_build_object('id', id, 'status', status, 'states', states)::text FROM ${schema}.entities
        WHERE set_id = ${set.id} AND id >= ${sqlText(from)} ORDER BY id LIMIT ${size}`,
    );
    const listed = rows.filter(({ status }) => status !== null);
    if (listed.length >= limit || rows.length < size) return listed.slice(0, limit);
  }
  return set.read(
    () => `SELECT summary FROM unnest('{active,done,parked}'::text[]) status,
      ${schema}.entity_list($1, NULL, status, $2, $3) summary ORDER BY summary::json->>'id' COLLATE "C" LIMIT $3`,
    set.id,
    from,
    limit,
  );
}

/** Rejects at once if a row is locked. A commit would wait for it, with a connection and the set's advisory lock. */
const refuseLocked = ({ database: { query, schema }, id }: PostgresSet, writes: readonly EntityWrite[]) =>
  query(`${BEGIN_BRIEFLY} SET LOCAL synchronous_commit = off;
    SELECT count(*) FROM unnest(ARRAY[${writes.map((write) => sqlText(write.id))}]::text[]) wanted, LATERAL (
      SELECT FROM ${schema}.entities WHERE set_id = ${id} AND id = wanted AND xmax <> 0 FOR NO KEY UPDATE NOWAIT) e`);

export function postgresRows(set: PostgresSet): Pick<EntityTable, 'commit' | 'load' | 'due' | 'list'> {
  const { schema } = set.database;
  let cautiousUntil = 0;
  return {
    async commit(writes) {
      try {
        if (performance.now() < cautiousUntil) await refuseLocked(set, writes);
        return await set.write('commit', ...encodeWrites(writes));
      } catch (error) {
        if (isLockTimeout(error)) cautiousUntil = performance.now() + CAUTION_MS;
        throw error;
      }
    },
    async load(ids, postpone) {
      const rows = await set.read<LoadedRow | string>(
        ({ identity }) =>
          identity && postpone && ids.length > 1
            ? `SELECT ${schema}.entity_load_some($1, $2, ${MAX_ROW_BYTES})`
            : `SELECT ${schema}.entity_load($1, $2)`,
        set.id,
        ids,
      );
      for (const row of rows) if (typeof row === 'string') postpone?.(row);
      return rows
        .filter((row) => typeof row !== 'string')
        .map(([id, shard, revision, status, states, wakeAt, data]) => {
          return { id, shard, revision, status, states, wakeAt, data: Buffer.from(data, 'base64') };
        });
    },
    async due({ shards, from, until, after, limit }) {
      if (shards.length === 0) return [];
      const start =
        after && after.wakeAt >= from ? [after.wakeAt, successor(after.id)] : [safeTime(Math.ceil(from)), ''];
      const end = safeTime(Math.floor(until));
      return set.read(
        () => `SELECT ${schema}.entity_due($1, $2, $3, $4, $5, $6)`,
        set.id,
        shards,
        ...start,
        end,
        limit,
      );
    },
    list({ state, status, after, limit }) {
      if (state === undefined && status === undefined) return listAll(set, { after, limit });
      return set.read(
        () => `SELECT ${schema}.entity_list($1, $2, $3, $4, $5)`,
        set.id,
        state,
        status,
        successor(after),
        limit,
      );
    },
  };
}
