// Creates and migrates tables in PostgreSQL, for the store and for the transport.

import { SynodError } from '@synod/protocol';
import { type PostgresQuery, sqlStateOf } from '@synod/runtime/internal/postgres';
import { describeError } from '@synod/statechart/internal';
import { checkSchemaName } from '../../values/ids.ts';
import { GRANTEE } from './grants.ts';
import { LOCK_CLASS } from './routine-parts.ts';

const INSUFFICIENT_PRIVILEGE = '42501';
const OBJECT_IN_USE = '55006';

/** Statements of PL/pgSQL for a schema, whose name is quoted. */
type Statements = (schema: string) => string;

/** The step from one version to the next. Databases have the result of a released one, so that never changes. */
export interface Migration {
  readonly tables: Statements;
  /** The routines whose parameters change. Their successors get their owner and their grants. */
  readonly replaces?: readonly string[];
  /** Gives the rights on what it has added. They run once all routines exist. */
  readonly grants?: Statements;
}

/** A group of tables and routines with one version. */
export interface Layout {
  /** The public function that returns its SQL. */
  readonly sqlName: string;
  /** A table that every version has. */
  readonly mainTable: string;
  /** The table whose only row has the version. Without it, the version is 1. */
  readonly versionTable: string;
  /** The first entry leads to version 1. */
  readonly migrations: readonly Migration[];
  /** Creates or replaces today's routines and views, after the last migration. */
  readonly routines: Statements;
  /** A query of the leases: the `holder`, a `beat` that each renewal changes, and the interval that it `lasts`. */
  readonly leases: Statements;
  /** The tables that a migration locks, in this order. The leases are in one of them. */
  readonly locked: readonly string[];
}

const lacksTable = (name: string, table: string): string =>
  `NOT EXISTS (SELECT FROM pg_tables WHERE schemaname = '${name}' AND tablename = '${table}')`;

/** The store's versions 2 and 3 have their number in the column `migration`. */
const storedVersionSql = (name: string, { versionTable }: Layout): string =>
  `SELECT coalesce((to_jsonb(s)->>'migration')::integer, version) FROM "${name}".${versionTable} s`;

/**
 * Locks the tables once every lease has run out without a renewal. Leases need not have a clock, so it watches them.
 * Until then it holds up nobody.
 */
const awaitLeases = (name: string, { leases, locked, mainTable }: Layout): string => `
IF NOT (SELECT pg_has_role(relowner, 'USAGE') FROM pg_class WHERE oid = '"${name}".${mainTable}'::regclass) THEN
  RAISE insufficient_privilege USING MESSAGE = 'only the owner of the tables may migrate them';
END IF;
SELECT array_agg(beat), clock_timestamp() + max(lasts) INTO first_beats, last_lease_ends FROM (${leases(`"${name}"`)}) l;
SET LOCAL lock_timeout = '4s';
LOOP
  is_last_look := clock_timestamp() >= last_lease_ends OR NOT EXISTS (${leases(`"${name}"`)});
  IF is_last_look THEN LOCK ${locked.map((table) => `"${name}".${table}`).join(', ')}; END IF;
  SELECT string_agg(DISTINCT to_json(holder)::text, ', ') INTO running FROM (${leases(`"${name}"`)}) l
    WHERE beat <> ALL (coalesce(first_beats, '{}'));
  IF running IS NOT NULL THEN
    RAISE object_in_use USING MESSAGE = format(
      'The schema "${name}" cannot be migrated while an earlier release of Synod uses it. Stop the instance %s, and any others of that release.',
      running);
  END IF;
  EXIT WHEN is_last_look;
  PERFORM pg_sleep(0.1);
END LOOP;`;

/** Frees the names of routines for their successors. */
const retire = (name: string, routines: readonly string[]): string => `
FOR granting IN
  SELECT format('ALTER ROUTINE %s RENAME TO %I', oid::regprocedure, proname || ' retired') FROM pg_proc
  WHERE pronamespace = '"${name}"'::regnamespace AND proname = ANY ('{${routines}}')
LOOP
  EXECUTE granting;
END LOOP;`;

/** Gives each successor exactly the owner and the grants of its retired routine, and drops that. */
const succeed = (name: string): string => `
FOR pair IN
  SELECT o.oid::regprocedure AS retired, n.oid::regprocedure AS successor, o.proowner::regrole AS owner,
    coalesce(o.proacl, acldefault('f', o.proowner)) AS rights
  FROM pg_proc o JOIN pg_proc n ON n.pronamespace = o.pronamespace AND o.proname = n.proname || ' retired'
  WHERE o.pronamespace = '"${name}"'::regnamespace
LOOP
  EXECUTE format('ALTER ROUTINE %s OWNER TO %s', pair.successor, pair.owner);
  FOR granting IN
    SELECT format('REVOKE ALL ON ROUTINE %s FROM %s', pair.successor, ${GRANTEE})
    FROM pg_proc, aclexplode(coalesce(proacl, acldefault('f', proowner))) WHERE oid = pair.successor
    UNION ALL
    SELECT format('GRANT EXECUTE ON ROUTINE %s TO %s %s', pair.successor, ${GRANTEE},
      CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
    FROM aclexplode(pair.rights)
  LOOP
    EXECUTE granting;
  END LOOP;
  EXECUTE format('DROP ROUTINE %s', pair.retired);
END LOOP;`;

