import { type BundleAnswer, type EntityBundle, takeBundle } from '../hosts/questions.ts';

/** The results of one bundle that its caller has not fetched yet. */
export class BundleResults {
  readonly #later: (turn: () => void) => void;
  readonly #ready: BundleAnswer = [];
  #missing: number;
  #answer: ((answer: BundleAnswer) => void) | undefined;

  constructor(batches: number, later: (turn: () => void) => void) {
    this.#missing = batches;
    this.#later = later;
  }

  add(index: number, results: Uint8Array): void {
    this.#ready.push([index, results]);
    if (--this.#missing === 0) this.#flush();
    // The other results of the same commit follow within this turn of the event loop.
    else if (this.#ready.length === 1) this.#later(() => this.#flush());
  }

  /** Resolves as soon as there are results. */
  take(): Promise<BundleAnswer> {
    return new Promise((resolve) => {
      this.#answer = resolve;
      this.#flush();
    });
  }

  #flush(): void {
    if (!this.#answer || this.#ready.length === 0) return;
    this.#answer(takeBundle(this.#ready, ([, results]) => results.length));
    this.#answer = undefined;
  }
}

/** The bundles of one caller that have arrived, and for which it may still wait. */
export class CallerTries {
  /** By the number of the bundle. */
  readonly seen = new Map<number, BundleResults | undefined>();
  /** The clock time of the last bundle. */
  usedAt = 0;
  /** Whether the table has listed the caller as a client. A client sends no heartbeats, so it is soon evicted. */
  isClient = false;
  /** The highest number of a bundle that has been handled. */
  latest = 0;
  #floor = 0;

  /** Notes a bundle. Returns false if it is a copy, or if its caller has given up on it. */
  admit({ number, floor }: EntityBundle): boolean {
    if (number < this.#floor || this.seen.has(number)) return false;
    this.#floor = Math.max(this.#floor, floor);
    for (const old of this.seen.keys()) {
      if (old >= this.#floor) break;
      this.seen.delete(old);
    }
    this.seen.set(number, undefined);
    return true;
  }
}
