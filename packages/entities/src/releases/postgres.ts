// The PostgreSQL store runs on schema 1 while an instance of 0.3.0 does, and then migrates it.
// Schema 2, of 0.4.0 and 0.5.0, is migrated beside their instances.

import type { OwnershipMember } from '@synod/machines/internal/shard-ownership';
import { sqlStateOf } from '@synod/runtime/internal/postgres';
import { describeError } from '@synod/statechart/internal';
import { isUpgraded } from './hosts.ts';

/** The least time between two looks at whether schema 1 was migrated, in milliseconds. */
export const LOOK_MS = 2_000;

/** The longest pause after a migration has failed, in milliseconds. */
const MAX_PAUSE_MS = 300_000;

/**
 * A member counts as dead once its heartbeat has not changed for this many leases.
 * Nobody evicts it if its name is no longer opened.
 */
const DEAD_LEASES = 2;

export const INSUFFICIENT_PRIVILEGE = '42501';

/** Schema 2 lacks `created_at`. The data of a row has that time too. */
export const SCHEMA_2_COLUMNS =
  'shard, revision, wake_at, state_hash, id, status, states, data, updated_at, entered_at, version, error, fields';

/**
 * For schema 1, whose procedure does not do this: a true condition that lets the warning of a commit reach the client.
 * At a higher isolation level the procedure begins a new transaction, so the setting must last for the session.
 */
const SHOW_WARNINGS = `CASE current_setting('client_min_messages') WHEN 'error' THEN set_config('client_min_messages',
  'warning', current_setting('transaction_isolation') = 'read committed') <> '' ELSE true END`;

/** Stands in for `entity_write_if`. `isEpoch` is an SQL condition. */
export const schema1WriteSql = (schema: string, isEpoch: string): string =>
  `CALL ${schema}.entity_write(CASE WHEN ${isEpoch} AND ${SHOW_WARNINGS} THEN $1 END, $2, $3, $4, NULL)`;

/** Stands in for `entity_is`. The last three arguments are SQL expressions. */
export const schema1IsSql = (schema: string, isEpoch: string, id: string, name: string): string =>
  `(${isEpoch} AND EXISTS (SELECT FROM ${schema}.entity_sets WHERE id = ${id} AND name = ${name}))`;

/** The table `entities` of the schema with this `number`, with the columns of schema 3. */
export function entitiesSql(schema: string, number: number): string {
  if (number >= 3) return `${schema}.entities`;
  const details =
    number === 2
      ? 'updated_at, entered_at, version, error, fields'
      : `NULL::bigint AS updated_at, NULL::bigint[] AS entered_at, NULL::bigint AS version, NULL::text AS error,
        NULL::jsonb AS fields`;
  return `(SELECT set_id, shard, revision, wake_at, state_hash, id, status, states, data, ${details},
    NULL::bigint AS created_at FROM ${schema}.entities) entities`;
}

/**
 * The `created_at` of the row `e` after a write `u` of 0.4.0 or 0.5.0, which send none. One write can delete an entity
 * and create the next. That leaves the key `deletedAt` in the data, so the time stays only if the data lacks this text.
 */
export const KEPT_CREATION_TIME = `CASE WHEN e.created_at IS NOT NULL AND u.version IS NOT NULL
        AND position('deletedAt'::bytea IN u.data) = 0 THEN e.created_at END`;

export const schema1Limitation = (name: string): string =>
  `the PostgreSQL schema "${name}" is still that of Synod 0.3.0. Upgrade all instances, or run the SQL of postgresSchema('${name}') as its owner.`;

/** The part of `PostgresSet` that a migration uses. */
interface MigratedSet {
  readonly options: { warn(code: string, text: string): void };
  read<Row>(select: string): Promise<Row[]>;
  check(): Promise<void>;
  noticeMigration(): Promise<void>;
}

/**
 * Returns a function that migrates schema 1 once no instance of 0.3.0 runs,
 * and tells its set about anybody's migration.
 */
export function postgresMigration(name: string, runSql: () => Promise<unknown>): (set: MigratedSet) => Promise<void> {
  /** When each member's current heartbeat was first seen. */
  let seenAt = new Map<string, number>();
  let lastLook = Promise.resolve(false);
  let lookAt = 0;
  let tryAt = 0;
  let pauseMs = LOOK_MS;

  async function look(set: MigratedSet): Promise<boolean> {
    const schema = `"${name}"`;
    const [[isMigrated, members] = [false, []]] = await set.read<[boolean, OwnershipMember[]]>(
      `SELECT json_build_array(to_regclass('${schema}.entity_history') IS NOT NULL,
        ARRAY(SELECT member FROM ${schema}.entity_members))::text`,
    );
    return isMigrated || (isUpgraded(living(members)) && performance.now() >= tryAt && migrate(set));
  }

  function living(members: readonly OwnershipMember[]): OwnershipMember[] {
    const now = performance.now();
    const before = seenAt;
    seenAt = new Map();
    return members.filter(({ id, heartbeat, leaseMs }) => {
      const key = `${id} ${heartbeat}`;
      const since = before.get(key) ?? now;
      seenAt.set(key, since);
      return now - since < DEAD_LEASES * leaseMs;
    });
  }

  async function migrate({ options: { warn } }: MigratedSet): Promise<boolean> {
    try {
      await runSql();
      return true;
    } catch (error) {
      const isForbidden = sqlStateOf(error) === INSUFFICIENT_PRIVILEGE;
      tryAt = isForbidden ? Number.POSITIVE_INFINITY : performance.now() + pauseMs;
      pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
      warn(
        'POSTGRES_MIGRATION_NEEDED',
        `The migration of "${name}" to schema 3 has failed (${describeError((error as Error).cause)}). The entities keep running on schema 1${isForbidden ? '' : ', and will try again'}; to migrate, run the SQL of postgresSchema('${name}') as the schema's owner.`,
      );
      return false;
    }
  }

  return async (set) => {
    if (performance.now() >= lookAt) {
      lookAt = Number.POSITIVE_INFINITY;
      lastLook = look(set).finally(() => {
        lookAt = performance.now() + LOOK_MS;
      });
    }
    // The set's own calls report an outage.
    await lastLook.then((isMigrated) => (isMigrated ? set.check() : undefined)).catch(() => {});
  };
}

/** Returns a function that tries to migrate schema 2, unless it has done so or must pause. That never rejects. */
export function schema2Migration(name: string, runSql: () => Promise<unknown>) {
  let tryAt = 0;
  let pauseMs = LOOK_MS;
  return async (set: MigratedSet): Promise<void> => {
    const { warn } = set.options;
    if (performance.now() < tryAt) return set.noticeMigration();
    tryAt = Number.POSITIVE_INFINITY;
    try {
      await runSql();
      // The set's own calls report an outage.
      await set.check().catch(() => {});
    } catch (error) {
      const isForbidden = sqlStateOf(error) === INSUFFICIENT_PRIVILEGE;
      if (!isForbidden) tryAt = performance.now() + pauseMs;
      pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
      warn(
        'POSTGRES_MIGRATION_NEEDED',
        `The migration of "${name}" to schema 3 has failed (${describeError((error as Error).cause)}). The entities keep running${isForbidden ? '' : ' and will try again'}, but SQL cannot send to them, fromSql waits, lists by createdAt have no index, and entities_view does not show stranded ones; to migrate, run the SQL of postgresSchema('${name}') as the schema's owner. After the migration, call migrateAll().`,
      );
    }
  };
}
