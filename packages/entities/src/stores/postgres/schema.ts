// Later schemas only add to schema 1, so 0.3.0 can still use them.
// `entity_schema.version` stays 1 for that reason.

import { MAX_ROW_BYTES } from '../../contract/store.ts';
import {
  createSchema1,
  INDEX_PLANS,
  LOCK_CLASS,
  listRoutine,
  ORDERED_PLANS,
} from '../../releases/postgres-schema-1.ts';
import {
  DETAIL_COLUMNS,
  encodedRecordsSql,
  encodedRowsSql,
  RECORD_JSON,
  ROW_COLUMNS,
  ROW_JSON,
  SUMMARY_JSON,
} from './columns.ts';
import { copyGrants } from './grants.ts';
import { createInbox } from './inbox-schema.ts';
import { BEGIN_WRITE, epochOf, UPDATED_COLUMNS } from './routine-parts.ts';
import { migrationToSchema3 } from './schema-3.ts';
import { changeSchema, lacksTable } from './schema-change.ts';

/**
 * No statement reads or rewrites `entities`. Tables are locked in the order in which commits use them. `entity_schema`
 * gets no UPDATE, which a publication would refuse for lack of a key.
 */
const tables = (schema: string) => `
ALTER TABLE ${schema}.entity_schema ADD migration integer NOT NULL DEFAULT 2;
ALTER TABLE ${schema}.entity_sets ADD identity uuid;
UPDATE ${schema}.entity_sets SET identity = gen_random_uuid();
ALTER TABLE ${schema}.entity_sets ALTER identity SET DEFAULT gen_random_uuid(), ALTER identity SET NOT NULL;
ALTER TABLE ${schema}.entities
  ADD updated_at bigint, ADD entered_at bigint[], ADD version bigint, ADD error text, ADD fields jsonb;

CREATE TABLE ${schema}.entity_history (
  set_id integer,
  id text COLLATE "C",
  sequence bigint,
  at bigint NOT NULL,
  record json NOT NULL,
  data bytea NOT NULL,
  PRIMARY KEY (set_id, id, sequence)
);

CREATE VIEW ${schema}.entities_view AS
  SELECT s.name, e.id, status, states, version, to_timestamp(updated_at / 1e3) AS updated_at,
    (SELECT to_timestamp(max(at) / 1e3) FROM unnest(entered_at) at) AS entered_at, error, fields
  FROM ${schema}.entity_sets s JOIN ${schema}.entities e ON set_id = s.id WHERE status IS NOT NULL;
CREATE VIEW ${schema}.entity_history_view AS
  SELECT s.name, h.id, sequence, to_timestamp(at / 1e3) AS at, record::jsonb
  FROM ${schema}.entity_sets s JOIN ${schema}.entity_history h ON set_id = s.id;`;

const WRITES = encodedRowsSql('writes', 'bytes');

/**
 * One statement makes all updates, and one all insertions, since starting a statement costs as much as a row.
 * The join on `ctid` has only one plan.
 * Unlike schema 1, it waits only briefly for a row, since an assignment waits for it in turn. 0.3.0 calls it too, and
 * so clears the details that its write would outdate.
 */
