import { setTimeout as sleep } from 'node:timers/promises';
import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import { SynodError } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { DURABLE, type PostgresQuery } from '@synod/runtime/internal/postgres';
import type { DumpedPart } from '../../contract/inbox.ts';
import type { StorePart } from '../../contract/store.ts';
import { withoutClients } from '../../hosts/members.ts';
import { withCreationTime } from '../../old-data/rows.ts';
import { marksOfRow } from '../../row/marks.ts';
import { encodedRecordsSql, encodedRowsSql, encodeRecords, encodeRow, JoinedBytes, ROW_COLUMNS } from './columns.ts';
import type { PostgresDatabase } from './database.ts';
import { restoreInbox } from './inbox.ts';
import { freeShards } from './routine-parts.ts';
import { checkEncoding, STORE_LAYOUT } from './schema.ts';
import { migrateTables, versionOfTables } from './schema-change.ts';

/**
 * A host counts as running until it has been silent for its lease.
 * A restore waits at most this many milliseconds for that.
 */
const MAX_WATCH_MS = 60_000;
const LOOK_MS = 100;

const notEmpty = (schema: string, why: string) =>
  new SynodError('ENTITY_STORE_NOT_EMPTY', `The schema ${schema} ${why}, or import into a new schema.`);

/** Returns the hosts of a store without rows. They must not have sent a heartbeat since `before`. */
async function checkUnused(query: PostgresQuery, schema: string, before?: readonly OwnershipMember[]) {
  const [name] = await query<string>(`SELECT to_json(name) FROM ${schema}.entity_sets
    WHERE id = (SELECT set_id FROM ${schema}.entities LIMIT 1)`);
  if (name) throw notEmpty(schema, `already has rows of the entities "${name}"; use an empty database`);
  const members = await query<OwnershipMember>(`SELECT member FROM ${schema}.entity_members`);
  const hosts = withoutClients({ members, shards: [] }).members;
  const running = hosts.find(
    ({ id, heartbeat, leaseMs }) =>
      leaseMs > MAX_WATCH_MS || before?.every((known) => known.id !== id || known.heartbeat !== heartbeat),
  );
  if (running) throw notEmpty(schema, `is in use by the instance ${JSON.stringify(running.node)}; stop all instances`);
  return hosts;
}

/** Checks that the store is unused before locking it, so that a refused restore does not hold up a running app. */
async function lockUnused(query: PostgresQuery, name: string): Promise<void> {
  const schema = `"${name}"`;
  await checkEncoding(query);
  const hosts = (await versionOfTables(query, name, STORE_LAYOUT)) > 0 ? await checkUnused(query, schema) : [];
  const until = performance.now() + Math.max(0, ...hosts.map(({ leaseMs }) => leaseMs));
  while (performance.now() < until) await sleep(LOOK_MS).then(() => checkUnused(query, schema, hosts));
  await migrateTables(query, name, STORE_LAYOUT, (sql) => query(sql));
  await query(`LOCK ${schema}.entity_sets, ${schema}.entity_members, ${schema}.entities IN EXCLUSIVE MODE`);
  await checkUnused(query, schema, hosts);
  const inbox = `${schema}.entity_inbox`;
  const [receiver] = await query(`LOCK ${inbox} IN EXCLUSIVE MODE; SELECT to_json(name) FROM ${inbox} LIMIT 1`);
  if (receiver) throw notEmpty(schema, `already has messages for the entities "${receiver}"; use an empty database`);
  await query(`DELETE FROM ${schema}.entity_history; ${freeShards(schema)}`);
}

/** A set with another number of shards is replaced, which tells those who have it open. */
async function addSet(query: PostgresQuery, schema: string, { name, shards, version }: StorePart & { type: 'table' }) {
  await query(`DELETE FROM ${schema}.entity_sets WHERE name = $1 AND cardinality(tokens) <> $2`, name, shards);
  const [id] = await query<number>(
    `INSERT INTO ${schema}.entity_sets (name, tokens, versions, owners)
    VALUES ($1, array_fill(0, $2), array_fill($3::bigint, $2), array_fill(NULL::text, $2))
    ON CONFLICT (name) DO UPDATE SET versions = excluded.versions RETURNING id`,
    name,
    [shards],
    version,
  );
  return id;
}

function insertionOf(schema: string, part: Exclude<StorePart, { type: 'table' }>, bytes: JoinedBytes) {
  if (part.type === 'rows')
    return {
      sql: `INSERT INTO ${schema}.entities (set_id, ${ROW_COLUMNS})
        SELECT $1, ${ROW_COLUMNS} FROM (${encodedRowsSql('$2', '$3::bytea')}) r`,
      items: part.rows.map((row) => encodeRow(withCreationTime(row), bytes, marksOfRow(row))),
    };
  const ids = part.records.map(({ id }) => id);
  return {
    sql: `INSERT INTO ${schema}.entity_history SELECT $1, * FROM (${encodedRecordsSql('$2::jsonb', '$3::bytea')}) r`,
    items: encodeRecords(ids, part.records, bytes),
  };
}

/**
 * Stores a dump in one transaction, which also creates or migrates the schema.
 * @throws SynodError `ENTITY_STORE_NOT_EMPTY`, and those of `migrateTables`.
 */
export async function restorePostgres(database: PostgresDatabase, system: System, parts: AsyncIterable<DumpedPart>) {
  const { begin, schema, schemaName } = database;
  const { query, end } = await begin(system, 'READ COMMITTED');
  try {
    await lockUnused(query, schemaName);
    let set: number | undefined;
    for await (const part of parts)
      if (part.type === 'table') set = await addSet(query, schema, part);
      else if (part.type === 'inbox') await restoreInbox(query, schema, set, part.messages);
      else {
        const bytes = new JoinedBytes();
        const { sql, items } = insertionOf(schema, part, bytes);
        await query(sql, set, JSON.stringify(items), bytes.all());
      }
    // ANALYZE skips the tables of another owner.
    await query(`ANALYZE (SKIP_LOCKED) ${schema}.entities; SELECT to_json(${DURABLE})`);
    await query('COMMIT');
  } finally {
    end();
  }
}
