import { isError } from '@synod/statechart/internal';
import type { Lease } from './lease.ts';

/** The argument passed to a job. */
export interface Leadership {
  /** Fencing token, above that of every earlier run. A resource that the job writes to can reject lower tokens. */
  readonly token: number;
  /** Aborted when the job must end: another node may soon lead, or this one stops. */
  readonly signal: AbortSignal;
}

/** The work that a node does while it leads. */
export type LeaderJob<T> = (leadership: Leadership) => T | Promise<T>;

/** A run in which the job has returned. */
export interface Returned<T> {
  readonly value: T;
  /** Whether the job may have returned early: it has taken its signal, and that was aborted before the return. */
  readonly wasTold: boolean;
}

/** Runs a job once. `signal` aborts the job, but keeps the lease. @throws what the job throws. */
export async function runJob<T>(job: LeaderJob<T>, lease: Lease, signal: AbortSignal): Promise<Returned<T>> {
  const quit = () => lease.quit(signal.reason);
  signal.addEventListener('abort', quit, { once: true });
  if (signal.aborted) quit();
  let hasSignal = false;
  try {
    const value = await job({
      token: lease.token,
      get signal() {
        hasSignal = true;
        return lease.signal;
      },
    });
    return { value, wasTold: hasSignal && lease.hasSignalled };
  } finally {
    signal.removeEventListener('abort', quit);
  }
}

/** A job that only waits for its signal may return the `abort` event, which Node's `once` puts into an array. */
export function isResult(value: unknown): boolean {
  const first: unknown = Array.isArray(value) ? value[0] : value;
  return value !== undefined && !(first instanceof Event && first.type === 'abort');
}

/** Whether work has failed because `signal` was aborted. */
export function comesFrom(error: unknown, signal: AbortSignal): boolean {
  if (!signal.aborted) return false;
  return error === signal.reason || (isError(error) && (error.name === 'AbortError' || error.cause === signal.reason));
}