const commit = (schema: string) => `
CREATE OR REPLACE FUNCTION ${schema}.entity_commit(the_set integer, writes jsonb, bytes bytea) RETURNS text
LANGUAGE plpgsql ${INDEX_PLANS} SET lock_timeout = '4s' AS $$
DECLARE
  current_tokens bigint[];
  refused text[] := '{}';
  written text[];
  is_done boolean;
  w record;
BEGIN
  PERFORM pg_advisory_xact_lock_shared(${LOCK_CLASS}, the_set);
  SELECT tokens INTO STRICT current_tokens FROM ${schema}.entity_sets WHERE id = the_set;
  LOCK ${schema}.entities IN ROW EXCLUSIVE MODE;
  SET LOCAL lock_timeout = '500ms';
  WITH changed AS (
    UPDATE ${schema}.entities e SET ${UPDATED_COLUMNS}
    FROM (${WRITES}) u,
      LATERAL (SELECT ctid FROM ${schema}.entities WHERE set_id = the_set AND id = u.id LIMIT 1) stored
    WHERE e.ctid = stored.ctid AND e.revision = u.revision - 1
      AND u.revision <> 1 AND u.size IS NOT NULL AND u.token = current_tokens[u.shard + 1]
    RETURNING u.id
  )
  SELECT array_agg(id), count(*) = jsonb_array_length(writes) INTO written, is_done FROM changed;
  IF is_done THEN RETURN '[]'; END IF;
  WITH added AS (
    INSERT INTO ${schema}.entities (set_id, ${ROW_COLUMNS}) SELECT the_set, ${ROW_COLUMNS} FROM (${WRITES}) u
    WHERE revision = 1 AND size IS NOT NULL AND token = current_tokens[shard + 1]
    ON CONFLICT DO NOTHING RETURNING id
  )
  SELECT written || array_agg(id) INTO written FROM added;
  IF cardinality(written) = jsonb_array_length(writes) THEN RETURN '[]'; END IF;
  FOR w IN SELECT * FROM (${WRITES}) u WHERE id NOT IN (SELECT unnest(written)) LOOP
    IF w.size IS NOT NULL OR current_tokens[w.shard + 1] IS DISTINCT FROM w.token THEN
      FOUND := false;
    ELSIF w.revision <> 1 THEN
      DELETE FROM ${schema}.entities WHERE set_id = the_set AND id = w.id AND revision = w.revision - 1;
    ELSE
      PERFORM WHERE NOT EXISTS (SELECT FROM ${schema}.entities WHERE set_id = the_set AND id = w.id);
    END IF;
    IF NOT FOUND THEN refused := refused || w.id; END IF;
  END LOOP;
  RETURN to_json(refused);
END
$$;`;

/**
 * `entity_record` runs after `entity_commit`, whose transaction still holds the locks of the rows.
 * `entity_records` ends a page after the record that fills it.
 */
const history = (schema: string) => `
CREATE FUNCTION ${schema}.entity_record(the_set integer, history jsonb, bytes bytea, refused jsonb) RETURNS void
LANGUAGE plpgsql ${INDEX_PLANS} SET lock_timeout = '500ms' AS $$
BEGIN
  IF history->'cuts' <> '[]' THEN
    DELETE FROM ${schema}.entity_history WHERE ctid = ANY (ARRAY(
      SELECT h.ctid FROM jsonb_to_recordset(history->'cuts') AS cut (id text, kept bigint), LATERAL (
        SELECT ctid FROM ${schema}.entity_history WHERE set_id = the_set AND id = cut.id AND sequence < kept OFFSET 0) h
      WHERE NOT refused @> to_jsonb(cut.id)));
  END IF;
  INSERT INTO ${schema}.entity_history SELECT the_set, * FROM (${encodedRecordsSql('history', 'bytes')}) r
    WHERE NOT refused @> to_jsonb(id)
    ON CONFLICT (set_id, id, sequence) DO UPDATE SET at = excluded.at, record = excluded.record, data = excluded.data;
END
$$;

CREATE FUNCTION ${schema}.entity_records(the_set integer, from_id text, from_sequence bigint, last_id text, size integer)
RETURNS SETOF text LANGUAGE plpgsql STABLE ${ORDERED_PLANS} SET lock_timeout = '4s' AS $$
DECLARE
  bytes integer := 0;
  encoded text;
  r record;
BEGIN
  FOR r IN SELECT * FROM ${schema}.entity_history
    WHERE set_id = the_set AND (id, sequence) >= (from_id, from_sequence) AND id <= last_id ORDER BY id, sequence LIMIT size
  LOOP
    encoded := ${RECORD_JSON};
    RETURN NEXT encoded;
    bytes := bytes + octet_length(encoded);
    EXIT WHEN bytes >= ${MAX_ROW_BYTES};
  END LOOP;
END
$$;`;

