import { AsyncLocalStorage } from 'node:async_hooks';
import type { SynodError } from '@synod/protocol';
import { poolUsedError } from '@synod/runtime/internal/postgres';
import type { CallDetails } from '../call.ts';

const RULE =
  'An abort does not undo statements on other connections; run them all on the client, also those of an ORM.';

const current = new AsyncLocalStorage<WorkReport | undefined>();

/** The resources that have logged an unused client. Work may have nothing to do, so each logs that only once. */
const reported = new WeakSet<object>();

/** Runs Synod's own code, which `work` has called, without attributing it to `work`. */
export const outsideWork = <T>(call: () => T): T => current.run(undefined, call);

/** Refuses the pools to one transaction's `work`, and logs other signs that it runs statements outside it. */
export class WorkReport {
  /** Set once `work` has used a pool. The transaction lacks that statement, even if `work` has caught the error. */
  misuse: SynodError | undefined;
  readonly #resource: object;
  readonly #details: CallDetails | undefined;
  #isOver = false;
  #running = 0;

  constructor(resource: object, details: CallDetails | undefined) {
    this.#resource = resource;
    this.#details = details;
  }

  /** Call it when the app asks a pool for a connection. It returns an error if the caller is a `work`. */
  static refusePool(): SynodError | undefined {
    const report = current.getStore();
    if (!report || (report.#isOver && report.#running === 0)) return undefined;
    report.misuse ??= poolUsedError('The function of postgresResource');
    return report.misuse;
  }

  /** Attributes all that `work` starts to this report, until `end`. Work that outlasts an abort stays attributed. */
  async follow<T>(work: () => Promise<T>): Promise<T> {
    this.#running++;
    try {
      return await current.run(this, work);
    } finally {
      this.#running--;
    }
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
