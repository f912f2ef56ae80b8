// Schema 1, as 0.3.0 creates it. Databases have it, so it never changes.
// The server caches the plans of PL/pgSQL routines, even behind a pooler without prepared statements.

/** The first key of all advisory locks: "Syno" in ASCII. The second is the id of a set, or 0 for the schema. */
export const LOCK_CLASS = 0x53796e6f;

const tables = (schema: string) => `
CREATE TABLE ${schema}.entity_schema (version integer NOT NULL);
INSERT INTO ${schema}.entity_schema VALUES (1);

CREATE TABLE ${schema}.entity_sets (
  id integer GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  name text NOT NULL UNIQUE,
  tokens bigint[] NOT NULL,
  versions bigint[] NOT NULL,
  owners text[] NOT NULL
);
ALTER TABLE ${schema}.entity_sets ALTER tokens SET STORAGE MAIN;

CREATE TABLE ${schema}.entity_members (
  set_id integer,
  id text COLLATE "C",
  heartbeat bigint NOT NULL,
  member jsonb NOT NULL,
  PRIMARY KEY (set_id, id)
);

CREATE TABLE ${schema}.entities (
  set_id integer,
  shard integer NOT NULL,
  revision bigint NOT NULL,
  wake_at bigint,
  state_hash bigint,
  id text COLLATE "C",
  status text,
  states text[] NOT NULL,
  data bytea NOT NULL,
  PRIMARY KEY (set_id, id)
) WITH (fillfactor = 80, autovacuum_vacuum_scale_factor = 0.05);
CREATE INDEX entities_due ON ${schema}.entities (set_id, wake_at, id) WHERE wake_at IS NOT NULL;
CREATE INDEX entities_state ON ${schema}.entities (set_id, state_hash, id) WHERE state_hash IS NOT NULL;`;

/**
 * These settings leave each query one plan, whatever the statistics say.
 * A plan for an empty table stays cached while it grows.
 */
export const INDEX_PLANS =
  'SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan';
export const ORDERED_PLANS = `${INDEX_PLANS} SET enable_sort = off SET enable_incremental_sort = off`;

/** The server stops waiting for a lock, because it does not notice that a waiting client has disconnected. */
const routine = (name: string, returns: string, settings: string, body: string) => `
CREATE FUNCTION ${name} RETURNS ${returns} LANGUAGE plpgsql
${settings} SET lock_timeout = '4s' AS $$${body}
$$;`;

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

