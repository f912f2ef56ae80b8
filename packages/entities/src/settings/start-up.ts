import type { System, Timer } from '@synod/runtime';
import { internalsOf } from '@synod/runtime/internal/hosting';
import { attached } from '../shared/attached.ts';

/** An app that has opened no kind for this many milliseconds has opened them all. */
const QUIET_MS = 250;

/** An app with slow work between its kinds may still open one this many milliseconds after the last. */
export const SLOW_MS = 10_000;

/** Tells when an app's kinds are open. Until then, the work of one kind could call another that does not exist yet. */
export class StartUp {
  static readonly of = attached('entityStartUps', (system: System) => new StartUp(system));
  readonly #host: ReturnType<typeof internalsOf>['host'];
  /** The ids of the instances opened in the current start-up. A later one does not hold up those that already run. */
  readonly #held = new Set<string>();
  readonly #waiting: (() => void)[] = [];
  /** The names of the kinds that the app has opened at its start, and the clock time until which more may follow. */
  readonly #names = new Set<string>();
  #slowUntil = Infinity;
  #opening = 0;
  #timer: Timer | undefined;

  constructor(system: System) {
    this.#host = internalsOf(system).host;
    void system.closed.then(() => this.#timer?.cancel());
  }

  get isOpening(): boolean {
    return this.#opening > 0;
  }

  get size(): number {
    return this.#names.size;
  }

  /** Whether the app has fewer than `count` kinds, and may still open the others. */
  awaits(count: number): boolean {
    return this.size < count && this.#host.clock.now() < this.#slowUntil;
  }

  async open<T>({ name, instance }: Record<'name' | 'instance', string>, open: () => Promise<T>): Promise<T> {
    const { clock, later } = this.#host;
    const isAtStart = clock.now() < this.#slowUntil;
    if (isAtStart) this.#slowUntil = Infinity;
    this.#held.add(instance);
    this.#opening++;
    try {
      const opened = await open();
      if (isAtStart) this.#names.add(name);
      return opened;
    } finally {
      this.#opening--;
      if (!this.isOpening && this.#slowUntil === Infinity) this.#slowUntil = clock.now() + SLOW_MS;
      this.#timer?.cancel();
      // A test need not move its virtual clock.
      if ('advance' in clock) later(() => this.#end());
      else this.#timer = clock.setTimer(() => this.#end(), QUIET_MS);
    }
  }

  /** Whether an instance was opened in a start-up that has not ended. */
  holds(instance: string): boolean {
    return this.#held.has(instance);
  }

  /** Resolves when the start-up has ended. Returns undefined if the kind's work need not wait. */
  ended(instance: string): Promise<void> | undefined {
    return this.holds(instance) ? new Promise((resolve) => this.#waiting.push(resolve)) : undefined;
  }

  #end(): void {
    if (this.isOpening) return;
    this.#held.clear();
    for (const resolve of this.#waiting.splice(0)) resolve();
  }
}
