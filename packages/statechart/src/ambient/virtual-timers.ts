interface Timer {
  due: number;
  readonly fire: () => void;
}

/** Sums of fractional delays differ by less than this, depending on their order. */
const ROUNDING_MS = 1e-6;

/** Timers in virtual time, usable as XState's clock. They fire ordered by due time, and then by when they were set. */
export class VirtualTimers {
  /** The time in milliseconds. While a timer fires, it is that timer's due time. */
  now = 0;
  /** The timers, sorted by due time. */
  readonly #timers: Timer[] = [];

  /** Number of timers that are set. */
  get pending(): number {
    return this.#timers.length;
  }

  readonly setTimeout = (fire: () => void, ms: number): Timer => {
    // Like `setTimeout`, a negative delay and NaN count as 0.
    const timer = { due: this.now + Math.max(0, ms || 0), fire };
    this.#timers.splice(this.#countUntil(timer.due), 0, timer);
    return timer;
  };

  readonly clearTimeout = (timer: Timer): void => {
    const index = this.#timers.indexOf(timer);
    if (index >= 0) this.#timers.splice(index, 1);
  };

  /** Fires the next timer if it is due by the time `end`. Returns whether it did. */
  fireNext(end: number): boolean {
    const [next] = this.#timers;
    if (!next || next.due > end) return false;
    this.#timers.shift();
    this.now = next.due;
    next.fire();
    return true;
  }

  /** Lets `ms` milliseconds pass, and fires the timers that become due, including those that are set meanwhile. */
  advance(ms: number): void {
    const end = this.now + ms;
    while (this.fireNext(end + ROUNDING_MS));
    this.now = Math.max(this.now, end);
  }

  /** Advances the clock, while the timers stand still. */
  suspend(ms: number): void {
    this.now += ms;
    for (const timer of this.#timers) timer.due += ms;
  }

  /** The number of timers that are due by `time`. */
  #countUntil(time: number): number {
    let low = 0;
    let high = this.#timers.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#timers[middle] as Timer).due <= time) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}
