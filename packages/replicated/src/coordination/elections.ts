import { isSynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import type { LeaseAcquirer } from './acquirer.ts';
import type { Lease } from './lease.ts';
import { type JobRun, MAX_RUNS } from './names.ts';
import { earliestServingRun, wallTimeOf } from './times.ts';
import { anySignal, interruptibleSleep } from './waiting.ts';

/** The options of `elect`. */
export interface ElectOptions {
  /** Cancels the wait and aborts the job. */
  readonly signal?: AbortSignal;
  /**
   * Whether one run is enough for the calls of all nodes: a call that waits while the job is done elsewhere resolves
   * with undefined. Default true. False:
   * the job runs for each call, one after the other.
   */
  readonly once?: boolean;
  /** Another node's call counts as served by a run that ended up to this many milliseconds earlier. Default 10,000. */
  readonly togetherMs?: number;
}

/** The argument passed to a job. */
export interface Leadership {
  /** Fencing token, above that of every earlier run. A resource that the job writes to can reject lower tokens. */
  readonly token: number;
  /** Aborted when the job must end: another node may soon lead, or this one stops. */
  readonly signal: AbortSignal;
}

/** The work that a node does while it leads. */
export type LeaderJob<T> = (leadership: Leadership) => T | Promise<T>;

/** Returns how many milliseconds a node waits before it runs a failed job again. Throws if the node gives up. */
export type RetryPause = (error: unknown) => number;

interface ElectionParts {
  readonly acquirer: LeaseAcquirer;
  readonly clock: Clock;
  /** Aborted when the node stops. */
  readonly stop: AbortSignal;
}

/** A job's result; undefined if the job was interrupted and must run again. */
type Outcome<T> = { readonly value: T } | undefined;

/** Runs jobs on one node at a time. */
export class Elections {
  readonly #parts: ElectionParts;
  /**
   * For each job, the last run that served a local call; a run serves only one call per node.
   * If the run's number is unknown, `at` is a time after its end.
   */
  readonly #answered = new Map<string, JobRun>();

  constructor(parts: ElectionParts) {
    this.#parts = parts;
  }

  /** With `retry`, a job that throws is not done: another node runs it at once, and this one after a pause. */
  async elect<T>(
    key: string,
    job: LeaderJob<T>,
    options: ElectOptions = {},
    retry?: RetryPause,
  ): Promise<T | undefined> {
    const { once = true, togetherMs = 10_000 } = options;
    const { acquirer, clock, stop } = this.#parts;
    const since = once ? earliestServingRun(this.#answered.get(key), wallTimeOf(clock), togetherMs) : null;
    const { signal, done } = anySignal([stop, options.signal]);
    try {
      for (;;) {
        const acquisition = await acquirer.enter({ name: key, since, signal });
        if (typeof acquisition === 'number') {
          this.#remember(key, { number: acquisition, at: 0 });
          return undefined;
        }
        const outcome = await this.#run(acquisition, job, { signal, once, retry }).catch((error: unknown) => {
          if (!retry || signal.aborted || isSynodError(error, 'SYSTEM_STOPPED')) throw error;
          return interruptibleSleep(clock, retry(error), { signal });
        });
        if (outcome) return outcome.value;
      }
    } catch (error) {
      // Not an error: this node is stopping, and another one will run the job.
      if (isSynodError(error, 'SYSTEM_STOPPED') || (stop.aborted && comesFrom(error, signal))) return undefined;
      throw error;
    } finally {
      done();
    }
  }

  /** Keeps as many runs as the lease table does. A run that the table has forgotten serves no call. */
  #remember(key: string, run: JobRun): void {
    this.#answered.delete(key);
    this.#answered.set(key, run);
    if (this.#answered.size > MAX_RUNS) this.#answered.delete(this.#answered.keys().next().value as string);
  }

  async #run<T>(
    lease: Lease,
    job: LeaderJob<T>,
    { signal, once, retry }: { signal: AbortSignal; once: boolean; retry: RetryPause | undefined },
  ): Promise<Outcome<T>> {
    const quit = () => lease.quit(signal.reason);
    signal.addEventListener('abort', quit, { once: true });
    if (signal.aborted) quit();
    try {
      const value = await job({ token: lease.token, signal: lease.signal });
      if (lease.isOver) return undefined;
      await this.#end(lease, once && !signal.aborted);
      return { value };
    } catch (error) {
      if (lease.isOver && comesFrom(error, lease.signal)) return undefined;
      // Without `retry`, a failed job counts as done: it may have had effects, and its caller gets the error.
      await this.#end(lease, once && !retry && !signal.aborted);
      throw error;
    } finally {
      signal.removeEventListener('abort', quit);
    }
  }

  async #end(lease: Lease, isDone: boolean): Promise<void> {
    const endedAt = wallTimeOf(this.#parts.clock);
    const number = await lease.release(isDone ? endedAt : null);
    if (number !== null) this.#remember(lease.name, { number, at: 0 });
    // A release without an answer may still take effect.
    else if (isDone) this.#remember(lease.name, { number: 0, at: endedAt + 1 });
  }
}

/** Whether work has failed because `signal` was aborted. */
function comesFrom(error: unknown, signal: AbortSignal): boolean {
  if (!signal.aborted) return false;
  return (
    error === signal.reason ||
    (error instanceof Error && (error.name === 'AbortError' || error.cause === signal.reason))
  );
}
