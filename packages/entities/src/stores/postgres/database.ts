import type { System } from '@synod/runtime';
import {
  createPostgresQuery,
  ownLimitsSql,
  type PostgresConnections,
  type PostgresQuery,
  postgresFailedError,
} from '@synod/runtime/internal/postgres';

/** The ways to query the schema `schemaName`. */
export const postgresDatabase = (connections: PostgresConnections, schemaName: string, timeoutMs: number) => ({
  schemaName,
  pool: connections.pool,
  timeoutMs,
  /** The quoted name of the schema. */
  schema: `"${schemaName}"`,
  query: createPostgresQuery(connections, 'rows', timeoutMs),
  /** For short statements that must not wait behind loads and commits. */
  leaseQuery: createPostgresQuery(connections, 'lease', timeoutMs),
  /** For queries without values that may read a whole table. Each kind has its own queue. */
  scanQueries: { search: createScanQuery(connections, timeoutMs), groups: createScanQuery(connections, timeoutMs) },
  maintain: (text: string, signal: AbortSignal) => maintain(connections, timeoutMs, text, signal),
  begin: (system: System, mode: string) => beginTransaction(connections, timeoutMs, system, mode),
});
export type PostgresDatabase = ReturnType<typeof postgresDatabase>;

/** The time limit of a statement that may read a whole table. */
const scanMsOf = (timeoutMs: number): number => Math.min(Math.ceil(24 * timeoutMs), 2 ** 31 - 1);

/** The most scans of one kind that run at once. The others wait, which leaves connections and processors to commits. */
const MAX_SCANS = 2;

function createScanQuery(connections: PostgresConnections, timeoutMs: number): PostgresQuery {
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

/** The time limit of `maintain`, in milliseconds. */
const MAINTAIN_MS = 6 * 3_600_000;

/**
 * These replace the settings of the pool and the role. The build of an index waits for all older transactions, and a
 * migration must see the heartbeats that are committed while it waits.
 */
const MAINTAIN_SETTINGS = {
  statement_timeout: MAINTAIN_MS,
  lock_timeout: 0,
  transaction_timeout: 0,
  default_transaction_isolation: 'read committed',
};

/** Runs a long statement outside a transaction. `signal` closes its connection, so that the app can end its pool. */
async function maintain(connections: PostgresConnections, timeoutMs: number, text: string, signal: AbortSignal) {
  const client = await connections.connect('scan', timeoutMs);
  let onAbort = () => {};
  try {
    signal.throwIfAborted();
    await new Promise((resolve, reject) => {
      onAbort = () => reject(signal.reason);
      signal.addEventListener('abort', onAbort);
      connections.abandoned.query(client, MAINTAIN_MS, text, [], MAINTAIN_SETTINGS).then(resolve, reject);
    });
  } finally {
    signal.removeEventListener('abort', onAbort);
    client.release(true);
  }
}

/**
 * A transaction ends after this many milliseconds without a query.
 * It holds a connection, and keeps vacuum from removing rows.
 */
const MAX_IDLE_MS = 600_000;

/** Begins a transaction of many queries. If abandoned, it ends with its system, or after idling too long. */
async function beginTransaction(connections: PostgresConnections, timeoutMs: number, system: System, mode: string) {
  const release = connections.retain();
  const client = await connections.connect('scan', timeoutMs).catch((error: unknown) => {
    release();
    throw postgresFailedError(error, true);
  });
  let ending: string | undefined;
  /** Closes the connection, which undoes all that was not committed. */
  const end = (why = 'the transaction has ended') => {
    if (ending) return;
    ending = why;
    clearTimeout(idle);
    connections.abandoned.discard(client, timeoutMs);
    release();
  };
  const scanMs = scanMsOf(timeoutMs);
  const idleMs = Math.max(MAX_IDLE_MS, scanMs);
  const idle = setTimeout(() => end(`the export or import has waited ${idleMs} ms for its stream`), idleMs).unref();
  void system.closed.then(() => end('the system has stopped'));
  const query: PostgresQuery = (text, ...values) => {
    if (ending) return Promise.reject(postgresFailedError(new Error(ending), false));
    idle.refresh();
    return connections.abandoned.query(client, scanMs, text, values);
  };
  await query(`BEGIN; ${ownLimitsSql(scanMs, idleMs, mode)}`).catch((error: unknown) => {
    end();
    throw error;
  });
  return { query, end };
}
