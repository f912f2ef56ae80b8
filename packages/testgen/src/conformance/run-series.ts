import { isSynodError } from '@synod/protocol';
import { LINGER_MS, UncaughtGuard } from '../play/uncaught.ts';
import { realTime } from '../values/real-time.ts';
import type { SystemMismatch } from './system.ts';

/** The least wait after the last run. A guard cannot see all pending work, such as an answer on a socket. */
const FINAL_WAIT_MS = 50;
/** How long to look for the run that caused an uncaught error. */
const MAX_TRACING_MS = 10_000;

/** Plays a run on a new instance of the system. */
type Run = () => Promise<SystemMismatch | undefined>;

/**
 * Plays runs one after another, and traces an uncaught error to its run. Runs do not wait for their background work
 * until the first such error. That error may thus come from an earlier run, so the recent runs are repeated, each with
 * a wait.
 */
export class RunSeries {
  /** How long each run must wait for its background work. */
  lingerMs = 0;
  /** A series that `during` has not made traces nothing. */
  #guard: UncaughtGuard | undefined;
  /** The runs whose background work may still throw. The latest comes first. */
  #recent: { readonly run: Run; readonly endedAt: number }[] = [];

  static async during<T>(work: (series: RunSeries) => Promise<T>): Promise<T> {
    const series = new RunSeries();
    series.#guard = new UncaughtGuard();
    try {
      return await work(series);
    } finally {
      series.#guard.close();
    }
  }

  /** The result may belong to an earlier run. `blame` makes this run the cause of an error that no run repeats. */
  async play(run: Run, blame: (error: Error) => SystemMismatch | undefined, isLast = false): ReturnType<Run> {
    const played = run();
    if (this.lingerMs > 0) return played;
    await played.catch(() => {});
    const since = (this.#recent[0]?.endedAt ?? 0) - LINGER_MS;
    this.#recent = [{ run, endedAt: realTime.now() }, ...this.#recent.filter(({ endedAt }) => endedAt >= since)];
    if (isLast) await this.#drain(FINAL_WAIT_MS);
    const error = this.#guard?.error;
    if (!error) return played;
    this.lingerMs = LINGER_MS;
    const traced = await this.#trace().catch((failure: unknown) => {
      if (!isSynodError(failure, 'ADAPTER_FAILED')) throw failure;
    });
    return traced ?? blame(error);
  }

  async #drain(leastMs: number): Promise<void> {
    await realTime.sleep(leastMs);
    await this.#guard?.linger(4 * leastMs);
  }

  async #trace(): ReturnType<Run> {
    await this.#drain(LINGER_MS);
    const end = realTime.now() + MAX_TRACING_MS;
    for (const [runsAgo, { run }] of this.#recent.entries()) {
      const found = realTime.now() < end && (await run());
      if (found) return { ...found, runsAgo };
    }
    return undefined;
  }
}
