import type { PostgresQuery } from '@synod/runtime/internal/postgres';
import { Admission } from './admission.ts';

/** A short statement that takes this many milliseconds has stalled. */
export const STALL_MS = 500;

const ADVICE = 'use its transaction mode, and raise its pool size (default_pool_size in PgBouncer).';

/** The connection pooler between a pool and its server, if there is one. It explains delays that it may have caused. */
export class Pooler {
  readonly admission: Admission;
  /** Undefined until the first transaction has begun. */
  exists: boolean | undefined;
  readonly #pending = new Set<{ readonly sentAt: number }>();
  #stalledAt = Number.NEGATIVE_INFINITY;

  constructor(query: PostgresQuery) {
    this.admission = new Admission(query);
  }

  /** Times a wait that is short unless the pooler is full. */
  watch<T>(answer: Promise<T>): Promise<T> {
    if (this.exists === false) return answer;
    const wait = { sentAt: performance.now() };
    this.#pending.add(wait);
    return answer.finally(() => {
      this.#pending.delete(wait);
      if (performance.now() - wait.sentAt >= STALL_MS) this.#stalledAt = performance.now();
    });
  }

  /** Returns a sentence about the pooler, if a wait has stalled after the time `since`. */
  explainDelay(since: number): string | undefined {
    const [oldest] = this.#pending;
    const isStalled = oldest && performance.now() - oldest.sentAt >= STALL_MS;
    if (this.exists === false || !(isStalled || this.#stalledAt > since)) return undefined;
    return this.exists
      ? `The connection pooler seems to have no free server connection; ${ADVICE}`
      : `PostgreSQL does not answer. If it is behind a connection pooler, ${ADVICE}`;
  }
}
