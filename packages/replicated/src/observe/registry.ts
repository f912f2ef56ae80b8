import { Counter, Gauge, Registry } from 'prom-client';
import type { BucketHistogram } from './histogram.ts';

/** The content type of Prometheus' text format. */
export const METRICS_TYPE = 'text/plain; version=0.0.4; charset=utf-8';

/** A metric's value, if known, followed by its label values. */
export type MetricSample = readonly [value: number | boolean | null | undefined, ...labels: (string | number)[]];

/** A metric whose values are read at each scrape. It is a counter if its name ends with `_total`, else a gauge. */
export interface ScrapedMetric<TData> {
  readonly name: string;
  readonly help: string;
  readonly labels: readonly string[];
  readonly samples: (scrape: TData) => readonly MetricSample[];
}

/** Keeps metrics out of prom-client's global registry: several nodes, and an app's own metrics, may share a process. */
export class MetricsRegistry<TData> {
  readonly #registry = new Registry();
  readonly #readings;

  constructor(scraped: readonly ScrapedMetric<TData>[], histograms: readonly BucketHistogram[]) {
    this.#readings = scraped.map(({ name, help, labels: labelNames, samples }) => {
      const options = { name, help, labelNames, registers: [this.#registry] };
      return { metric: name.endsWith('_total') ? new Counter(options) : new Gauge(options), samples };
    });
    for (const histogram of histograms) this.#registry.registerMetric(histogram as never);
  }

  /** In Prometheus' text format. */
  text(scrape: TData): Promise<string> {
    for (const { metric, samples } of this.#readings) {
      metric.reset();
      // Otherwise prom-client would report 0 for an unlabelled metric whose value is unknown.
      metric.remove({});
      for (const [value, ...labels] of samples(scrape))
        if (value !== undefined && value !== null) metric.labels(...labels.map(String)).inc(Number(value));
    }
    return this.#registry.metrics();
  }
}
