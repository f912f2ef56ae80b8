import { AsyncLocalStorage } from 'node:async_hooks';
import { observeRequests, type PostgresPool } from '@synod/runtime/internal/postgres';

/** The running functions of `fromSql`, each as the callback that logs its use of a pool. */
const running = new Set<() => void>();
const current = new AsyncLocalStorage<() => void>();

function poolUsed(): void {
  const onPoolUsed = current.getStore();
  if (onPoolUsed && running.has(onPoolUsed)) onPoolUsed();
}

export const watchPools = (pools: readonly PostgresPool[]): void => observeRequests(pools, poolUsed);

/** Runs `work`, and notices if it asks a watched pool for a connection. No rollback would undo its statements. */
export async function noticingPools<T>(pool: PostgresPool, work: () => Promise<T>, onPoolUsed: () => void): Promise<T> {
  watchPools([pool]);
  running.add(onPoolUsed);
  try {
    return await current.run(onPoolUsed, work);
  } finally {
    running.delete(onPoolUsed);
    // Before Node 24, an enabled storage slows down each promise of the process.
    if (running.size === 0) current.disable();
  }
}
