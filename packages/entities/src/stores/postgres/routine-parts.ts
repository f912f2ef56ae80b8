// The SQL that several routines and queries share.

import { SCHEMA_VERSION } from './version.ts';

/** The first key of all advisory locks: "Syno" in ASCII. The second is the id of a set, or negative for a schema. */
export const LOCK_CLASS = 0x53796e6f;

/**
 * These settings leave each query one plan, whatever the statistics say.
 * A plan for an empty table stays cached while it grows.
 */
export const INDEX_PLANS =
  'SET enable_seqscan = off SET enable_bitmapscan = off SET jit = off SET plan_cache_mode = force_generic_plan';
export const ORDERED_PLANS = `${INDEX_PLANS} SET enable_sort = off SET enable_incremental_sort = off`;

/**
 * An expression that changes whenever the server restarts or the tables are others, which is when they can go back in
 * time. Routines compare their epoch with the caller's, and both have their version. So they refuse another release.
 */
export const epochOf = (schema: string): string =>
  `'${SCHEMA_VERSION} ' || encode(timestamptz_send(pg_postmaster_start_time()), 'hex') || pg_relation_filepath('${schema}.entity_sets'::text::regclass)`;

/** Removes all members. New tokens fence a host that was only paused. */
export const freeShards = (schema: string): string => `DELETE FROM ${schema}.entity_members;
UPDATE ${schema}.entity_sets SET owners = array_fill(NULL::text, ARRAY[cardinality(tokens)]),
  tokens = ARRAY(SELECT token + (owner IS NOT NULL)::integer FROM unnest(tokens, owners) shard (token, owner));`;

/** Begins a procedure that writes. Its commit is durable, and the client gets a warning if it is not. */
export const BEGIN_WRITE = `IF current_setting('transaction_isolation') <> 'read committed' THEN
    COMMIT;
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  IF current_setting('synchronous_commit') = 'off' THEN SET LOCAL synchronous_commit = on; END IF;
  IF current_setting('client_min_messages') = 'error' THEN SET LOCAL client_min_messages = warning; END IF;`;

/** Gives the row `e` the columns of the write `u`. */
export const UPDATED_COLUMNS = `revision = u.revision, wake_at = u.wake_at, state_hash = u.state_hash,
      status = u.status, states = u.states, data = u.data, updated_at = u.updated_at,
      entered_at = u.entered_at, version = u.version, error = u.error, fields = u.fields,
      created_at = u.created_at, failure = u.failure, timer_at = u.timer_at`;

/** The server stops waiting for a lock, because it does not notice that a waiting client has disconnected. */
export const routine = (name: string, returns: string, settings: string, body: string) => `
CREATE OR REPLACE FUNCTION ${name} RETURNS ${returns} LANGUAGE plpgsql
${settings} SET lock_timeout = '4s' AS $$${body}
$$;`;
