import type { System } from '@synod/runtime';
import {
  ownLimitsSql,
  type PostgresConnections,
  type PostgresQuery,
  postgresFailedError,
} from '@synod/runtime/internal/postgres';
import { scanMsOf } from './query.ts';

/** A transaction ends after this many milliseconds without a query. It holds a connection, and keeps vacuum from removing rows. */
const MAX_IDLE_MS = 600_000;

export interface PostgresTransaction {
  readonly query: PostgresQuery;
  /** Closes the connection, which undoes all that was not committed. */
  end(): void;
}

export type BeginTransaction = (system: System, mode: string) => Promise<PostgresTransaction>;

/** Transactions of many queries. One that its caller abandons ends with its system, or when it is idle for too long. */
export function postgresTransactions(connections: PostgresConnections, timeoutMs: number): BeginTransaction {
  return async (system, mode) => {
    const release = connections.retain();
    const client = await connections.connect('scan', timeoutMs).catch((error: unknown) => {
      release();
      throw postgresFailedError(error, true);
    });
    let ending: string | undefined;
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
  };
}
