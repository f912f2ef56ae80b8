import { SynodError } from '@synod/protocol';
import { internalsOf } from '@synod/runtime/internal/hosting';
import type { EntityStore } from '../store.ts';
import { warnOfHiddenEntities } from './node-data.ts';
import { PostgresMigration } from './postgres-migration.ts';
import { JoinedHeartbeats, postgresOwnership } from './postgres-ownership.ts';
import { PostgresConnections, type PostgresPool } from './postgres-pool.ts';
import { createPostgresQuery, type PostgresDatabase } from './postgres-query.ts';
import { postgresRows } from './postgres-rows.ts';
import { postgresSchema } from './postgres-schema.ts';
import { PostgresSet } from './postgres-set.ts';

export type { PostgresClient, PostgresPool } from './postgres-pool.ts';
export { postgresSchema };

/** The options of `postgresStore`. */
export interface PostgresStoreOptions {
  /** The schema of the store's tables and routines. It is created if missing. Default `synod`. */
  readonly schema?: string;
  /** Milliseconds to wait for a connection, and then for a response before the connection is discarded. Default 5,000. */
  readonly timeoutMs?: number;
}

const invalid = (message: string) => new SynodError('POSTGRES_INVALID', message);

interface SharedParts {
  readonly connections: PostgresConnections;
  readonly database: PostgresDatabase;
  readonly heartbeats: JoinedHeartbeats;
  readonly migration: PostgresMigration;
}

const pools = new WeakMap<PostgresPool, { connections: PostgresConnections; parts: Map<string, SharedParts> }>();

/** Stores with the same pool and options act as one. */
function sharedPartsOf(pool: PostgresPool, schema: string, timeoutMs: number): SharedParts {
  const { connections, parts } = pools.get(pool) ?? {
    connections: new PostgresConnections(pool),
    parts: new Map<string, SharedParts>(),
  };
  pools.set(pool, { connections, parts });
  const database = {
    schema: `"${schema}"`,
    query: createPostgresQuery(() => connections.connect('rows', timeoutMs), timeoutMs),
    leaseQuery: createPostgresQuery(() => connections.connect('lease', timeoutMs), timeoutMs),
  };
  const key = `${schema} ${timeoutMs}`;
  const shared = parts.get(key) ?? {
    connections,
    database,
    heartbeats: new JoinedHeartbeats(database),
    migration: new PostgresMigration(database, schema),
  };
  parts.set(key, shared);
  return shared;
}

/**
 * Stores entities in PostgreSQL, through the app's `pg.Pool`. While the pool is full, it opens up to four more connections.
 * It never ends the pool.
 * @throws SynodError `POSTGRES_INVALID`. Opening it may also throw `POSTGRES_FAILED` or `POSTGRES_SCHEMA_VERSION`.
 */
export function postgresStore(pool: PostgresPool, options: PostgresStoreOptions = {}): EntityStore {
  const { schema = 'synod', timeoutMs = 5_000 } = options;
  if (typeof pool?.connect !== 'function' || typeof pool.totalCount !== 'number')
    throw invalid('postgresStore needs a pool, not a client or a URL; pass new pg.Pool({ connectionString }).');
  if (!(timeoutMs >= 1 && timeoutMs < 2 ** 31))
    throw invalid(`timeoutMs is ${timeoutMs}; use 1 to 2,147,483,647 milliseconds.`);
  const { connections, database, heartbeats, migration } = sharedPartsOf(pool, schema, timeoutMs);
  return {
    async open({ system, name, shards, onReset }) {
      const { warn } = internalsOf(system).host;
      await warnOfHiddenEntities(system, name);
      const release = connections.retain();
      try {
        await migration.prepare();
        const set = await PostgresSet.open(database, { name, shards, warn, onReset });
        const update = postgresOwnership(set, heartbeats);
        let migrating: Promise<void> | undefined;
        return {
          shards: set.stored.shards,
          // A call waits for a connection, and then for a response.
          timeoutMs: 2 * timeoutMs,
          ...postgresRows(set),
          updateOwnership(change) {
            // Only hosts get here, so a script never migrates.
            if (set.stored.identity === null && !change.member.isLeaving) migrating = migration.advance(set);
            return update(change);
          },
          close: () => Promise.resolve(migrating).then(release),
        };
      } catch (error) {
        release();
        throw error;
      }
    },
  };
}
