import { checkNodeOptions } from '@synod/protocol/internal/host';
import type { System } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { BEGIN_BRIEFLY, connectionsOf, type PostgresPool } from '@synod/runtime/internal/postgres';
import type { ListsKinds } from '../../contract/kinds.ts';
import type { EntityStore, StorePart } from '../../contract/store.ts';
import { isHostMember } from '../../hosts/members.ts';
import { attached } from '../../shared/attached.ts';
import { checkSchemaName } from '../../values/ids.ts';
import { checkHiddenEntities } from '../sorted/node-data.ts';
import { type PostgresDatabase, postgresDatabase } from './database.ts';
import { dumpPostgres } from './dump.ts';
import { indexOfField, postgresIndexBuilder } from './field-indexes.ts';
import { postgresInbox } from './inbox.ts';
import { InboxFeed } from './inbox-feed.ts';
import { fillMarks } from './old-marks.ts';
import { checkPoolOptions } from './options.ts';
import { postgresOrdered } from './ordered.ts';
import { joinHeartbeats, postgresOwnership } from './ownership.ts';
import { publicSendersCheck } from './public-senders.ts';
import { postgresReport } from './reports.ts';
import { restorePostgres } from './restore.ts';
import { postgresRows } from './rows.ts';
import { checkEncoding, postgresSchema, STORE_LAYOUT } from './schema.ts';
import { migrateTables } from './schema-change.ts';
import { postgresSearch } from './search.ts';
import { findSet, PostgresSet } from './set.ts';
import { postgresSqlRuns } from './sql-runs.ts';
import { postgresTrouble } from './trouble.ts';

export type { PostgresClient, PostgresPool } from '@synod/runtime/internal/postgres';
export { createPostgresTransport, type PostgresTransportOptions } from './transport/index.ts';
export { postgresTransportSchema } from './transport/schema.ts';
export { postgresSchema };

/** The options of `postgresStore`. */
export interface PostgresStoreOptions {
  /** The schema of the store's tables and routines. It is created if missing. Default `synod`. */
  readonly schema?: string;
  /** Milliseconds to wait for a connection, and then for a response before discarding the connection. Default 5,000. */
  readonly timeoutMs?: number;
}

const VIRTUAL_CLOCK =
  'A virtual clock does not wait for PostgreSQL, so advancing it is slow and makes calls time out. Use the real clock, and shorten the delays with machine.provide({ delays }); or omit the store, and replace each fromSql with machine.provide({ actors }).';

const TRANSPORT_ADVICE =
  ' If the instances share only their database, give the system of each the transport createPostgresTransport({ cluster, pool }) of synod/entities/postgres, with the same cluster.';

/** What entities read of this store beyond its public type. */
interface Extras extends ListsKinds {
  readonly hasInbox: true;
  readonly transportAdvice: string;
}

/** Stores with the same pool and options act as one. */
const storesOfPool = attached<PostgresPool, Map<string, EntityStore>>('postgresEntityStores', () => new Map());

/**
 * Stores entities in PostgreSQL, through the app's `pg.Pool`. It opens up to nine connections beyond the pool.
 * It never ends the pool.
 * @throws SynodError `POSTGRES_INVALID`. Opening it may also throw `POSTGRES_FAILED`, `POSTGRES_SCHEMA_VERSION`,
 * `POSTGRES_SCHEMA_IN_USE` or `POSTGRES_MIGRATION_NEEDED`.
 */
export function postgresStore(pool: PostgresPool, options: PostgresStoreOptions = {}): EntityStore {
  checkNodeOptions('postgresStore', options, 'schema timeoutMs');
  const { schema = 'synod', timeoutMs = 5_000 } = options;
  checkPoolOptions('postgresStore', pool, timeoutMs);
  checkSchemaName(schema);
  const stores = storesOfPool(pool);
  const key = `${schema} ${timeoutMs}`;
  const store = stores.get(key) ?? createStore(pool, schema, timeoutMs);
  stores.set(key, store);
  return { ...store };
}

/** A migration may read a large table, or wait for another instance that does, so it has the limits of `maintain`. */
async function prepareSchema({ query, maintain, schemaName }: PostgresDatabase, system: System): Promise<void> {
  await checkEncoding(query);
  // At a higher isolation level, an instance that has waited for the lock would not see what another has created.
  await migrateTables(query, schemaName, STORE_LAYOUT, (sql, exist) => {
    if (!exist) return query(BEGIN_BRIEFLY + sql);
    const closed = new AbortController();
    void system.closed.then(() => closed.abort());
    return maintain(sql, closed.signal);
  });
}

function createStore(pool: PostgresPool, schema: string, timeoutMs: number): EntityStore & Extras {
  const connections = connectionsOf(pool);
  const database = postgresDatabase(connections, schema, timeoutMs);
  const feed = new InboxFeed(database, connections, timeoutMs);
  const sendHeartbeat = joinHeartbeats(database);
  return {
    hasInbox: true,
    transportAdvice: TRANSPORT_ADVICE,
    kinds: () => database.query<string>(`SELECT to_json(name) FROM ${database.schema}.entity_sets`),
    dump: (system) => dumpPostgres(database, system) as AsyncIterable<StorePart>,
    restore: (system, dumped) => restorePostgres(database, system, dumped),
    async open({ system, name, shards, onReset }) {
      const { warn, logError, clock } = internalsOf(system).host;
      if ('advance' in clock) warn('CLOCK_UNSUPPORTED', VIRTUAL_CLOCK);
      const release = connections.retain();
      try {
        await prepareSchema(database, system);
        await checkHiddenEntities(system, name, async () => !(await findSet(database, name)));
        const set = await PostgresSet.open(database, { name, shards, warn, onReset });
        const rows = postgresRows(set);
        if (set.stored.lacksMarks) await fillMarks(database.query, database.schema, set.id, rows.load);
        const update = postgresOwnership(set, sendHeartbeat);
        const closed = new AbortController();
        const buildIndex = postgresIndexBuilder(set, closed.signal);
        const checkSenders = publicSendersCheck(set, logError);
        return {
          shards: set.stored.shards,
          // A call waits for a connection, and then for a response.
          timeoutMs: 2 * timeoutMs,
          isInByteOrder: true,
          ...rows,
          ...postgresTrouble(set),
          ...postgresSearch(set),
          sqlRuns: postgresSqlRuns(set, connections),
          index: (field) => buildIndex(indexOfField(field)),
          ordered: postgresOrdered(set, buildIndex),
          keepsCreationTimes: () => true,
          inbox: postgresInbox(set, feed),
          report: postgresReport(set),
          updateOwnership(change) {
            if (isHostMember(change.member)) void checkSenders();
            return update(change);
          },
          async close() {
            closed.abort();
            release();
          },
        };
      } catch (error) {
        release();
        throw error;
      }
    },
  };
}
