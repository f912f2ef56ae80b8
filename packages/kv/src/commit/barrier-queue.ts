import type { Clock } from '@synod/runtime';
import { requestErrors } from '../request-errors.ts';
import type { TimeLimit } from './courier.ts';

/** The pause for writes after a barrier: a multiple of the barrier's duration, and its maximum in milliseconds. */
const REST_FACTOR = 3;
const MAX_REST_MS = 500;

interface Reader {
  readonly work: () => Promise<unknown>;
  readonly limit: TimeLimit;
  readonly settle: (result: PromiseSettledResult<unknown>) => void;
}

type BehindBarrier = <T>(prefix: string, work: () => Promise<T>, limit: TimeLimit) => Promise<T>;

/**
 * Keeps a node's lists and backups from starving writes.
 * A prefix has one barrier at a time, which all waiting readers share, and then a pause.
 */
export class BarrierQueue {
  readonly #clock: Clock;
  readonly #behind: BehindBarrier;
  readonly #waiting = new Map<string, Set<Reader>>();

  constructor(clock: Clock, behind: BehindBarrier) {
    this.#clock = clock;
    this.#behind = behind;
  }

  run<T>(prefix: string, work: () => Promise<T>, limit: TimeLimit): Promise<T> {
    const isIdle = !this.#waiting.has(prefix);
    const waiting = this.#waiting.get(prefix) ?? new Set();
    return new Promise((resolve, reject) => {
      const timer = this.#clock.setTimer(() => {
        waiting.delete(reader);
        reject(requestErrors.timedOut(limit.timeoutMs, true, undefined));
      }, limit.timeoutMs);
      const settle: Reader['settle'] = (result) => {
        timer.cancel();
        if (result.status === 'fulfilled') resolve(result.value as T);
        else reject(result.reason);
      };
      const reader = { work, limit, settle };
      this.#waiting.set(prefix, waiting.add(reader));
      if (isIdle) void this.#serve(prefix, waiting);
    });
  }

  async #serve(prefix: string, waiting: Set<Reader>): Promise<void> {
    while (waiting.size > 0) {
      const readers = [...waiting];
      const begunAt = this.#clock.now();
      waiting.clear();
      const { limit } = readers.reduce((a, b) => (a.limit.deadline > b.limit.deadline ? a : b));
      const readAll = () => Promise.allSettled(readers.map(async ({ work }) => work()));
      const results = await this.#behind(prefix, readAll, limit).catch((reason: unknown) =>
        readers.map(() => ({ status: 'rejected', reason }) as const),
      );
      for (const [at, result] of results.entries()) readers[at]?.settle(result);
      const restMs = Math.min(REST_FACTOR * (this.#clock.now() - begunAt), MAX_REST_MS);
      await new Promise<void>((resolve) => this.#clock.setTimer(resolve, restMs));
    }
    this.#waiting.delete(prefix);
  }
}
