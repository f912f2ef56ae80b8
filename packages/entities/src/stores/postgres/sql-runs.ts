import { setTimeout as sleep } from 'node:timers/promises';
import type { PostgresConnections } from '@synod/runtime/internal/postgres';
import type { SqlRuns } from '../../contract/sql-runs.ts';
import { attached } from '../../shared/attached.ts';
import { Slots } from '../../shared/slots.ts';
import type { PostgresSet } from './set.ts';
import { PostgresSqlTransaction } from './sql-transaction.ts';

/** How long a transaction may hold the last server connection of a pooler: at least and at most, in milliseconds. */
const MIN_PROBE_MS = 50;
const MAX_PROBE_MS = 1_000;

/** After that, the connection is left to the store for about this many milliseconds. */
const FULL_PAUSE_MS = 200;

/** All kinds on a pool share half of its connections. Behind a pooler, one transaction at a time passes `entrance`. */
const shareOf = attached('sqlConnections', (connections: PostgresConnections) => ({
  slots: new Slots(Math.max(1, Math.floor((connections.size ?? 0) / 2))),
  entrance: new Slots(1),
  mayHavePooler: true,
}));

/** Whether the store gets an answer while a new transaction holds a server connection. */
function isStoreServed({ database }: PostgresSet, roundTripMs: number): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(resolve, Math.min(MIN_PROBE_MS + 4 * roundTripMs, MAX_PROBE_MS), false);
    void database
      .query('SELECT 1')
      .then(() => resolve(true), reject)
      .then(() => clearTimeout(timer));
  });
}

/**
 * Behind a pooler, a transaction goes on only if the store still gets a server connection.
 * So the transactions of all hosts never have them all, and no host needs to know their number.
 */
async function begin(set: PostgresSet, connections: PostgresConnections, limitMs: number, signal: AbortSignal) {
  const share = shareOf(connections);
  await share.slots.acquire();
  const entrance = share.mayHavePooler ? share.entrance : undefined;
  await entrance?.acquire();
  let transaction: PostgresSqlTransaction | undefined;
  let isFull = false;
  try {
    signal.throwIfAborted();
    const client = await connections.fromPool(set.database.timeoutMs);
    transaction = new PostgresSqlTransaction(set, client, () => share.slots.release());
    const sentAt = performance.now();
    await transaction.begin(limitMs);
    share.mayHavePooler = transaction.hasPooler;
    isFull = transaction.hasPooler && !(await isStoreServed(set, performance.now() - sentAt));
    if (isFull) throw new Error('the connection pooler has too few server connections; raise its pool size.');
    return transaction;
  } catch (error) {
    if (transaction) await transaction.end();
    else share.slots.release();
    if (isFull) await sleep((0.5 + Math.random()) * FULL_PAUSE_MS);
    throw error;
  } finally {
    entrance?.release();
  }
}

export const postgresSqlRuns = (set: PostgresSet, connections: PostgresConnections): SqlRuns => ({
  refusal: () =>
    connections.size === 1 && !connections.hasSpares
      ? 'the store needs the only connection of its wrapped pool; raise max, or pass the pg.Pool itself'
      : undefined,
  begin: (limitMs, signal) => begin(set, connections, limitMs, signal),
});
