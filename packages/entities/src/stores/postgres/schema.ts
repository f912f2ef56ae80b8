// The server caches the plans of PL/pgSQL routines, even behind a pooler without prepared statements.

import { SynodError } from '@synod/protocol';
import type { PostgresQuery } from '@synod/runtime/internal/postgres';
import { CLIENT_VERSION } from '../../hosts/members.ts';
import { INBOX_ROUTINES } from './inbox-schema.ts';
import { MIGRATIONS } from './migrations.ts';
import { READ_ROUTINES } from './read-routines.ts';
import { type Layout, migrationSql } from './schema-change.ts';
import { createSingleUpdate, createStagedCommit } from './single-update.ts';
import { WRITE_ROUTINES } from './write-routines.ts';

const ROUTINES = [...WRITE_ROUTINES, createSingleUpdate, createStagedCommit, ...READ_ROUTINES, ...INBOX_ROUTINES];

export const STORE_LAYOUT: Layout = {
  sqlName: 'postgresSchema',
  mainTable: 'entities',
  versionTable: 'entity_schema',
  migrations: MIGRATIONS,
  routines: (schema) => ROUTINES.map((part) => part(schema)).join('\n'),
  leases: (schema) => `SELECT member->>'node' AS holder, concat_ws(' ', set_id, id, heartbeat) AS beat,
      (member->>'leaseMs')::float8 * interval '1 ms' AS lasts
    FROM ${schema}.entity_members WHERE member->>'version' <> '${CLIENT_VERSION}'`,
  locked: ['entity_sets', 'entity_members', 'entities'],
};

/**
 * The SQL that creates the store's tables and routines or migrates them, for a migration tool. Several clients may run
 * it at once. It waits until the leases of an earlier release's hosts have run out, and fails without any effect if
 * one is renewed.
 * @throws SynodError `POSTGRES_INVALID`
 */
export function postgresSchema(schema = 'synod'): string {
  return migrationSql(schema, STORE_LAYOUT);
}

/** @throws SynodError `POSTGRES_INVALID`. */
export async function checkEncoding(query: PostgresQuery): Promise<void> {
  const [encoding] = await query(`SELECT to_json(current_setting('server_encoding'))`);
  if (!/^(UTF8|SQL_ASCII)$/.test(String(encoding)))
    throw new SynodError(
      'POSTGRES_INVALID',
      `The database's encoding ${encoding} cannot store every id; use a database with the encoding UTF8.`,
    );
}
