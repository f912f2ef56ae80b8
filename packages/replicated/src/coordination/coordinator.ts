import { LeaseAcquirer } from './acquirer.ts';
import { readElectArguments, readLockArguments } from './arguments.ts';
import { Elections, type ElectOptions, type LeaderJob } from './elections.ts';
import { abandonedWarning, coordinationStoppedError } from './errors.ts';
import { checkLeaseName } from './limits.ts';
import { acquireLock, type Lock, type LockOptions } from './locks.ts';
import type { CoordinationDeps } from './parts.ts';

/** How long a node that stops waits until its jobs have ended and its locks are released, in milliseconds. */
const CLOSE_MS = 2_000;

/** Runs one node's elections and locks on the replicated lease table. */
export class LeaseCoordinator {
  readonly #parts: CoordinationDeps;
  readonly #acquirer: LeaseAcquirer;
  readonly elections: Elections;
  readonly #stop = new AbortController();
  #closing: Promise<void> | undefined;

  constructor(parts: CoordinationDeps) {
    this.#parts = parts;
    this.#acquirer = new LeaseAcquirer(parts);
    this.elections = new Elections({ ...parts, acquirer: this.#acquirer, stop: this.#stop.signal });
  }

  async elect<T>(name: string, job: LeaderJob<T>, options?: ElectOptions): Promise<T | undefined> {
    checkLeaseName(name);
    return this.elections.elect(`job/${name}`, job, readElectArguments(job, options, this.#parts.warn));
  }

  async lock(name: string, ...given: [options?: LockOptions | undefined]): Promise<Lock> {
    checkLeaseName(name);
    const options = readLockArguments(given, this.#parts.warn);
    return acquireLock({ ...this.#parts, acquirer: this.#acquirer, stop: this.#stop.signal }, name, options);
  }

  /** Cancels waiting calls, aborts the signals of jobs and locks, and waits for their names to be released. */
  close(): Promise<void> {
    this.#closing ??= (async () => {
      this.#stop.abort(coordinationStoppedError());
      const held = await this.#acquirer.close(CLOSE_MS);
      const { running } = this.elections;
      const keys = new Set([...held, ...running].map(({ name }) => name));
      // One entry names them all, because the log limits the entries of a code.
      if (keys.size > 0) this.#parts.warn(abandonedWarning([...keys]));
      for (const lease of held) if (!running.has(lease)) lease.abandon();
    })();
    return this.#closing;
  }
}
