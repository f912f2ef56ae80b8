import { AsyncLocalStorage } from 'node:async_hooks';
import type { SynodError } from '@synod/protocol';
import { observeRequests, type PostgresPool, poolUsedError } from '@synod/runtime/internal/postgres';

/** Before Node 24, an enabled `AsyncLocalStorage` slows down each promise of the process. */
const IS_COSTLY = Number.parseInt(process.versions.node, 10) < 24;

/** Where watching is costly, it ends after this many calls of a function, unless one of them has used a pool. */
const WATCHED_CALLS = 1_000;
const callsLeft = new WeakMap<object, number>();

/** Counts a call of the function, and returns whether to watch it. */
function watchesCall(source: object): boolean {
  if (!IS_COSTLY) return true;
  const left = callsLeft.get(source) ?? WATCHED_CALLS;
  callsLeft.set(source, left - 1);
  return left > 0;
}

interface Call {
  /** The app's function. */
  readonly source: object;
  onRefused(error: SynodError): void;
}

const running = new Set<Call>();
const current = new AsyncLocalStorage<Call>();

function refusePool(): SynodError | undefined {
  const call = current.getStore();
  if (!call || !running.has(call)) return undefined;
  callsLeft.set(call.source, Number.POSITIVE_INFINITY);
  const error = poolUsedError('The function of fromSql');
  call.onRefused(error);
  return error;
}

export const watchPools = (pools: readonly PostgresPool[]): void => observeRequests(pools, refusePool);

/** Runs `work`, and refuses it the connections of the watched pools. No rollback would undo its statements there. */
export async function withoutPools<T>(pool: PostgresPool, work: () => Promise<T>, call: Call): Promise<T> {
  if (!watchesCall(call.source)) return work();
  watchPools([pool]);
  running.add(call);
  try {
    return await current.run(call, work);
  } finally {
    running.delete(call);
    if (IS_COSTLY && running.size === 0) current.disable();
  }
}
