import { checkNodeOptions } from '@synod/protocol/internal/host';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { BEGIN_BRIEFLY, connectionsOf, type PostgresPool } from '@synod/runtime/internal/postgres';
import type { EntityStore, StorePart } from '../../contract/store.ts';
import { isHostMember } from '../../hosts/members.ts';
import { postgresMigration, schema1Limitation, schema2Migration } from '../../releases/postgres.ts';
import { attached } from '../../shared/attached.ts';
import { warnOfHiddenEntities } from '../sorted/node-data.ts';
import { postgresDatabase } from './database.ts';
import { dumpPostgres } from './dump.ts';
import { indexOfField, postgresIndexBuilder } from './field-indexes.ts';
import { postgresInbox } from './inbox.ts';
import { InboxFeed } from './inbox-feed.ts';
import { checkPoolOptions } from './options.ts';
import { postgresOrdered } from './ordered.ts';
import { joinHeartbeats, postgresOwnership } from './ownership.ts';
import { publicSendersCheck } from './public-senders.ts';
import { postgresReport } from './reports.ts';
import { restorePostgres } from './restore.ts';
import { postgresRows } from './rows.ts';
import { postgresSchema } from './schema.ts';
import { postgresSearch } from './search.ts';
import { PostgresSet } from './set.ts';
import { watchPools } from './sql-outside.ts';
import { postgresSqlRuns } from './sql-runs.ts';
import { schemaNumberOf } from './version.ts';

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
  /**
   * The app's further pools. If a function of `fromSql` uses one of them, or the store's, within its first 1,000 calls
   * in a process, the host logs `POSTGRES_WORK_OUTSIDE`.
   */
  readonly otherPools?: readonly PostgresPool[];
}

const VIRTUAL_CLOCK =
  'A virtual clock does not wait for PostgreSQL, so advancing it is slow and makes calls time out. Use the real clock, and shorten the delays with machine.provide({ delays }); or omit the store, and replace each fromSql with machine.provide({ actors }).';

const TRANSPORT_ADVICE =
  ' If the instances share only their database, give the system of each the transport createPostgresTransport({ cluster, pool }) of synod/entities/postgres, with the same cluster.';

/** What entities read of this store beyond its public type. */
interface Extras {
  readonly hasInbox: true;
  readonly transportAdvice: string;
}

/** Stores with the same pool and options act as one. */
const storesOfPool = attached<PostgresPool, Map<string, EntityStore>>('postgresEntityStores', () => new Map());

/**
 * Stores entities in PostgreSQL, through the app's `pg.Pool`. It opens up to nine connections beyond the pool.
 * It never ends the pool.
 * @throws SynodError `POSTGRES_INVALID`. Opening it may also throw `POSTGRES_FAILED` or `POSTGRES_SCHEMA_VERSION`.
 */
export function postgresStore(pool: PostgresPool, options: PostgresStoreOptions = {}): EntityStore {
  checkNodeOptions('postgresStore', options, 'schema timeoutMs otherPools');
  const { schema = 'synod', timeoutMs = 5_000 } = options;
  checkPoolOptions('postgresStore', pool, timeoutMs);
  watchPools(options.otherPools ?? []);
  const stores = storesOfPool(pool);
  const key = `${schema} ${timeoutMs}`;
  const store = stores.get(key) ?? createStore(pool, schema, timeoutMs);
  stores.set(key, store);
  return { ...store };
}

function createStore(pool: PostgresPool, schema: string, timeoutMs: number): EntityStore & Extras {
  const connections = connectionsOf(pool);
  const database = postgresDatabase(connections, schema, timeoutMs);
  const { query } = database;
  const feed = new InboxFeed(database, connections, timeoutMs);
  const sendHeartbeat = joinHeartbeats(database);
  // At a higher isolation level, an instance that has waited for the lock would not see what another has created.
  const schemaSql = BEGIN_BRIEFLY + postgresSchema(schema);
  const advanceMigration = postgresMigration(schema, () => query(schemaSql));
  const advanceSchema2 = schema2Migration(schema, () => query(schemaSql));
  return {
    hasInbox: true,
    transportAdvice: TRANSPORT_ADVICE,
    dump: (system) => dumpPostgres(database, system) as AsyncIterable<StorePart>,
    restore: (system, dumped) => restorePostgres(database, system, dumped),
    async open({ system, name, shards, onReset }) {
      const { warn, logError, clock } = internalsOf(system).host;
      if ('advance' in clock) warn('CLOCK_UNSUPPORTED', VIRTUAL_CLOCK);
      await warnOfHiddenEntities(system, name);
      const release = connections.retain();
      try {
        // The second look notices if another release has created the schema first.
        const number =
          (await schemaNumberOf(query, schema)) || (await query(schemaSql).then(() => schemaNumberOf(query, schema)));
        const set = await PostgresSet.open(database, { name, shards, warn, onReset });
        const update = postgresOwnership(set, sendHeartbeat);
        const closed = new AbortController();
        const buildIndex = postgresIndexBuilder(set, closed.signal);
        const checkSenders = publicSendersCheck(set, logError);
        let migrating: Promise<void> | undefined;
        return {
          shards: set.stored.shards,
          // A call waits for a connection, and then for a response.
          timeoutMs: 2 * timeoutMs,
          isInByteOrder: true,
          ...postgresRows(set),
          ...postgresSearch(set),
          sqlRuns: postgresSqlRuns(set, connections),
          index: (field) => buildIndex(indexOfField(field)),
          ordered: postgresOrdered(set, buildIndex),
          keepsCreationTimes: () => set.stored.hasCreationTimes,
          inbox: postgresInbox(set, feed),
          report: postgresReport(set),
          limitation: () => (set.stored.identity ? undefined : schema1Limitation(schema)),
          async updateOwnership(change) {
            const isFirst = !migrating;
            // A script never migrates. A new host is listed as leaving until the others have reached it.
            if (set.stored.identity === null && !change.member.isLeaving) migrating = advanceMigration(set);
            else if (number === 2 && isHostMember(change.member))
              migrating = Promise.all([migrating, advanceSchema2(set)]).then(() => {});
            // The first steps after an upgrade get their history and fields too.
            if (isFirst && migrating) await migrating;
            if (isHostMember(change.member)) void checkSenders();
            return update(change);
          },
          close() {
            closed.abort();
            return Promise.resolve(migrating).then(release);
          },
        };
      } catch (error) {
        release();
        throw error;
      }
    },
  };
}
