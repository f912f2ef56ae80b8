import type { Lease } from './lease.ts';

const MAX_OVERRUNS = 3;

/** An aborted run's result may be partial, so the job is not done. It may be complete, so it is repeated only once. */
const MAX_RESULTS = 2;

/** A job is a lasting leader if one of this many runs in a row keeps its lease for `LASTING_MS`. */
const MAX_SHORT_RUNS = 10;
const LASTING_MS = 600_000;

/**
 * Counts the lost leases of a call that a repeat would probably lose again. A partition heals, so it does not count.
 * Only runs in a row count, because a lasting leader must survive occasional pauses.
 */
export class Overruns {
  /** For each run that counts, whether it has returned a result. */
  #counted: boolean[] = [];
  #shortRuns = 0;

  add({ wasBlocked, renewedForMs }: Lease, hasResult: boolean): void {
    this.#counted = wasBlocked && renewedForMs === 0 ? [...this.#counted, hasResult] : [];
    this.#shortRuns = wasBlocked && renewedForMs < LASTING_MS ? this.#shortRuns + 1 : 0;
  }

  get allowsRepeat(): boolean {
    const results = this.#counted.filter(Boolean).length;
    return this.#counted.length < MAX_OVERRUNS && results < MAX_RESULTS && this.#shortRuns < MAX_SHORT_RUNS;
  }
}
