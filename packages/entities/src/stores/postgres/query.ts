import {
  createPostgresQuery,
  ownLimitsSql,
  type PostgresConnections,
  type PostgresQuery,
  postgresFailedError,
} from '@synod/runtime/internal/postgres';

export interface PostgresDatabase {
  /** The quoted name of the store's schema. */
  readonly schema: string;
  readonly query: PostgresQuery;
  /** For short statements that must not wait behind loads and commits. */
  readonly leaseQuery: PostgresQuery;
  /** For queries without values that may read a whole table. Each kind has its own queue. */
  readonly scanQueries: Readonly<Record<'search' | 'groups', PostgresQuery>>;
}

/** The time limit of a statement that may read a whole table. */
export const scanMsOf = (timeoutMs: number): number => Math.min(Math.ceil(24 * timeoutMs), 2 ** 31 - 1);

/** The most scans of one kind that run at once. The others wait, which leaves connections and processors to commits. */
const MAX_SCANS = 2;

export function createScanQuery(connections: PostgresConnections, timeoutMs: number): PostgresQuery {
  const scanMs = scanMsOf(timeoutMs);
  const query = createPostgresQuery(connections, 'scan', timeoutMs, scanMs);
  const waiting: (() => void)[] = [];
  let calls = 0;
  return async (text) => {
    const calledAt = performance.now();
    if (++calls > MAX_SCANS) await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      if (performance.now() - calledAt > scanMs)
        throw postgresFailedError(new Error(`earlier lists or counts have taken over ${scanMs} ms`), true);
      return await query(ownLimitsSql(scanMs) + text);
    } finally {
      calls--;
      waiting.shift()?.();
    }
  };
}