/** `entity_list` also returns the details, which 0.3.0 ignores. `entity_hashes` reads one row for each `state_hash`. */
function lists(schema: string): string {
  const list = listRoutine(schema, `id, status, states, ${DETAIL_COLUMNS}`, `${SUMMARY_JSON}::text`);
  const rows = `SELECT state_hash, status, states FROM ${schema}.entities WHERE set_id = the_set`;
  return `${list.replace('CREATE', 'CREATE OR REPLACE')}

CREATE OR REPLACE FUNCTION ${schema}.entity_hashes(the_set integer, the_state text, the_status text) RETURNS bigint[]
LANGUAGE plpgsql STABLE ${ORDERED_PLANS} SET lock_timeout = '4s' AS $$
BEGIN
  RETURN ARRAY(WITH RECURSIVE hashes AS (
      (${rows} AND state_hash IS NOT NULL ORDER BY state_hash LIMIT 1)
      UNION ALL
      SELECT e.* FROM hashes h, LATERAL (${rows} AND state_hash > h.state_hash ORDER BY state_hash LIMIT 1) e
    )
    SELECT state_hash FROM hashes
    WHERE (the_state IS NULL OR the_state = ANY (states)) AND (the_status IS NULL OR the_status = status));
END
$$;`;
}

/** Like `entity_write`, but returns null in another epoch or for another set. */
const write = (schema: string) => `
CREATE FUNCTION ${schema}.entity_is(the_set integer, the_identity uuid, epoch text) RETURNS boolean
LANGUAGE plpgsql STABLE SET lock_timeout = '4s' AS $$
BEGIN
  PERFORM FROM ${schema}.entity_sets WHERE id = the_set AND identity = the_identity;
  RETURN FOUND AND epoch = ${epochOf(schema)};
END
$$;

CREATE PROCEDURE ${schema}.entity_write_if(
  kind text, the_set integer, request jsonb, bytes bytea, history jsonb, the_identity uuid, epoch text, INOUT result text)
LANGUAGE plpgsql AS $$
BEGIN
  ${BEGIN_WRITE}
  IF ${schema}.entity_is(the_set, the_identity, epoch) THEN
    result := CASE kind
      WHEN 'commit' THEN ${schema}.entity_commit(the_set, request, bytes)
      WHEN 'ownership' THEN ${schema}.entity_ownership(the_set, request)
    END;
    IF history IS NOT NULL THEN PERFORM ${schema}.entity_record(the_set, history, bytes, result::jsonb); END IF;
  END IF;
  COMMIT;
END
$$;`;

/** Like `entity_load`, but returns only the ids of the rows after the first `max_bytes`. */
const load = (schema: string) => `
CREATE OR REPLACE FUNCTION ${schema}.entity_load_some(the_set integer, ids text[], max_bytes integer) RETURNS SETOF text
LANGUAGE plpgsql STABLE ${INDEX_PLANS} SET lock_timeout = '4s' AS $$
BEGIN
  RETURN QUERY SELECT CASE WHEN sum(length(data)) OVER (ROWS UNBOUNDED PRECEDING) - length(data) < max_bytes
      THEN ${ROW_JSON}
      ELSE to_json(id) END::text
    FROM unnest(ids) wanted, LATERAL (SELECT * FROM ${schema}.entities WHERE set_id = the_set AND id = wanted LIMIT 1) e;
END
$$;`;

const grants = (schema: string) =>
  copyGrants(
    schema,
    ['entity_history', 'entities_view', 'entity_history_view'],
    ['entity_is', 'entity_write_if', 'entity_load_some', 'entity_record', 'entity_records', 'entity_hashes'],
  );

function storeStatements(schema: string): string {
  const quoted = `"${schema}"`;
  return `IF ${lacksTable(schema, 'entity_schema')} THEN
${createSchema1(quoted)}
END IF;

IF ${lacksTable(schema, 'entity_reports')} THEN
SET LOCAL lock_timeout = '500ms';
${[commit, load, lists].map((part) => part(quoted)).join('\n')}
IF ${lacksTable(schema, 'entity_history')} THEN
${[tables, history, write, grants].map((part) => part(quoted)).join('\n')}
END IF;
${migrationToSchema3(quoted)}
${createInbox(quoted)}
END IF;`;
}

/**
 * The SQL that creates the store's tables and routines or migrates them, for a migration tool. Several clients may run
 * it at once, also beside running instances. It fails without any effect if a table stays locked for half a second.
 * @throws SynodError `POSTGRES_INVALID`
 */
export function postgresSchema(schema = 'synod'): string {
  return changeSchema(schema, storeStatements);
}
