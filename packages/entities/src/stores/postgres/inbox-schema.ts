// The table and the routines with which an app sends to entities inside its own transaction.

import { MAX_ID_BYTES, MAX_KEY_LENGTH } from '../../values/ids.ts';
import { MAX_CALLER_BYTES, MAX_VALUE_BYTES } from '../../values/values.ts';
import { GRANTEE } from './grants.ts';
import { ORDERED_PLANS } from './routine-parts.ts';
import { SCHEMA_VERSION } from './version.ts';

/** Senders notify on this channel, with the schema's name as the payload. */
export const CHANNEL = 'synod_entities';

/** A commit with a notification excludes all others that have one. So there is only one in this many milliseconds. */
export const NOTIFY_MS = 50;

/** Packing can almost double the size of JSON. */
const MAX_JSON_BYTES = MAX_VALUE_BYTES / 2;

/** A page of one receiver has at most this many rows, and ends after the row that fills it. So does a result. */
const PAGE = { rows: 32, bytes: 65_536 };
const RESULT_BYTES = 2_097_152;

const AS_OWNER = 'SECURITY DEFINER SET search_path = pg_catalog, pg_temp';

const raise = (code: string, text: string, values = '') =>
  `RAISE '${code}: ${text}'${values} USING ERRCODE = 'invalid_parameter_value'`;

/** `xid` lets a host find the rows that were committed between two snapshots, in whatever order. */
const table = (schema: string) => `
CREATE TABLE ${schema}.entity_inbox (
  name text COLLATE "C",
  id text COLLATE "C",
  sequence bigint GENERATED ALWAYS AS IDENTITY,
  xid xid8 NOT NULL DEFAULT pg_current_xact_id(),
  sent_at timestamptz NOT NULL DEFAULT clock_timestamp(),
  key uuid NOT NULL DEFAULT gen_random_uuid(),
  message text NOT NULL,
  data bytea NOT NULL,
  PRIMARY KEY (name, id, sequence)
) WITH (vacuum_truncate = false);
CREATE INDEX entity_inbox_xid ON ${schema}.entity_inbox (xid);`;

/** The trigger runs at the commit. PostgreSQL cannot prepare a transaction that has notified. */
const notification = (schema: string) => `
CREATE SEQUENCE ${schema}.entity_notified_at;
CREATE FUNCTION ${schema}.entity_notify() RETURNS trigger LANGUAGE plpgsql ${AS_OWNER} AS $$
DECLARE
  now_ms bigint := 1000 * date_part('epoch', clock_timestamp());
BEGIN
  IF abs(now_ms - (SELECT last_value FROM ${schema}.entity_notified_at)) < ${NOTIFY_MS} THEN RETURN NULL; END IF;
  IF current_query() ~* 'prepare.+transaction' THEN RETURN NULL; END IF;
  PERFORM setval('${schema}.entity_notified_at', now_ms), pg_notify('${CHANNEL}', TG_TABLE_SCHEMA);
  RETURN NULL;
END
$$;
CREATE CONSTRAINT TRIGGER entity_notify AFTER INSERT ON ${schema}.entity_inbox INITIALLY DEFERRED
  FOR EACH ROW EXECUTE FUNCTION ${schema}.entity_notify();`;

