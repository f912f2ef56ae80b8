import { AsyncLocalStorage } from 'node:async_hooks';
import type { CallDetails } from '../call.ts';

const RULE =
  'An abort does not undo statements on other connections; run them all on the client, also those of an ORM.';

const current = new AsyncLocalStorage<WorkReport>();

/** The resources that have logged an unused client. Work may have nothing to do, so each logs that only once. */
const reported = new WeakSet<object>();

/**
 * Logs the signs that one transaction's `work` runs statements outside it.
 * They abort nothing: a read is harmless, and an abort would leave a write without its counterparts.
 */
export class WorkReport {
  readonly #resource: object;
  readonly #details: CallDetails | undefined;
  #isOver = false;

  constructor(resource: object, details: CallDetails | undefined) {
    this.#resource = resource;
    this.#details = details;
  }

  /** Call it when the app asks a pool for a connection. It logs that if the caller is a `work`. */
  static poolUsed(): void {
    const report = current.getStore();
    if (report && !report.#isOver) report.#warn('POSTGRES_WORK_OUTSIDE', `used a pool instead of its client. ${RULE}`);
  }

  /** Attributes all that `work` starts to this report, until `end`. */
  follow<T>(work: () => T): T {
    return current.run(this, work);
  }

  end(): void {
    this.#isOver = true;
  }

  clientUnused(): void {
    if (reported.has(this.#resource)) return;
    reported.add(this.#resource);
    const text = 'agreed without a query on its client, which is right only if it had nothing to do.';
    this.#warn('POSTGRES_CLIENT_UNUSED', `${text} ${RULE}`);
  }

  clientUsedLate(): void {
    const text = 'used its client after it returned, so that query did not run; await every query, and keep no client.';
    this.#warn('POSTGRES_WORK_INVALID', text);
  }

  #warn(code: string, text: string): void {
    this.#details?.warn(code, `The work of the resource ${this.#details.resource} ${text}`);
  }
}
