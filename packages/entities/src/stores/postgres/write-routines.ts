// The store's routines that write rows, owners and histories.

import { MAX_ROW_BYTES } from '../../contract/store.ts';
import { encodedRecordsSql, encodedRowsSql, RECORD_JSON, ROW_COLUMNS } from './columns.ts';
import {
  BEGIN_WRITE,
  epochOf,
  INDEX_PLANS,
  LOCK_CLASS,
  ORDERED_PLANS,
  routine,
  UPDATED_COLUMNS,
} from './routine-parts.ts';

const open = (schema: string) =>
  routine(
    `${schema}.entity_open(request jsonb)`,
    'text',
    'VOLATILE',
    `
DECLARE
  size integer[] := ARRAY[(request->>'shards')::integer];
BEGIN
  INSERT INTO ${schema}.entity_sets (name, tokens, versions, owners)
    SELECT request->>'name', array_fill(0, size), array_fill(0, size), array_fill(NULL::text, size)
    WHERE NOT EXISTS (SELECT FROM ${schema}.entity_sets WHERE name = request->>'name')
    ON CONFLICT DO NOTHING;
  RETURN (SELECT json_build_array(id, cardinality(tokens)) FROM ${schema}.entity_sets WHERE name = request->>'name');
END`,
  );

const ownership = (schema: string) =>
  routine(
    `${schema}.entity_ownership(the_set integer, request jsonb)`,
    'text',
    INDEX_PLANS,
    `
DECLARE
  new_tokens bigint[];
  new_versions bigint[];
  new_owners text[];
  a record;
BEGIN
  IF request->'assign' <> '[]' THEN PERFORM pg_advisory_xact_lock(${LOCK_CLASS}, the_set); END IF;
  SELECT tokens, versions, owners INTO STRICT new_tokens, new_versions, new_owners
    FROM ${schema}.entity_sets WHERE id = the_set FOR UPDATE;
  INSERT INTO ${schema}.entity_members AS m
    VALUES (the_set, request#>>'{member,id}', (request#>>'{member,heartbeat}')::bigint, request->'member')
    ON CONFLICT (set_id, id) DO UPDATE SET heartbeat = excluded.heartbeat, member = excluded.member
    WHERE m.heartbeat < excluded.heartbeat;
  DELETE FROM ${schema}.entity_members WHERE set_id = the_set
    AND request->'evict' @> jsonb_build_array(jsonb_build_object('id', id, 'heartbeat', heartbeat));
  FOR a IN SELECT * FROM jsonb_to_recordset(request->'assign') AS (shard integer, owner text, token bigint, version bigint) LOOP
    CONTINUE WHEN new_tokens[a.shard + 1] IS DISTINCT FROM a.token;
    new_tokens[a.shard + 1] := a.token + 1;
    new_versions[a.shard + 1] := greatest(new_versions[a.shard + 1], a.version);
    new_owners[a.shard + 1] := a.owner;
  END LOOP;
  UPDATE ${schema}.entity_sets SET tokens = new_tokens, versions = new_versions, owners = new_owners
    WHERE id = the_set AND tokens <> new_tokens;
  RETURN json_build_array(
    ARRAY(SELECT member FROM ${schema}.entity_members WHERE set_id = the_set), new_owners, new_tokens, new_versions);
END`,
  );

const WRITES = encodedRowsSql('writes', 'bytes');

/**
 * One statement makes all updates, and one all insertions, since starting a statement costs as much as a row.
 * The join on `ctid` has only one plan.
 * Commits share the set's advisory lock, and read the tokens once they have it. An assignment takes it exclusively,
 * so a commit waits only briefly for a row.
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
CREATE OR REPLACE FUNCTION ${schema}.entity_record(the_set integer, history jsonb, bytes bytea, refused jsonb) RETURNS void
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

CREATE OR REPLACE FUNCTION ${schema}.entity_records(the_set integer, from_id text, from_sequence bigint, last_id text, size integer)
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

/**
 * Writes use a procedure, which can set its isolation level and commit before it replies. So no lock is held while
 * the server waits for the client. It returns null in another epoch, or for another set.
 */
const write = (schema: string) => `
CREATE OR REPLACE FUNCTION ${schema}.entity_is(the_set integer, the_identity uuid, epoch text) RETURNS boolean
LANGUAGE plpgsql STABLE SET lock_timeout = '4s' AS $$
BEGIN
  PERFORM FROM ${schema}.entity_sets WHERE id = the_set AND identity = the_identity;
  RETURN FOUND AND epoch = ${epochOf(schema)};
END
$$;

CREATE OR REPLACE PROCEDURE ${schema}.entity_write_if(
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

export const WRITE_ROUTINES = [open, ownership, commit, history, write];
