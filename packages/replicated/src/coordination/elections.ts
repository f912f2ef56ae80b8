import { isSynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import type { Contests } from './contests.ts';
import type { Lease } from './lease.ts';
import type { Run } from './names.ts';
import { sinceOf, wallTimeOf } from './times.ts';
import { firstOf } from './waiting.ts';

export interface ElectOptions {
  /** Ends the waiting, and tells the job to end. */
  readonly signal?: AbortSignal;
  /**
   * Whether one run is enough for the calls of all nodes: a call that waits while the job is done elsewhere resolves with undefined. Default true. False:
   * the job runs for each call, one after the other.
   */
  readonly once?: boolean;
  /** Calls of different nodes within this many milliseconds after the end of a run belong to it. Default 10,000. */
  readonly togetherMs?: number;
}

/** What a job gets. */
export interface Leadership {
  /** Higher than that of every earlier run. What the job changes can refuse lower ones. */
  readonly token: number;
  /** Aborted when the job must end: another node may soon lead, or this one stops. */
  readonly signal: AbortSignal;
}

export type Job<T> = (leadership: Leadership) => T | Promise<T>;

interface ElectionParts {
  readonly contests: Contests;
  readonly clock: Clock;
  /** Aborted when the node stops. */
  readonly stop: AbortSignal;
}

/** What came of a job; undefined if it was interrupted, so that it must run again. */
type Outcome<T> = { readonly value: T } | undefined;

/** Runs jobs on one node at a time. */
export class Elections {
  readonly #parts: ElectionParts;
  /** By job, the last run that answered a call of this node. It answers no other one. If its number is not known, `at` is a time after its end. */
  readonly #answered = new Map<string, Run>();

  constructor(parts: ElectionParts) {
    this.#parts = parts;
  }

  async elect<T>(key: string, job: Job<T>, options: ElectOptions = {}): Promise<T | undefined> {
    const { once = true, togetherMs = 10_000 } = options;
    const { contests, clock, stop } = this.#parts;
    const since = once ? sinceOf(this.#answered.get(key), wallTimeOf(clock), togetherMs) : null;
    const { signal, done } = firstOf([stop, options.signal]);
    try {
      for (;;) {
        const turn = await contests.enter({ name: key, since, signal });
        if (typeof turn === 'number') {
          this.#answered.set(key, { number: turn, at: 0 });
          return undefined;
        }
        const outcome = await this.#run(turn, job, { signal, once });
        if (outcome) return outcome.value;
      }
    } catch (error) {
      // The job is for other nodes now: nothing went wrong.
      if (isSynodError(error, 'SYSTEM_STOPPED') || (stop.aborted && comesFrom(error, signal))) return undefined;
      throw error;
    } finally {
      done();
    }
  }

  async #run<T>(
    lease: Lease,
    job: Job<T>,
    { signal, once }: { signal: AbortSignal; once: boolean },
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
      // A job that fails has run: it would fail on the other nodes, too.
      await this.#end(lease, once && !signal.aborted);
      throw error;
    } finally {
      signal.removeEventListener('abort', quit);
    }
  }

  async #end(lease: Lease, isDone: boolean): Promise<void> {
    const endedAt = wallTimeOf(this.#parts.clock);
    const number = await lease.release(isDone ? endedAt : null);
    if (number !== null) this.#answered.set(lease.name, { number, at: 0 });
    // A release without an answer may still take effect.
    else if (isDone) this.#answered.set(lease.name, { number: 0, at: endedAt + 1 });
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
