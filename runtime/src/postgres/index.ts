// Access to an app's `pg.Pool`, for entities and transactions. This entry is not published.

export { endSessions } from './abandoned.ts';
export { transactionControlIn } from './control.ts';
export { PostgresListener } from './listener.ts';
export { inOneTrip } from './pipeline.ts';
export { connectionsOf, createPostgresQuery, isPool, type PostgresConnections } from './pool.ts';
export { outsideTransaction, PoolGuard, unguarded } from './pool-guard.ts';
export {
  isLockTimeout,
  type PostgresQuery,
  postgresFailedError,
  queryDurably,
  queryWithin,
  sqlArray,
  sqlStateOf,
  sqlText,
} from './query.ts';
export {
  BEGIN_BRIEFLY,
  beginForApp,
  DURABLE,
  HIDES_WARNINGS,
  isBehindPooler,
  ownLimitsSql,
  REPLICATED,
  TRACK_UTILITY,
} from './session.ts';
export type { PostgresClient, PostgresPool } from './types.ts';
