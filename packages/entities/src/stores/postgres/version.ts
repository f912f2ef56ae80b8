import { SynodError } from '@synod/protocol';
import type { PostgresQuery } from '@synod/runtime/internal/postgres';

/** A schema names the oldest `version` that can still use it. */
const SCHEMA_VERSION = 1;

/** Returns 0 if the schema is missing. @throws SynodError `POSTGRES_INVALID`, `POSTGRES_SCHEMA_VERSION`. */
export async function schemaNumberOf(query: PostgresQuery, name: string): Promise<number> {
  const [encoding, exists] = await query(`SELECT to_json(current_setting('server_encoding'));
    SELECT 'true' FROM pg_tables WHERE schemaname = '${name}' AND tablename = 'entity_schema'`);
  if (!/^(UTF8|SQL_ASCII)$/.test(String(encoding)))
    throw new SynodError(
      'POSTGRES_INVALID',
      `The database's encoding ${encoding} cannot store every id; use a database with the encoding UTF8.`,
    );
  if (!exists) return 0;
  const [row] = await query<{ version: number; migration?: number }>(
    `SELECT to_json(s) FROM "${name}".entity_schema s`,
  );
  if (row?.version === SCHEMA_VERSION) return row.migration ?? 1;
  throw new SynodError(
    'POSTGRES_SCHEMA_VERSION',
    `The schema "${name}" has version ${row?.version}, but this release uses version ${SCHEMA_VERSION}; use the release that wrote it.`,
    { details: { schema: name, found: row?.version, wanted: SCHEMA_VERSION } },
  );
}
