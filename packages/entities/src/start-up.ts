import type { System, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { attached } from './attached.ts';

/** An app that has opened no kind for this many milliseconds has opened them all. */
const QUIET_MS = 250;

/** An app with slow work between its kinds may still open one this many milliseconds after the last. */
const SLOW_MS = 30_000;

/** Whether an error comes from the use of a variable that has no value yet. */
export const isAccessToUnset = (error: unknown): boolean =>
  (error instanceof ReferenceError || error instanceof TypeError) &&
  /before initializ|of (undefined|null)/.test(error.message);

/** Tells when an app has opened its kinds. Until then, the work of one kind could call another that does not exist yet. */
export class StartUp {
  static readonly of = attached('entityStartUps', (system: System) => new StartUp(system));
  readonly #host: ReturnType<typeof internalsOf>['host'];
  /** The ids of the instances that were opened in the current start-up. A later one does not hold up those that already run. */
  readonly #held = new Set<string>();
  readonly #waiting: (() => void)[] = [];
  /** The number of kinds that have been opened. */
  opened = 0;
  #openedAt = 0;
  #opening = 0;
  #timer: Timer | undefined;

  constructor(system: System) {
    this.#host = internalsOf(system).host;
    void system.closed.then(() => this.#timer?.cancel());
  }

  get isOpening(): boolean {
    return this.#opening > 0;
  }

  get mayGoOn(): boolean {
    return this.isOpening || this.#host.clock.now() < this.#openedAt + SLOW_MS;
  }

  async open<T>(instance: string, open: () => Promise<T>): Promise<T> {
    const { clock, later } = this.#host;
    this.#held.add(instance);
    this.#opening++;
    try {
      return await open();
    } finally {
      this.#opening--;
      this.opened++;
      this.#openedAt = clock.now();
      this.#timer?.cancel();
      // A test need not move its virtual clock.
      if ('advance' in clock) later(() => this.#end());
      else this.#timer = clock.setTimer(() => this.#end(), QUIET_MS);
    }
  }

  /** Returns undefined if the kind's work need not wait. */
  ended(instance: string): Promise<void> | undefined {
    return this.#held.has(instance) ? new Promise((resolve) => this.#waiting.push(resolve)) : undefined;
  }

  #end(): void {
    if (this.isOpening) return;
    this.#held.clear();
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
