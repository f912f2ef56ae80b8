import type { System } from '@synod/runtime';
import type { PostgresQuery } from '@synod/runtime/internal/postgres';
import type { DumpedPart } from '../../contract/inbox.ts';
import { MAX_ROW_BYTES, type StorePart } from '../../contract/store.ts';
import { tablesOfVersion } from '../../old-data/postgres.ts';
import { successor } from '../sorted/keys.ts';
import { decodeRecord, decodeRow, type RecordJson, ROW_JSON, type RowJson } from './columns.ts';
import type { PostgresDatabase } from './database.ts';
import { readInbox } from './inbox.ts';
import { STORE_LAYOUT } from './schema.ts';
import { versionOfTables } from './schema-change.ts';

const PAGE = 2_000;

/** `length` reads no large value, so a page finds its end cheaply. */
async function* rowsOf(query: PostgresQuery, entities: string, set: number): AsyncGenerator<StorePart> {
  for (let after: string | undefined, limit = PAGE; ;) {
    const page = await query<RowJson>(
      `SELECT ${ROW_JSON} FROM (
        SELECT *, sum(size) OVER (ORDER BY id ROWS UNBOUNDED PRECEDING) - size AS start FROM (
          SELECT *, length(data) + octet_length(concat(id, states, error, fields)) AS size
          FROM ${entities} WHERE set_id = $1 AND id >= $2 ORDER BY id LIMIT $3) page) placed
      WHERE start < ${MAX_ROW_BYTES} ORDER BY id`,
      set,
      successor(after),
      limit,
    );
    if (page.length === 0) return;
    const rows = page.map(decodeRow);
    after = rows.at(-1)?.id;
    limit = Math.min(PAGE, 2 * rows.length);
    yield { type: 'rows', rows };
  }
}

async function* recordsOf(query: PostgresQuery, schema: string, set: number): AsyncGenerator<StorePart> {
  const [lastId] = await query(
    `SELECT to_json(id) FROM ${schema}.entity_history WHERE set_id = $1 ORDER BY id DESC LIMIT 1`,
    set,
  );
  for (let from: [string, number] = ['', 0]; ;) {
    const page: RecordJson[] = await query(
      `SELECT ${schema}.entity_records($1, $2, $3, $4, $5)`,
      set,
      ...from,
      lastId,
      PAGE,
    );
    const last = page.at(-1);
    if (!last) return;
    from = [last[0], last[1] + 1];
    yield { type: 'history', records: page.map((json) => ({ id: json[0], ...decodeRecord(json) })) };
  }
}

/** Reads all sets from one snapshot. It creates nothing, and no commit waits for it. */
export async function* dumpPostgres(database: PostgresDatabase, system: System): AsyncGenerator<DumpedPart> {
  const { begin, schema, schemaName } = database;
  const { query, end } = await begin(system, 'REPEATABLE READ, READ ONLY');
  try {
    const schemaVersion = await versionOfTables(query, schemaName, STORE_LAYOUT);
    if (schemaVersion === 0) return;
    const { entities, hasHistory, hasInbox } = tablesOfVersion(schema, schemaVersion);
    const sets = await query<[number, string, number, number]>(`SET LOCAL enable_sort = off;
      SELECT json_build_array(id, name, cardinality(tokens), (SELECT max(each) FROM unnest(versions) each))
      FROM ${schema}.entity_sets ORDER BY name COLLATE "C"`);
    for (const [set, name, shards, version] of sets) {
      yield { type: 'table', name, shards, version };
      yield* rowsOf(query, entities, set);
      if (hasHistory) yield* recordsOf(query, schema, set);
      if (hasInbox) for await (const messages of readInbox(query, schema, name)) yield { type: 'inbox', messages };
    }
  } finally {
    end();
  }
}
