// HdrHistogram is not used, because its JavaScript port needs WebAssembly and fixed ranges.

/** Buckets per doubling. Each is 2.2 % wide, so the error is at most 1.1 %. */
const STEPS = 32;
/** Smaller values count as 0. For times in milliseconds, this is a nanosecond. */
const SMALLEST = 1e-6;

/** A histogram with logarithmic buckets, which stays small for any number of values. */
export class Histogram {
  readonly #steps = new Map<number, number>();
  #count = 0;
  #min = Number.POSITIVE_INFINITY;
  #max = Number.NEGATIVE_INFINITY;

  add(value: number): void {
    const step = value < SMALLEST ? Number.NEGATIVE_INFINITY : Math.floor(Math.log2(value) * STEPS);
    this.#steps.set(step, (this.#steps.get(step) ?? 0) + 1);
    this.#count++;
    if (value < this.#min) this.#min = value;
    if (value > this.#max) this.#max = value;
  }

  get count(): number {
    return this.#count;
  }

  /** The minimum; undefined if the histogram is empty. */
  get min(): number | undefined {
    return this.#count > 0 ? this.#min : undefined;
  }

  get max(): number | undefined {
    return this.#count > 0 ? this.#max : undefined;
  }

  /** The quantile for a `share` from 0 to 1, within 1.1 %. Undefined if the histogram is empty. */
  quantile(share: number): number | undefined {
    let left = Math.max(1, Math.ceil(share * this.#count));
    for (const [step, count] of [...this.#steps].sort(([a], [b]) => a - b)) {
      left -= count;
      if (left > 0) continue;
      const middle = Number.isFinite(step) ? 2 ** ((step + 0.5) / STEPS) : 0;
      return Math.max(this.#min, Math.min(this.#max, middle));
    }
    return undefined;
  }
}
