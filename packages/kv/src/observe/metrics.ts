import { DurationHistogram, MetricsRegistry } from '@synod/replicated/internal/observe';
import { SCRAPED_METRICS, type ScrapeData } from './readings.ts';

/** The metrics of one node. */
export class Metrics {
  readonly requests = new DurationHistogram(
    'synod_request_duration_seconds',
    'Time from the head of an HTTP request to the end of its response, without watches.',
    'operation',
  );
  readonly writes = new DurationHistogram(
    'synod_disk_write_duration_seconds',
    'Time until a write would survive a power failure.',
  );
  readonly #registry = new MetricsRegistry(SCRAPED_METRICS, [this.requests, this.writes]);

  /** In Prometheus' text format. */
  text(scrape: ScrapeData): Promise<string> {
    return this.#registry.text(scrape);
  }
}
