import { PoolGuard } from '@synod/runtime/internal/postgres';
import type { CallDetails } from '../call.ts';

const RULE =
  'An abort does not undo statements on other connections; run them all on the client, also those of an ORM.';

/** The resources that have logged an unused client. Work may have nothing to do, so each logs that only once. */
const reported = new WeakSet<object>();

/** Refuses the pools to one transaction's `work`, and logs other signs that it runs statements outside it. */
export class WorkReport extends PoolGuard {
  readonly #resource: object;
  readonly #details: CallDetails | undefined;

  constructor(resource: object, details: CallDetails | undefined) {
    super('postgresResource');
    this.#resource = resource;
    this.#details = details;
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
