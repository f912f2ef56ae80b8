import {
  connectionsOf,
  createPostgresQuery,
  endSessions,
  ownLimitsSql,
  type PostgresClient,
  type PostgresPool,
  type PostgresQuery,
  postgresFailedError,
  REPLICATED,
  TRACK_UTILITY,
} from '@synod/runtime/internal/postgres';
import { withAdvice } from './errors.ts';
import { LockWaits } from './lock-waits.ts';
import { Pooler } from './pooler.ts';
import { Tracking } from './tracking.ts';

/** Outside `prepare`, a query waits this many milliseconds for its response, and at least as long for a connection. */
const TIMEOUT_MS = 5_000;

/** A connection that hangs while it opens delays a decision by at most this many milliseconds. */
const MAX_CONNECT_MS = 60_000;

/** The access of all resources to one pool of the app. */
export interface Database {
  readonly lockWaits: LockWaits;
  readonly pooler: Pooler;
  readonly tracking: Tracking;
  /** Runs a statement even while the pool is full. */
  readonly query: PostgresQuery;
  /** Like `query`, for a statement without rows whose text has a transaction's id. */
  queryUntracked(text: string): Promise<void>;
  /** Waits in the pool's queue. */
  connect(timeoutMs: number): Promise<PostgresClient>;
  /** Lets all later queries wait this long for a connection. */
  allowConnecting(timeoutMs: number): void;
  /**
   * Runs statements as one durable READ COMMITTED transaction, even while the pool is full.
   * It takes one round trip, so a paused client holds no locks. It waits for the standby only if it writes.
   */
  transact<Row>(statements: string): Promise<Row[]>;
  /** Ends sessions that match a condition on `pg_stat_activity`. A session outlives its connection while it waits. */
  endSessions(condition: string): Promise<void>;
}

function createDatabase(pool: PostgresPool): Database {
  const connections = connectionsOf(pool);
  // Spare connections close when idle, and do not keep the process alive.
  connections.retain();
  let connectMs = TIMEOUT_MS;
  const send = <Row>(
    purpose: 'decision' | 'sessions',
    text: string,
    values: unknown[] = [],
    isUntracked = false,
  ): Promise<Row[]> => {
    const settings = isUntracked ? { [TRACK_UTILITY]: 'off' } : undefined;
    const sentAt = performance.now();
    const answer = createPostgresQuery(connections, purpose, connectMs, TIMEOUT_MS, settings)<Row>(text, ...values);
    return pooler.watch(answer).catch((error) => Promise.reject(withAdvice(error, pooler.explainDelay(sentAt))));
  };
  const pooler = new Pooler((text) => send('sessions', text));
  // A repeated decision would find its transaction busy until the earlier session has ended.
  const failWhenEnded = (error: unknown) => connections.abandoned.ending.then(() => Promise.reject(error));
  const query: PostgresQuery = <Row>(text: string, ...values: unknown[]) =>
    send<Row>('decision', text, values).catch(failWhenEnded);
  // Decisions that wait for a standby can occupy all other connections.
  const control: PostgresQuery = (text) => send('sessions', ownLimitsSql(TIMEOUT_MS) + text);
  const tracking = new Tracking(control);
  return {
    lockWaits: new LockWaits(pool, control, pooler),
    pooler,
    tracking,
    query,
    async queryUntracked(text) {
      await send('decision', text, [], tracking.isSkipped).catch(failWhenEnded);
    },
    connect: (timeoutMs) => connections.fromPool(Math.max(timeoutMs, connectMs)),
    allowConnecting(timeoutMs) {
      connectMs = Math.min(MAX_CONNECT_MS, Math.max(connectMs, timeoutMs));
    },
    transact: (statements) => query(`${ownLimitsSql(TIMEOUT_MS)} ${statements}\n; SELECT WHERE ${REPLICATED} IS NULL`),
    async endSessions(condition) {
      if (!(await endSessions(control, condition)))
        throw postgresFailedError(new Error(`the session with ${condition} has not ended`), false);
    },
  };
}

const databases = new WeakMap<PostgresPool, Database>();

export function openDatabase(pool: PostgresPool): Database {
  const database = databases.get(pool) ?? createDatabase(pool);
  databases.set(pool, database);
  return database;
}
