// The store's routines that read rows, and its views.

import { DETAIL_COLUMNS, ROW_JSON, SUMMARY_JSON } from './columns.ts';
import { epochOf, INDEX_PLANS, ORDERED_PLANS, routine } from './routine-parts.ts';

const query = (name: string, body: string) =>
  routine(name, 'SETOF text', `STABLE ${ORDERED_PLANS}`, `\nBEGIN${body}\nEND`);

/**
 * It returns nothing in another epoch, or for another set. After the first `max_bytes`, it returns only the ids of the
 * rows. The last value has the tokens of `shards`. If an owner misses a row, that value also has the ids for which no
 * message waits, except those with an escape, which the inbox spells differently.
 * `STABLE` gives all statements one snapshot, so a delivery cannot fall between the two reads.
 */
const load = (schema: string) =>
  routine(
    `${schema}.entity_load_some(the_set integer, the_identity uuid, epoch text, ids text[], max_bytes integer, shards integer[])`,
    'SETOF text',
    `STABLE ${INDEX_PLANS}`,
    `
DECLARE
  the_name text;
  found_tokens bigint[];
  found_rows integer;
  without_messages text[];
BEGIN
  SELECT name, ARRAY(SELECT tokens[unnest(shards) + 1]) INTO the_name, found_tokens
    FROM ${schema}.entity_sets WHERE id = the_set AND identity = the_identity;
  IF NOT FOUND OR epoch <> ${epochOf(schema)} THEN RETURN; END IF;
  RETURN QUERY SELECT CASE WHEN sum(length(data)) OVER (ROWS UNBOUNDED PRECEDING) - length(data) < max_bytes
      THEN ${ROW_JSON}
      ELSE to_json(id)::text END
    FROM unnest(ids) wanted, LATERAL (SELECT * FROM ${schema}.entities WHERE set_id = the_set AND id = wanted LIMIT 1) e;
  GET DIAGNOSTICS found_rows = ROW_COUNT;
  IF found_rows < cardinality(ids) AND shards <> '{}' THEN
    SELECT array_agg(wanted) INTO without_messages FROM unnest(ids) wanted WHERE strpos(wanted, chr(1)) = 0
      AND (SELECT true FROM ${schema}.entity_inbox WHERE name = the_name AND id = wanted LIMIT 1) IS NULL;
  END IF;
  RETURN NEXT json_build_object('tokens', found_tokens, 'withoutMessages', without_messages);
END`,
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
function list(schema: string): string {
  const rows = `SELECT state_hash, id, status, states, ${DETAIL_COLUMNS} FROM ${schema}.entities WHERE set_id = the_set`;
  const ofHash = `${rows}
        AND (state_hash, id) >= (h.state_hash, from_id) AND state_hash <= h.state_hash ORDER BY state_hash, id`;
  return query(
    `${schema}.entity_list(the_set integer, the_state text, the_status text, from_id text, size integer)`,
    `
  IF the_state IS NULL AND the_status IS NULL THEN
    RETURN QUERY SELECT ${SUMMARY_JSON}::text FROM ${schema}.entities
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
    SELECT ${SUMMARY_JSON}::text FROM page ORDER BY id;`,
  );
}

/** Reads one row for each `state_hash`. */
function hashes(schema: string): string {
  const rows = `SELECT state_hash, status, states FROM ${schema}.entities WHERE set_id = the_set`;
  return `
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

/** A view can only gain columns at its end. */
const views = (schema: string) => `
CREATE OR REPLACE VIEW ${schema}.entities_view AS
  SELECT s.name, e.id, CASE WHEN version > running THEN 'parked' ELSE status END AS status, states, version,
    to_timestamp(updated_at / 1e3) AS updated_at,
    (SELECT to_timestamp(max(at) / 1e3) FROM unnest(entered_at) at) AS entered_at,
    CASE WHEN version > running
      THEN format('It was stored by version %s of the machine, and the hosts run version %s.', version, running)
      ELSE error END AS error,
    fields,
    CASE WHEN version > running THEN 'version'
      WHEN status <> 'done' AND r.unfit->version::text @> to_jsonb(array_to_string(states, ' ')) THEN 'migration'
      WHEN e.id = ANY (r.senders) THEN 'message'
      WHEN version < running AND e.id = ANY (r.sleepers) THEN 'asleep' END AS stranded,
    to_timestamp(created_at / 1e3) AS created_at, failure
  FROM ${schema}.entity_sets s
    LEFT JOIN (SELECT set_id, nullif(max((member->>'version')::bigint), 0) AS running
      FROM ${schema}.entity_members GROUP BY 1) hosts ON hosts.set_id = s.id
    LEFT JOIN ${schema}.entity_reports r ON r.set_id = s.id
      AND EXISTS (SELECT FROM ${schema}.entity_members m WHERE m.set_id = r.set_id AND m.id = r.member)
    JOIN ${schema}.entities e ON e.set_id = s.id
  WHERE status IS NOT NULL;
CREATE OR REPLACE VIEW ${schema}.entity_history_view AS
  SELECT s.name, h.id, sequence, to_timestamp(at / 1e3) AS at, record::jsonb
  FROM ${schema}.entity_sets s JOIN ${schema}.entity_history h ON set_id = s.id;`;

export const READ_ROUTINES = [load, due, list, hashes, views];
