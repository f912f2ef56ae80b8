import { AsyncLocalStorage } from 'node:async_hooks';
import { observeRequests, type PostgresPool } from '@synod/runtime/internal/postgres';

/** Only this many calls of each function are watched, because that slows down all promises before Node 24. */
const WATCHED_CALLS = 1_000;
const callCounts = new WeakMap<object, number>();

/** Counts a call of the function, and returns whether it is one of the first in this process. */
export function watchesCall(source: object): boolean {
  const count = (callCounts.get(source) ?? 0) + 1;
  callCounts.set(source, count);
  return count <= WATCHED_CALLS;
}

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
