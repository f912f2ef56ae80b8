/** The upper bounds of the buckets for durations, in milliseconds. */
const BOUNDS_MS = [0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000];

/**
 * A histogram for a registry of prom-client.
 * Its own `Histogram` checks and hashes the labels of each observation, which would add 2 % to a read.
 */
export class BucketHistogram {
  readonly type = 'histogram';
  readonly name: string;
  readonly #help: string;
  readonly #labels: readonly string[];
  readonly #bounds: readonly number[];
  readonly #divisor: number;
  /** By the values of the labels. */
  readonly #series = new Map<string, { readonly counts: number[]; total: number }>();

  /** `bounds` are in the unit of the observations. The output divides both by `divisor`. */
  constructor(name: string, help: string, labels: readonly string[], bounds: readonly number[], divisor = 1) {
    this.name = name;
    this.#help = help;
    this.#labels = labels;
    this.#bounds = [...bounds, Infinity];
    this.#divisor = divisor;
  }

  /** Records an observation. `value` lists the label values, separated by spaces. */
  observe(amount: number, value = ''): void {
    let series = this.#series.get(value);
    if (!series) {
      series = { counts: this.#bounds.map(() => 0), total: 0 };
      this.#series.set(value, series);
    }
    (series.counts[this.#bounds.findIndex((bound) => amount <= bound)] as number)++;
    series.total += amount;
  }

  get() {
    const { name, type } = this;
    const values = [...this.#series].flatMap(([value, { counts, total }]) => {
      const labels = Object.fromEntries(this.#labels.map((label, at) => [label, value.split(' ')[at]]));
      let count = 0;
      const buckets = this.#bounds.map((bound, at) => {
        count += counts[at] as number;
        const le = bound === Infinity ? '+Inf' : bound / this.#divisor;
        return { metricName: `${name}_bucket`, labels: { ...labels, le }, value: count };
      });
      const sum = { metricName: `${name}_sum`, labels, value: total / this.#divisor };
      return [...buckets, sum, { metricName: `${name}_count`, labels, value: count }];
    });
    return { name, help: this.#help, type, values };
  }
}

/** A histogram that observes milliseconds and reports seconds. */
export class DurationHistogram extends BucketHistogram {
  constructor(name: string, help: string, ...labels: string[]) {
    super(name, help, labels, BOUNDS_MS, 1_000);
  }
}
