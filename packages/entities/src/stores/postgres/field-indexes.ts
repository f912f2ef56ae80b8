// Creates the indexes of fields and orders that lists use. Queries are right without them.

import { createHash } from 'node:crypto';
import { sqlStateOf, sqlText } from '@synod/runtime/internal/postgres';
import { describeError } from '@synod/statechart/internal';
import type { PostgresSet } from './set.ts';

/** The milliseconds until the next look at an index: while another session is at work, and otherwise. */
const BUSY_MS = 1_000;
const RECHECK_MS = 600_000;

/** The SQLSTATEs with which one of two simultaneous builds fails: a deadlock, and a name that is taken. */
const LOST_RACE = ['40P01', '23505'];

const INSUFFICIENT_PRIVILEGE = '42501';

/** An index holds this hash, because PostgreSQL refuses a write whose index entry is too long. */
export const hashSql = (json: string): string => `jsonb_hash_extended(${json}, 0)`;

export const fieldSql = (field: string): string => `fields->${sqlText(field)}`;

export const indexNameOf = (type: 'field' | 'order', content: string): string =>
  `entities_${type}_${createHash('sha256').update(content).digest('hex').slice(0, 16)}`;

export interface WantedIndex {
  readonly name: string;
  /** The SQL after the name of the table. */
  readonly definition: string;
  /** Describes its lists in the log. */
  readonly purpose: string;
  /** Set if the app's own index of this field can replace it. */
  readonly field?: string;
}

export const indexOfField = (field: string): WantedIndex => ({
  name: indexNameOf('field', field),
  definition: `(set_id, ${hashSql(fieldSql(field))}, id)`,
  purpose: `by ${JSON.stringify(field)}`,
  field,
});

const isAppIndexSql = (field: string): string => `indpred IS NULL
  AND strpos(pg_get_indexdef(indexrelid), format('(set_id, ((fields -> %L::text)), id)', ${sqlText(field)})) > 0`;

/**
 * An index by the manual's SQL counts as `valid`, once the remains of a failed build are dropped.
 * Autovacuum has no user, and gives way to a build.
 */
const standingSql = (schema: string, { name, field }: WantedIndex): string => `SELECT to_json(CASE
    WHEN EXISTS (SELECT FROM pg_index WHERE indrelid = entities AND indisvalid
      AND (indexrelid = own OR own IS NULL AND ${field === undefined ? 'false' : isAppIndexSql(field)}))
      THEN 'valid'
    WHEN EXISTS (SELECT FROM pg_locks l JOIN pg_stat_activity a ON a.pid = l.pid AND a.datid = l.database
      WHERE relation = entities AND mode = 'ShareUpdateExclusiveLock'
        AND datname = current_database() AND usesysid IS NOT NULL) THEN 'busy'
    WHEN own IS NULL THEN 'missing' ELSE 'invalid' END)::text
  FROM to_regclass('${schema}.entities') entities, to_regclass('${schema}.${name}') own`;

/** Returns a function that asks for an index. It builds one index at a time, until `signal` aborts. */
export function postgresIndexBuilder(set: PostgresSet, signal: AbortSignal): (index: WantedIndex) => void {
  const { schema, maintain } = set.database;
  const lookAt = new Map<string, number>();
  let queue = Promise.resolve();
  /** The pause after a failure, in milliseconds. Each failure doubles it. */
  let retryMs = BUSY_MS;

  /** Returns the milliseconds until the next look. */
  async function ensure(index: WantedIndex): Promise<number> {
    if (signal.aborted) return RECHECK_MS;
    // Lists report an outage.
    const [standing = 'busy'] = await set.read<string>(standingSql(schema, index)).catch(() => []);
    if (standing === 'valid') return RECHECK_MS;
    if (standing === 'busy') return BUSY_MS;
    const { name, definition, purpose } = index;
    const drop = `DROP INDEX CONCURRENTLY IF EXISTS ${schema}.${name}`;
    const create = `CREATE INDEX CONCURRENTLY IF NOT EXISTS ${name} ON ${schema}.entities ${definition}`;
    const analyze = `ANALYZE ${schema}.entities`;
    try {
      if (standing === 'invalid') return await maintain(drop, signal).then(() => ensure(index));
      await maintain(create, signal);
      await maintain(analyze, signal);
      // The statement may have skipped the index of another session, which may yet fail.
      return BUSY_MS;
    } catch (error) {
      if (signal.aborted || LOST_RACE.includes(sqlStateOf(error))) return BUSY_MS;
      set.options.warn(
        'POSTGRES_INDEX_NEEDED',
        `Lists of the entities "${set.options.name}" ${purpose} read all rows, because their index could not be created (${describeError((error as Error).cause ?? error)}). Run these statements one by one as the table's owner: ${drop}; ${create}; ${analyze};`,
      );
      if (sqlStateOf(error) === INSUFFICIENT_PRIVILEGE) return RECHECK_MS;
      // The build may have left an invalid index, which each write maintains.
      retryMs = Math.min(RECHECK_MS, 2 * retryMs);
      return retryMs;
    }
  }

  return (index) => {
    if (performance.now() < (lookAt.get(index.name) ?? 0)) return;
    lookAt.set(index.name, Number.POSITIVE_INFINITY);
    queue = queue.then(async () => {
      const pauseMs = await ensure(index);
      lookAt.set(index.name, performance.now() + pauseMs);
    });
  };
}
