// Access to an app's `pg.Pool`, for entities and transactions. This entry is not published.

export { connectionsOf, type PostgresClient, type PostgresConnections, type PostgresPool } from './pool.ts';
export {
  createPostgresQuery,
  isLockTimeout,
  type PostgresQuery,
  postgresFailedError,
  queryDurably,
  queryWithin,
  sqlStateOf,
  sqlText,
} from './query.ts';
