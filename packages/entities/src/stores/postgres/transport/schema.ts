// The tables and routines of the transport. They have their own version, because they work without the store.

import { GRANTEE } from '../grants.ts';
import { type Layout, type Migration, migrationSql } from '../schema-change.ts';

/** The number of the migrations below. */
export const TRANSPORT_VERSION = 2;

const tablesOf = (schema: string) => `${schema}.node_names, ${schema}.node_messages`;
const routinesOf = (schema: string) => `${schema}.node_claim, ${schema}.node_exchange`;

/**
 * A name is `CLUSTER/NODE`. A row of `node_messages` has all payloads of one transaction for one receiver.
 * Unlogged tables cost no WAL and no sync. A crash of the server empties them, which only breaks the sockets.
 * Nothing truncates them while nodes run: a standby replays that lock, and would cancel its backups for it.
 */
const tables = (schema: string) => `
CREATE UNLOGGED TABLE ${schema}.node_names (
  name text COLLATE "C" PRIMARY KEY,
  life text NOT NULL,
  expires_at timestamptz NOT NULL
) WITH (vacuum_truncate = false);
CREATE UNLOGGED TABLE ${schema}.node_messages (
  receiver text COLLATE "C",
  xid xid8,
  sender text NOT NULL,
  data bytea NOT NULL,
  PRIMARY KEY (receiver, xid)
) WITH (vacuum_truncate = false, toast_tuple_target = 8160);
ALTER TABLE ${schema}.node_messages ALTER data SET STORAGE EXTERNAL;`;

/**
 * Frees the names that have expired, with their messages. Then it claims or renews one.
 * A node of another release gets no name, and so can neither send nor receive.
 */
const claim = (schema: string) => `
CREATE OR REPLACE FUNCTION ${schema}.node_claim(
  the_name text, the_life text, lease_ms integer, the_version integer = NULL, the_lineage text = NULL)
RETURNS json LANGUAGE plpgsql AS $$
DECLARE
  is_renewal boolean;
  expired text;
BEGIN
  IF the_version IS DISTINCT FROM ${TRANSPORT_VERSION} THEN
    RAISE 'POSTGRES_SCHEMA_VERSION: The tables of the transport have version ${TRANSPORT_VERSION}, which this release of Synod cannot use; use the release that wrote them.';
  END IF;
  SET LOCAL synchronous_commit = off;
  FOR expired IN
    DELETE FROM ${schema}.node_names WHERE name IN (
      SELECT name FROM ${schema}.node_names WHERE expires_at <= now() FOR UPDATE SKIP LOCKED) RETURNING name
  LOOP
    DELETE FROM ${schema}.node_messages WHERE receiver = expired;
  END LOOP;
  is_renewal := EXISTS (SELECT FROM ${schema}.node_names WHERE name = the_name AND life = the_life);
  INSERT INTO ${schema}.node_names AS n
    VALUES (the_name, the_life, clock_timestamp() + lease_ms * interval '1 ms', the_lineage)
    ON CONFLICT (name) DO UPDATE SET expires_at = excluded.expires_at WHERE n.life = the_life;
  RETURN (SELECT json_build_object('life', life, 'expiresAt', extract(epoch FROM expires_at), 'isRenewal', is_renewal,
      'lineage', lineage, 'names', ARRAY(SELECT name FROM ${schema}.node_names))
    FROM ${schema}.node_names WHERE name = the_name);
END
$$;`;

/**
 * Takes the rows that were committed since the snapshot `seen`, so it visits no row that waits for vacuum.
 * It looks up each transaction that was running then, because the planner could turn a list of them into a filter.
 * It writes only to nodes that have their name, and returns null if the caller has lost its own.
 * It commits before it answers, so a paused caller holds no lock.
 */
const exchange = (schema: string) => `
CREATE OR REPLACE PROCEDURE ${schema}.node_exchange(
  the_name text, the_life text, seen pg_snapshot, parts json, bytes bytea, INOUT result text)
LANGUAGE plpgsql AS $$
DECLARE
  snapshot pg_snapshot;
BEGIN
  IF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  PERFORM set_config('synchronous_commit', 'off', true), set_config('lock_timeout', '4s', true),
    set_config('enable_seqscan', 'off', true), set_config('plan_cache_mode', 'force_generic_plan', true),
    set_config('jit', 'off', true);
  SELECT pg_current_snapshot() INTO snapshot FROM ${schema}.node_names WHERE name = the_name AND life = the_life;
  IF NOT FOUND THEN RETURN; END IF;
  WITH later AS (
    DELETE FROM ${schema}.node_messages WHERE receiver = the_name AND xid >= pg_snapshot_xmax(seen) RETURNING *
  ), delayed AS (
    DELETE FROM ${schema}.node_messages WHERE ctid = ANY (ARRAY(
      SELECT (SELECT ctid FROM ${schema}.node_messages WHERE receiver = the_name AND xid = running)
      FROM pg_snapshot_xip(seen) running)) RETURNING *
  )
  SELECT json_build_array(snapshot, json_agg(json_build_array(sender, encode(data, 'base64')) ORDER BY xid))
    INTO result FROM (TABLE later UNION ALL TABLE delayed) taken;
  IF parts IS NOT NULL THEN
    INSERT INTO ${schema}.node_messages
      SELECT receiver, pg_current_xact_id(), the_name, substr(bytes, start + 1, size)
      FROM json_to_recordset(parts) AS p (receiver text, start integer, size integer),
        LATERAL (SELECT FROM ${schema}.node_names WHERE name = receiver AND expires_at > now() LIMIT 1) n;
    PERFORM pg_notify(part->>'channel', '') FROM json_array_elements(parts) part;
  END IF;
  COMMIT;
END
$$;`;

