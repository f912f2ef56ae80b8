import { SynodError } from '@synod/protocol';
import type { HealthCheck } from '../observe/health.ts';

/** Milliseconds between two checks, and how many must fail in a row. An ordinary election ends no watch. */
const CHECK_MS = 1_000;
const FAILED_CHECKS = 2;

export interface OpenWatch {
  isStalled(): boolean;
  fail(error: SynodError): void;
}

/**
 * The watches of a server. It ends those that the node cannot keep up to date,
 * so that their clients continue at another node.
 */
export class OpenWatches {
  readonly #health: Pick<HealthCheck, 'check'>;
  readonly #onError: (error: unknown) => void;
  /** Each watch with the number of checks that it has failed in a row. */
  readonly #watches = new Map<OpenWatch, number>();
  #timer: NodeJS.Timeout | undefined;

  constructor(health: Pick<HealthCheck, 'check'>, onError: (error: unknown) => void) {
    this.#health = health;
    this.#onError = onError;
  }

  get size(): number {
    return this.#watches.size;
  }

  add(watch: OpenWatch): void {
    this.#watches.set(watch, 0);
    this.#timer ??= setInterval(() => void this.#check().catch(this.#onError), CHECK_MS);
  }

  delete(watch: OpenWatch): void {
    this.#watches.delete(watch);
    if (this.size > 0) return;
    clearInterval(this.#timer);
    this.#timer = undefined;
  }

  async #check(): Promise<void> {
    const health = await this.#health.check();
    for (const [watch, failures] of this.#watches) {
      const reason = health.reason ?? (watch.isStalled() && 'shard-unreachable');
      this.#watches.set(watch, reason ? failures + 1 : 0);
      if (reason && failures + 1 >= FAILED_CHECKS) watch.fail(notReady(reason, watch.isStalled()));
    }
  }
}

const notReady = (reason: string, stalled: boolean) =>
  new SynodError(
    'KV_NOT_READY',
    `The node cannot keep the watch up to date (${reason}); continue it at another node, or run "synod doctor".`,
    { details: { reason, stalled } },
  );
