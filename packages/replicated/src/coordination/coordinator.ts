import { assert } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import { Contests } from './contests.ts';
import { Elections, type ElectOptions, type Job } from './elections.ts';
import { stopped } from './errors.ts';
import { checkName } from './limits.ts';
import { type Lock, type LockOptions, lock } from './locks.ts';
import type { Parts } from './parts.ts';

/** How long a node that stops waits until its jobs have ended and their names are released, in milliseconds. */
const CLOSE_MS = 2_000;

/** Elections and locks of one node, on replicated names. */
export class Coordinator {
  readonly #clock: Clock;
  readonly #contests: Contests;
  readonly elections: Elections;
  readonly #stop = new AbortController();
  #closing: Promise<void> | undefined;

  constructor(parts: Parts) {
    const { clock, leaseMs, clockDriftBound } = parts;
    assert(leaseMs > 0 && clockDriftBound >= 1, 'a lease has a length, and no clock is more exact than exact');
    this.#clock = clock;
    this.#contests = new Contests(parts);
    this.elections = new Elections({ contests: this.#contests, clock, stop: this.#stop.signal });
  }

  async elect<T>(name: string, job: Job<T>, options?: ElectOptions): Promise<T | undefined> {
    checkName(name);
    return this.elections.elect(`job/${name}`, job, options);
  }

  lock(name: string, options?: LockOptions): Promise<Lock> {
    return lock({ contests: this.#contests, clock: this.#clock, stop: this.#stop.signal }, name, options);
  }

  /** Ends all waiting, tells jobs to end, and lets other nodes have the names. */
  close(): Promise<void> {
    this.#closing ??= (async () => {
      this.#stop.abort(stopped());
      await this.#contests.close(CLOSE_MS);
    })();
    return this.#closing;
  }
}
