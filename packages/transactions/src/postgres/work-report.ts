import { AsyncLocalStorage } from 'node:async_hooks';
import type { CallDetails } from '../call.ts';

const RULE =
  'An abort does not undo statements on other connections; run them all on the client, also those of an ORM.';

const current = new AsyncLocalStorage<WorkReport | undefined>();

/** The resources that have logged an unused client. Work may have nothing to do, so each logs that only once. */
const reported = new WeakSet<object>();

/** When a `work` last asked each pool for a connection while it had none left. */
const exhaustedAt = new WeakMap<object, number>();

/** Returns a sentence about the pool, if a `work` has had to wait for it after the time `since`. */
export function explainExhaustion(pool: object, since: number): string | undefined {
  if ((exhaustedAt.get(pool) ?? since) <= since) return undefined;
  return 'Work that holds a connection has asked the full pool for another; run all its queries on its client, also reads.';
}

/** Runs Synod's own code, which `work` has called, without attributing it to `work`. */
export const outsideWork = <T>(call: () => T): T => current.run(undefined, call);

/**
 * Logs the signs that one transaction's `work` runs statements outside it.
 * They abort nothing: a read changes no data, and an abort would leave a write without its counterparts.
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
  static poolUsed(pool: object, isFull: boolean): void {
    const report = current.getStore();
    if (!report || report.#isOver) return;
    if (isFull) exhaustedAt.set(pool, performance.now());
    report.#warn('POSTGRES_WORK_OUTSIDE', `used a pool instead of its client. ${RULE}`);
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
