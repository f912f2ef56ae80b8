import { isSynodError } from '@synod/protocol';
import type { PlayOptions, UnnamedTestCase } from '../play/play.ts';
import { LINGER_MS, UncaughtGuard } from '../play/uncaught.ts';
import type { AnyAdapter } from '../steps/implementation.ts';
import { realTime } from '../values/real-time.ts';
import { findMismatch, mismatchOf, type SystemMismatch } from './system.ts';

/** The least wait after the last run. A guard cannot see all pending work, such as an answer on a socket. */
const FINAL_WAIT_MS = 50;
/** How long to look for the run that caused an uncaught error. */
const MAX_TRACING_MS = 10_000;

type Attempt = (test: UnnamedTestCase) => Promise<SystemMismatch | undefined>;

/**
 * Plays runs one after another, and traces an uncaught error to its run. Runs do not wait for their background work until the first
 * such error. That error may thus come from an earlier run, so the recent runs are repeated, each with a wait.
 */
export class RunSeries {
  readonly #guard = new UncaughtGuard();
  #recent: { readonly test: UnnamedTestCase; readonly endedAt: number }[] = [];
  #lingers = false;

  static async during<T>(work: (series: RunSeries) => Promise<T>): Promise<T> {
    const series = new RunSeries();
    try {
      return await work(series);
    } finally {
      series.#guard.close();
    }
  }

  /** Like `findMismatch`. The result may belong to an earlier run. */
  async play(
    adapter: AnyAdapter,
    test: UnnamedTestCase,
    options: PlayOptions,
    isLast = false,
  ): Promise<SystemMismatch | undefined> {
    const attempt: Attempt = (each) =>
      findMismatch(adapter, each, options).catch((error: unknown) => {
        if (isSynodError(error, 'ADAPTER_SEES_NOTHING')) return undefined;
        throw error;
      });
    if (this.#lingers) return trim(await attempt(test), attempt);
    const [outcome] = await Promise.allSettled([findMismatch(adapter, test, options, 0)]);
    const previousEnd = this.#recent.at(-1)?.endedAt ?? 0;
    this.#recent = this.#recent.filter(({ endedAt }) => endedAt >= previousEnd - LINGER_MS);
    this.#recent.push({ test, endedAt: realTime.now() });
    const error = await this.uncaught(isLast);
    if (!error || options.signal?.aborted) {
      if (outcome.status === 'rejected') throw outcome.reason;
      return outcome.value;
    }
    this.#lingers = true;
    const traced = await this.#trace(attempt).catch((failure: unknown) => {
      if (!isSynodError(failure, 'ADAPTER_FAILED')) throw failure;
    });
    return traced ?? mismatchOf(test, error);
  }

  /** Returns the first uncaught error of the series. After the last run, it first waits for background work. */
  async uncaught(isLast: boolean): Promise<Error | undefined> {
    if (isLast) await this.#drain(FINAL_WAIT_MS);
    return this.#guard.error;
  }

  async #drain(leastMs: number): Promise<void> {
    await realTime.sleep(leastMs);
    await this.#guard.linger(4 * leastMs);
  }

  async #trace(attempt: Attempt): Promise<SystemMismatch | undefined> {
    await this.#drain(LINGER_MS);
    const end = realTime.now() + MAX_TRACING_MS;
    for (const [runsAgo, { test }] of this.#recent.toReversed().entries()) {
      if (realTime.now() > end) break;
      const found = await trim(await attempt(test), attempt);
      if (found) return { ...found, runsAgo };
    }
    return undefined;
  }
}

/** Removes the steps after the one that causes an uncaught error, by bisection. */
async function trim(found: SystemMismatch | undefined, attempt: Attempt): Promise<SystemMismatch | undefined> {
  if (!found?.isUncaught) return found;
  let [best, passing] = [found, -1];
  for (let size = best.test.steps.length - 1; size > passing; size = (passing + best.test.steps.length) >> 1) {
    const shorter = await attempt({ ...best.test, steps: best.test.steps.slice(0, size) });
    if (shorter) best = shorter;
    else passing = size;
  }
  return best;
}