/**
 * One statement that creates the schema if it is missing, and brings the tables to today's version.
 * @throws SynodError `POSTGRES_INVALID`
 */
export function migrationSql(name: string, layout: Layout): string {
  checkSchemaName(name);
  const { mainTable, versionTable, migrations, routines } = layout;
  const schema = `"${name}"`;
  const forMissing = (statementsOf: (migration: Migration) => string | undefined) =>
    migrations
      .map((migration, at) => [statementsOf(migration), at + 1])
      .flatMap(([statements, version]) =>
        statements ? `IF found_version < ${version} THEN${statements}\nEND IF;` : [],
      )
      .join('\n');
  // The schema's lock is negative, unlike those of sets. The table of the version gets no UPDATE, which a publication
  // would refuse for lack of a key.
  return `DO $schema$ DECLARE
  usual_timeout text := current_setting('lock_timeout');
  found_version integer;
  first_beats text[];
  last_lease_ends timestamptz;
  is_last_look boolean;
  running text;
  granting text;
  pair record;
BEGIN
PERFORM pg_advisory_xact_lock(${LOCK_CLASS}, -1 - (hashtext('${name}') & 2147483647));
IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = '${name}') THEN CREATE SCHEMA ${schema}; END IF;
IF ${lacksTable(name, mainTable)} THEN found_version := 0;
ELSIF ${lacksTable(name, versionTable)} THEN found_version := 1;
ELSE found_version := (${storedVersionSql(name, layout)});
END IF;
IF found_version >= ${migrations.length} THEN RETURN; END IF;
IF found_version > 0 THEN${awaitLeases(name, layout)}
END IF;
${forMissing(({ tables, replaces }) => tables(schema) + (replaces ? retire(name, replaces) : ''))}
${routines(schema)}
${succeed(name)}
${forMissing(({ grants }) => grants?.(schema))}
ALTER TABLE ${schema}.${versionTable} DROP version, ADD version integer NOT NULL DEFAULT ${migrations.length};
PERFORM set_config('lock_timeout', usual_timeout, true);
END $schema$;
`;
}

/** The version of the tables, or 0 if they are missing. @throws SynodError `POSTGRES_SCHEMA_VERSION`. */
export async function versionOfTables(query: PostgresQuery, name: string, layout: Layout): Promise<number> {
  const lacking = [layout.mainTable, layout.versionTable].map((table) => lacksTable(name, table));
  const [[lacksTables, lacksVersion] = []] = await query<boolean[]>(`SELECT json_build_array(${lacking})`);
  if (lacksTables || lacksVersion) return lacksTables ? 0 : 1;
  const [found = Number.NaN] = await query<number>(storedVersionSql(name, layout));
  const wanted = layout.migrations.length;
  if (found <= wanted) return found;
  throw new SynodError(
    'POSTGRES_SCHEMA_VERSION',
    `The table "${name}".${layout.versionTable} has version ${found}, but this release uses version ${wanted}; use the release that wrote it.`,
    { details: { schema: name, found, wanted } },
  );
}

/**
 * Creates or migrates the tables, unless they have today's version. `run` executes the SQL that does so. It may take
 * long if the tables exist, because it waits for leases and builds indexes.
 * @throws SynodError `POSTGRES_SCHEMA_VERSION`, `POSTGRES_SCHEMA_IN_USE`, `POSTGRES_MIGRATION_NEEDED`.
 */
export async function migrateTables(
  query: PostgresQuery,
  name: string,
  layout: Layout,
  run: (sql: string, exist: boolean) => Promise<unknown>,
): Promise<void> {
  const found = await versionOfTables(query, name, layout);
  if (found === layout.migrations.length) return;
  try {
    await run(migrationSql(name, layout), found > 0);
  } catch (error) {
    const { cause } = error as { cause: Error };
    if (sqlStateOf(error) === OBJECT_IN_USE) throw new SynodError('POSTGRES_SCHEMA_IN_USE', cause.message, { cause });
    if (sqlStateOf(error) !== INSUFFICIENT_PRIVILEGE) throw error;
    const [task, before] = found > 0 ? ['migrate', 'stop all instances of the earlier release, and '] : ['create', ''];
    throw new SynodError(
      'POSTGRES_MIGRATION_NEEDED',
      `This role may not ${task} the tables in the schema "${name}" (${describeError(cause)}); ${before}run the SQL that ${layout.sqlName}('${name}') of synod/entities/postgres returns, as their owner.`,
      { cause },
    );
  }
  // Another release may have come first.
  await versionOfTables(query, name, layout);
}