/** The rest of both senders' bodies. The variable `content` has the event, if there is one. */
const enqueue = (schema: string) => `
  IF packed IS NOT NULL AND packed_for IS DISTINCT FROM ${SCHEMA_VERSION} THEN
    ${raise('POSTGRES_SCHEMA_VERSION', `This sqlSender is of another release of Synod than the schema, which has version ${SCHEMA_VERSION}; use the release of the hosts.`)};
  ELSIF (octet_length(replace(id, chr(1), '..')) BETWEEN 1 AND ${MAX_ID_BYTES}) IS NOT TRUE THEN
    ${raise('ENTITY_INVALID', `Invalid id of an entity; use text of 1 to ${MAX_ID_BYTES} bytes.`)};
  ELSIF length(key) NOT BETWEEN 1 AND ${MAX_KEY_LENGTH} THEN
    ${raise('ENTITY_INVALID', `Invalid key; use text of 1 to ${MAX_KEY_LENGTH} characters.`)};
  ELSIF version < 1 THEN
    ${raise('ENTITY_INVALID', 'Invalid version; use the version of the machine, which begins at 1.')};
  ELSIF octet_length("by"::text) > ${MAX_CALLER_BYTES} THEN
    ${raise('ENTITY_TOO_LARGE', `The argument "by" has over ${MAX_CALLER_BYTES} bytes.`)};
  END IF;
  IF num_nonnulls(key, version) > 0 THEN
    content := content || jsonb_strip_nulls(jsonb_build_object('key', key, 'version', version));
  END IF;
  IF input IS NOT NULL THEN content := content || jsonb_build_object('input', input); END IF;
  IF "by" IS NOT NULL THEN content := content || jsonb_build_object('by', "by"); END IF;
  encoded := content;
  IF octet_length(encoded) > ${MAX_JSON_BYTES} OR octet_length(encoded) + length(packed) > ${MAX_VALUE_BYTES} THEN
    ${raise('ENTITY_TOO_LARGE', `A message may have ${MAX_JSON_BYTES} bytes of JSON, or ${MAX_VALUE_BYTES} bytes from sqlSender; store large data in a table.`)};
  ELSIF jsonb_path_exists(content, 'strict $.** ? (@.abs() > ${Number.MAX_SAFE_INTEGER})') THEN
    ${raise('ENTITY_INVALID', 'JavaScript would round a number of the message, because it exceeds 2^53 - 1; send it as text.')};
  END IF;
  INSERT INTO ${schema}.entity_inbox (name, id, message, data)
    SELECT name, id, encoded, coalesce(packed, '') FROM ${schema}.entity_sets s WHERE s.name = name COLLATE "default";
  IF NOT FOUND THEN
    ${raise('ENTITY_INVALID', 'This schema has no entities "%"; correct the name, or open them once with entities().', ', left(name, 100)')};
  END IF;
  RETURN true;`;

const declarations = (content: string) => `#variable_conflict use_variable
DECLARE
  content jsonb := ${content};
  encoded text;`;

const OPTIONS = 'input jsonb = NULL, key text = NULL, "by" jsonb = NULL, version bigint = NULL';

/** The values of `sqlSender`, which JSON could not hold, and the version of the schema that it knows. */
const PACKED = 'packed bytea = NULL, packed_for integer = NULL';

const senders = (schema: string) => `
CREATE OR REPLACE FUNCTION ${schema}.entity_send(name text, id text, event jsonb, ${OPTIONS}, optional boolean = false,
  ${PACKED}) RETURNS boolean LANGUAGE plpgsql ${AS_OWNER} AS $$
${declarations(`jsonb_build_object('event', event, 'optional', optional)`)}
BEGIN
  IF jsonb_typeof(event->'type') IS DISTINCT FROM 'string' OR starts_with(event->>'type', 'xstate.') THEN
    ${raise('ENTITY_INVALID', 'Invalid event; send an object such as {"type": "PAY"}, whose type does not begin with "xstate.".')};
  END IF;
  ${enqueue(schema)}
END
$$;

CREATE OR REPLACE FUNCTION ${schema}.entity_create(name text, id text, ${OPTIONS}, ${PACKED})
RETURNS boolean LANGUAGE plpgsql ${AS_OWNER} AS $$
${declarations(`'{}'`)}
BEGIN
  ${enqueue(schema)}
END
$$;`;

const READS = `LANGUAGE plpgsql STABLE ${ORDERED_PLANS} SET lock_timeout = '4s'`;

/** `entity_sent` reads no row of an open transaction, and no deleted row that such a transaction keeps from vacuum. */
const receivers = (schema: string) => `
CREATE OR REPLACE FUNCTION ${schema}.entity_sent(earlier pg_snapshot, later pg_snapshot, size integer) RETURNS json ${READS} AS $$
BEGIN
  RETURN to_json(ARRAY(SELECT json_build_array(name, id) FROM (
    (SELECT name, id FROM ${schema}.entity_inbox
      WHERE xid >= pg_snapshot_xmax(earlier) AND xid < pg_snapshot_xmax(later) ORDER BY xid)
    UNION ALL
    SELECT name, id FROM pg_snapshot_xip(earlier) ended, LATERAL (
      SELECT name, id FROM ${schema}.entity_inbox WHERE xid = ended AND pg_visible_in_snapshot(ended, later) OFFSET 0) i
    LIMIT size) sent));
END
$$;

CREATE OR REPLACE FUNCTION ${schema}.entity_receivers(the_name text, last_id text, size integer) RETURNS SETOF text ${READS} AS $$
BEGIN
  FOR count IN 1..size LOOP
    SELECT id INTO last_id FROM ${schema}.entity_inbox WHERE name = the_name AND id > last_id ORDER BY id LIMIT 1;
    EXIT WHEN NOT FOUND;
    RETURN NEXT to_json(last_id);
  END LOOP;
END
$$;`;

