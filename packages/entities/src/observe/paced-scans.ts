import { describeError } from '@synod/statechart/internal';
import { pauseAfter } from '../shared/pace.ts';

// These times are in real milliseconds, because a person waits for them.

/** How long a query waits for a scan. The page then asks again. */
const WAIT_MS = 1_000;

/** The pause before a scan is repeated. It is shorter once for an outdated result. */
const PACE = { factor: 20, minMs: 1_000 };
const OUTDATED_PACE = { ...PACE, factor: 3 };

/** A result counts as watched for this long after a query. */
const WATCHED_MS = 3_000;

const MAX_RUNNING = 2;
const MAX_RESULTS = 32;

interface Scan {
  result?: unknown;
  failure?: string | undefined;
  running?: Promise<void> | undefined;
  isOutdated?: boolean;
  askedAt: number;
  /** The start of the scan that gave `result`. */
  readAt: number;
  endedAt: number;
  tookMs: number;
}

/** Shares the results of slow reads among all pages, and limits the time that goes into repeating them. */
export class PacedScans {
  readonly #scans = new Map<string, Scan>();
  #running = 0;

  /** Returns the latest result for `key`, which is missing until the first scan has ended. */
  async read(key: string, run: () => Promise<unknown>) {
    const scan = this.#scans.get(key) ?? { askedAt: 0, readAt: 0, endedAt: -Infinity, tookMs: 0 };
    scan.askedAt = performance.now();
    this.#scans.delete(key);
    this.#scans.set(key, scan);
    for (const oldest of this.#scans.keys()) if (this.#scans.size > MAX_RESULTS) this.#scans.delete(oldest);
    if (!scan.running && this.#running < MAX_RUNNING && this.#isDue(scan)) {
      scan.running = this.#run(scan, run);
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, WAIT_MS);
        void scan.running?.then(() => resolve(clearTimeout(timer)));
      });
    }
    return { result: scan.result, failure: scan.failure, ageMs: performance.now() - scan.readAt };
  }

  /** Shortens the next pause of one scan, or of all. */
  outdate(only?: string): void {
    for (const [key, scan] of this.#scans) if (key === (only ?? key)) scan.isOutdated = true;
  }

  #isDue({ askedAt: now, endedAt, tookMs, isOutdated }: Scan): boolean {
    const watched = [...this.#scans.values()].filter(({ askedAt }) => now - askedAt < WATCHED_MS).length;
    return now - endedAt >= pauseAfter(tookMs * watched, isOutdated ? OUTDATED_PACE : PACE);
  }

  async #run(scan: Scan, run: () => Promise<unknown>): Promise<void> {
    const startedAt = performance.now();
    this.#running++;
    scan.isOutdated = false;
    const outcome = await run().then(
      (result) => ({ result, failure: undefined, readAt: startedAt }),
      (error: unknown) => ({ failure: describeError(error), isOutdated: true }),
    );
    this.#running--;
    const endedAt = performance.now();
    Object.assign(scan, outcome, { running: undefined, endedAt, tookMs: endedAt - startedAt });
  }
}