/** Commits share the set's advisory lock, and read the tokens once they have it. An assignment takes it exclusively. */
const commit = (schema: string) =>
  routine(
    `${schema}.entity_commit(the_set integer, writes jsonb, bytes bytea)`,
    'text',
    INDEX_PLANS,
    `
DECLARE
  current_tokens bigint[];
  refused text[] := '{}';
  w record;
BEGIN
  PERFORM pg_advisory_xact_lock_shared(${LOCK_CLASS}, the_set);
  SELECT tokens INTO STRICT current_tokens FROM ${schema}.entity_sets WHERE id = the_set;
  FOR w IN
    SELECT *, hashtextextended(status || states::text, 0) AS state_hash, substr(bytes, start, size) AS data
    FROM jsonb_to_recordset(writes) AS (id text, shard integer, token bigint, revision bigint, status text,
      states text[], wake_at bigint, start integer, size integer)
  LOOP
    IF current_tokens[w.shard + 1] IS DISTINCT FROM w.token THEN
      FOUND := false;
    ELSIF w.revision <> 1 AND w.size IS NOT NULL THEN
      UPDATE ${schema}.entities SET revision = w.revision, wake_at = w.wake_at, state_hash = w.state_hash,
        status = w.status, states = w.states, data = w.data
        WHERE set_id = the_set AND id = w.id AND revision = w.revision - 1;
    ELSIF w.size IS NOT NULL THEN
      INSERT INTO ${schema}.entities VALUES (the_set, w.shard, 1, w.wake_at, w.state_hash, w.id, w.status, w.states, w.data)
        ON CONFLICT DO NOTHING;
    ELSIF w.revision <> 1 THEN
      DELETE FROM ${schema}.entities WHERE set_id = the_set AND id = w.id AND revision = w.revision - 1;
    ELSE
      PERFORM WHERE NOT EXISTS (SELECT FROM ${schema}.entities WHERE set_id = the_set AND id = w.id);
    END IF;
    IF NOT FOUND THEN refused := refused || w.id; END IF;
  END LOOP;
  RETURN to_json(refused);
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

/**
 * Writes use a procedure, which can set its isolation level and commit before it replies. So no lock is held while
 * the server waits for the client.
 */
const write = (schema: string) => `
CREATE PROCEDURE ${schema}.entity_write(kind text, the_set integer, request jsonb, bytes bytea, INOUT result text)
LANGUAGE plpgsql AS $$
BEGIN
  IF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  IF current_setting('synchronous_commit') = 'off' THEN SET LOCAL synchronous_commit = on; END IF;
  result := CASE kind
    WHEN 'commit' THEN ${schema}.entity_commit(the_set, request, bytes)
    WHEN 'ownership' THEN ${schema}.entity_ownership(the_set, request)
    WHEN 'open' THEN ${schema}.entity_open(request)
  END;
  COMMIT;
END
$$;`;

const query = (name: string, body: string) =>
  routine(name, 'SETOF text', `STABLE ${ORDERED_PLANS}`, `\nBEGIN${body}\nEND`);

const load = (schema: string) =>
  query(
    `${schema}.entity_load(the_set integer, ids text[])`,
    `
  RETURN QUERY SELECT json_build_array(id, shard, revision, status, states, wake_at, encode(data, 'base64'))::text
    FROM unnest(ids) wanted, LATERAL (SELECT * FROM ${schema}.entities WHERE set_id = the_set AND id = wanted LIMIT 1) e;`,
  );

const due = (schema: string) =>
  query(
    `${schema}.entity_due(the_set integer, shards integer[], from_time bigint, from_id text, until bigint, size integer)`,
    `
  RETURN QUERY SELECT json_build_object('id', id, 'shard', shard, 'revision', revision, 'wakeAt', wake_at)::text
    FROM ${schema}.entities
    WHERE set_id = the_set AND (wake_at, id) >= (from_time, from_id) AND wake_at <= until AND shard = ANY (shards)
    ORDER BY wake_at, id LIMIT size;`,
  );

/**
 * Rows with the same status and states have the same `state_hash`.
 * A filtered list reads one row of each hash, then merges the ids of the hashes that match.
 * It selects a hash by a range: with an equality, the planner could scan the primary key instead.
 */
export function listRoutine(
  schema: string,
  columns = 'id, status, states',
  summary = `json_build_object('id', id, 'status', status, 'states', states)::text`,
): string {
  const rows = `SELECT state_hash, ${columns} FROM ${schema}.entities WHERE set_id = the_set`;
  const ofHash = `${rows}
        AND (state_hash, id) >= (h.state_hash, from_id) AND state_hash <= h.state_hash ORDER BY state_hash, id`;
  return query(
    `${schema}.entity_list(the_set integer, the_state text, the_status text, from_id text, size integer)`,
    `
  IF the_state IS NULL AND the_status IS NULL THEN
    RETURN QUERY SELECT ${summary} FROM ${schema}.entities
      WHERE set_id = the_set AND id >= from_id AND status IS NOT NULL ORDER BY id LIMIT size;
    RETURN;
  END IF;
  RETURN QUERY WITH RECURSIVE hashes AS (
      (${rows} AND state_hash IS NOT NULL ORDER BY state_hash LIMIT 1)
      UNION ALL
      SELECT e.* FROM hashes h, LATERAL (${rows}
        AND state_hash > h.state_hash ORDER BY state_hash LIMIT 1) e
    ), matching AS (
      SELECT h.state_hash FROM hashes h, LATERAL (${ofHash} LIMIT 1) e
      WHERE (the_state IS NULL OR the_state = ANY (h.states)) AND (the_status IS NULL OR the_status = h.status)
      ORDER BY e.id LIMIT size
    ), page AS (
      SELECT e.* FROM matching h, LATERAL (${ofHash} LIMIT size) e
      ORDER BY e.id LIMIT size
    )
    SELECT ${summary} FROM page ORDER BY id;`,
  );
}

/** The statements that fill an empty schema, whose name is quoted. */
export const createSchema1 = (schema: string): string =>
  [tables, open, commit, ownership, write, load, due, listRoutine].map((part) => part(schema)).join('\n');