/** Reads a row `r` of the inbox. */
export const INBOX_ROW_JSON = `json_build_array(r.id, r.sequence, r.key, round(1000 * date_part('epoch', r.sent_at)),
  r.message, encode(r.data, 'base64'))`;

/** `entity_waiting` returns a receiver's id in place of its further rows. */
const rows = (schema: string) => `
CREATE OR REPLACE FUNCTION ${schema}.entity_waiting(the_name text, ids jsonb) RETURNS SETOF text ${READS} AS $$
BEGIN
  RETURN QUERY SELECT CASE WHEN fits AND total - size < ${RESULT_BYTES} THEN ${INBOX_ROW_JSON} ELSE to_json(id) END::text
  FROM (
    SELECT *, sum(size) FILTER (WHERE fits) OVER (ROWS UNBOUNDED PRECEDING) AS total
    FROM jsonb_array_elements_text(ids) wanted, LATERAL (
      SELECT *, count(*) OVER page <= ${PAGE.rows} AND sum(size) OVER page - size < ${PAGE.bytes} AS fits
      FROM (SELECT *, octet_length(message) + length(data) AS size FROM ${schema}.entity_inbox
        WHERE name = the_name AND id = wanted ORDER BY sequence LIMIT ${PAGE.rows + 1}) oldest
      WINDOW page AS (ORDER BY sequence ROWS UNBOUNDED PRECEDING)) pages) r;
END
$$;

CREATE OR REPLACE FUNCTION ${schema}.entity_delivered(the_name text, delivered jsonb) RETURNS text
${READS.replace(' STABLE', '')} AS $$
BEGIN
  DELETE FROM ${schema}.entity_inbox WHERE ctid = ANY (ARRAY(
    SELECT i.ctid FROM jsonb_to_recordset(delivered) AS d (id text, sequence bigint, key uuid), LATERAL (
      SELECT ctid FROM ${schema}.entity_inbox
      WHERE name = the_name AND id = d.id AND sequence = d.sequence AND key = d.key LIMIT 1) i));
  RETURN '{}';
END
$$;`;

/**
 * Each role gets the rights on the inbox that it has on `entities`.
 * Only the roles that may write entities may send, whatever the default privileges say.
 */
export function inboxGrants(schema: string): string {
  const routines = ['send', 'create', 'notify', 'sent', 'receivers', 'waiting', 'delivered'].map(
    (name) => `${schema}.entity_${name}`,
  );
  const rights = `FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
    WHERE oid = '${schema}.entities'::regclass`;
  return `
FOR granting IN
  SELECT format('REVOKE ALL ON FUNCTION %s FROM %s', oid::regprocedure, ${GRANTEE})
  FROM pg_proc, aclexplode(coalesce(proacl, acldefault('f', proowner)))
  WHERE oid IN (${routines.map((name) => `'${name}'::regproc`)}) AND prosecdef AND grantee <> proowner
LOOP
  EXECUTE granting;
END LOOP;
FOR granting IN
  SELECT format('GRANT %s ON ${schema}.entity_inbox TO %s', privilege_type, ${GRANTEE}) ${rights}
  UNION ALL
  SELECT format('GRANT EXECUTE ON FUNCTION ${routines} TO %s', ${GRANTEE}) ${rights} AND privilege_type = 'INSERT'
LOOP
  EXECUTE granting;
END LOOP;`;
}

/** Part of a released migration, so it never changes. */
export const inboxTables = (schema: string): string => table(schema) + notification(schema);

export const INBOX_ROUTINES = [senders, receivers, rows];
