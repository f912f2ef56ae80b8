import { sdkTracer } from '@synod/replicated/internal/observe';
import { systemClock, type Timer } from '@synod/runtime';
import { EMPTY, Subscription, skipWhile } from 'rxjs';
import type { KvNode } from '../node.ts';
import { IDENTITY_REFUSED, QUOTA_LOG_ENTRIES, StatusChangeTracker } from './changes.ts';
import { certificateExpiriesOf, type KvDiagnostics } from './diagnostics.ts';
import { DiskLatencyTracker, diskSpaceOf } from './disk.ts';
import { HealthCheck } from './health.ts';
import { Metrics } from './metrics.ts';
import type { KvObserveOptions } from './options.ts';
import type { ScrapeData } from './readings.ts';
import { RequestMetrics } from './requests.ts';
import { RaftSpans } from './spans.ts';

/** How often the status is compared with the one before, in milliseconds. */
const POLL_MS = 1_000;

/** Observes one node: its health, metrics, log, spans and diagnostics. */
export class NodeObserver {
  readonly health: HealthCheck;
  readonly requests: RequestMetrics;
  readonly #node: KvNode;
  readonly #options: KvObserveOptions;
  readonly #clock;
  readonly #log;
  readonly #tracer;
  readonly #metrics = new Metrics();
  readonly #changes: StatusChangeTracker;
  readonly #disk: DiskLatencyTracker;
  readonly #running = new Subscription();
  #timer: Timer | undefined;

  constructor(node: KvNode, options: KvObserveOptions = {}) {
    this.#node = node;
    this.#options = options;
    this.#clock = options.clock ?? systemClock;
    this.#log = options.log ?? (() => {});
    this.#tracer = sdkTracer(options.version, this.#log);
    this.health = new HealthCheck(node);
    this.requests = new RequestMetrics(node.node, this.#metrics.requests, this.#tracer);
    this.#changes = new StatusChangeTracker(this.#clock, this.#log);
    this.#disk = new DiskLatencyTracker(this.#clock, (ms) => this.#metrics.writes.observe(ms));
  }

  start(): void {
    const node = this.#node;
    const running = this.#running;
    const instruments = this.#options.system?.instruments ?? {};
    instruments.writing = this.#disk.writing;
    instruments.spans = this.#tracer && new RaftSpans(this.#tracer, node.node);
    running.add(() => {
      this.#timer?.cancel();
      Object.assign(instruments, { writing: undefined, spans: undefined });
    });
    const ended = () => {
      this.health.ended();
      this.stop();
    };
    // An app's wrapper around the node may lack these two streams.
    const { quota$ = EMPTY, identityRefused$ = EMPTY }: Partial<KvNode> = node;
    const changes$ = quota$.pipe(skipWhile((quota) => quota === 'free'));
    running.add(changes$.subscribe((quota) => this.#log(QUOTA_LOG_ENTRIES[quota])));
    running.add(identityRefused$.subscribe(() => this.#log(IDENTITY_REFUSED)));
    this.#keepPolling();
    running.add(node.leader$.subscribe({ next: () => this.#poll(), complete: ended }));
  }

  stop(): void {
    this.#running.unsubscribe();
  }

  diagnostics(): KvDiagnostics {
    const { version = null, directory, certificates } = this.#options;
    const status = this.#node.status();
    this.#changes.see(status);
    return {
      version,
      time: this.#clock.wall?.() ?? Date.now(),
      status,
      histories: this.#changes.histories,
      diskWriteMs: this.#disk.writeMs,
      diskSpace: directory === undefined ? null : diskSpaceOf(directory),
      certificates: certificateExpiriesOf(certificates?.() ?? []),
    };
  }

  /** In Prometheus' text format. */
  metrics(refusals: ScrapeData['refusals']): Promise<string> {
    const transport = this.#options.transport?.stats?.();
    return this.#metrics.text({ ...this.diagnostics(), transport, refusals, requests: this.requests.tallies });
  }

  /** Polling is needed because `leader$` covers only one Raft group. */
  #keepPolling(): void {
    this.#timer = this.#clock.setTimer(() => {
      this.#keepPolling();
      this.#poll();
    }, POLL_MS);
  }

  #poll(): void {
    try {
      this.#changes.see(this.#node.status());
    } catch {
      // A failed poll must not crash the process. A request for the status, the metrics or the diagnostics reports
      // the fault.
    }
  }
}