/** The statements that let `role` use the transport. */
export const grantsSql = (schema: string, role: string): string =>
  `GRANT SELECT, INSERT, UPDATE, DELETE ON ${tablesOf(schema)} TO ${role}; GRANT SELECT ON ${schema}.node_schema TO ${role}; GRANT EXECUTE ON ROUTINE ${routinesOf(schema)} TO ${role};`;

/** Whoever can write these tables is a trusted node. So default privileges do not apply. */
const revokeAll = (schema: string) => `
FOR granting IN
  SELECT DISTINCT format('REVOKE ALL ON %s FROM %s', objects, ${GRANTEE}) FROM (
    SELECT relacl, relowner, '${tablesOf(schema)}' FROM pg_class WHERE oid = '${schema}.node_messages'::regclass
    UNION ALL
    SELECT coalesce(proacl, acldefault('f', proowner)), proowner, 'ROUTINE ${routinesOf(schema)}'
    FROM pg_proc WHERE oid = '${schema}.node_claim'::regproc
  ) rights (acl, owner, objects), aclexplode(acl) WHERE grantee <> owner
LOOP
  EXECUTE granting;
END LOOP;`;

const grantToWriters = (schema: string) => `
FOR granting IN
  SELECT format('${grantsSql(schema, '%1$s')}', ${GRANTEE}) FROM pg_class, aclexplode(relacl)
  WHERE oid = to_regclass('${schema}.entities') AND grantee <> 0 AND privilege_type IN ('INSERT', 'UPDATE', 'DELETE')
  GROUP BY grantee HAVING count(DISTINCT privilege_type) = 3
LOOP
  EXECUTE granting;
END LOOP;`;

/** The roles that have been granted the messages, but may not write entities. */
export const strangersSql = (schema: string): string => `
  SELECT to_json(ARRAY(SELECT DISTINCT ${GRANTEE} FROM pg_class, aclexplode(relacl)
    WHERE oid = '"${schema}".node_messages'::regclass AND grantee <> relowner AND (grantee = 0
      OR NOT has_table_privilege(grantee, to_regclass('"${schema}".entities'), 'UPDATE'))))`;

/** A node that was paused loses its name. The version is no secret, and each node must be able to read it. */
const versioning: Migration = {
  tables: (schema) => `
DROP TABLE IF EXISTS ${schema}.node_schema;
CREATE TABLE ${schema}.node_schema AS SELECT 1 AS version;
GRANT SELECT ON ${schema}.node_schema TO PUBLIC;
TRUNCATE ${tablesOf(schema)};
ALTER TABLE ${schema}.node_names ADD lineage text;
ALTER TABLE ${schema}.node_messages SET (toast.vacuum_truncate = false);
DROP FUNCTION IF EXISTS ${schema}.node_compact;`,
  replaces: ['node_claim'],
};

/** For the app's own role, which then is the only one with access. */
export const TRANSPORT_LAYOUT: Layout = {
  sqlName: 'postgresTransportSchema',
  mainTable: 'node_messages',
  versionTable: 'node_schema',
  migrations: [{ tables, grants: revokeAll }, versioning],
  routines: (schema) => [claim, exchange].map((part) => part(schema)).join('\n'),
  leases: (schema) => `SELECT name AS holder, concat_ws(' ', name, expires_at) AS beat,
      expires_at - clock_timestamp() AS lasts
    FROM ${schema}.node_names`,
  locked: ['node_names', 'node_messages'],
};

/**
 * The SQL that creates the tables and routines of `createPostgresTransport` or migrates them, for a migration tool.
 * When it creates them, the roles that may write entities get access, and no others.
 * @throws SynodError `POSTGRES_INVALID`
 */
export function postgresTransportSchema(schema = 'synod'): string {
  const first = { tables, grants: (quoted: string) => revokeAll(quoted) + grantToWriters(quoted) };
  return migrationSql(schema, { ...TRANSPORT_LAYOUT, migrations: TRANSPORT_LAYOUT.migrations.with(0, first) });
}
