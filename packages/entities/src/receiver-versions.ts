import type { StartUp } from './start-up.ts';

/** The version of a message whose receiver's version is unknown. */
export const UNKNOWN_VERSION = 0;

interface OpenKind {
  readonly instance: string;
  readonly version: number;
}

/** Tells for which version of each receiving kind the machine of one open kind was written. */
export class ReceiverVersions {
  readonly #startUp: StartUp;
  readonly #instance: string;
  readonly #kinds: ReadonlyMap<string, OpenKind>;
  /** The versions of the kinds that have closed since. This machine has not changed, so it still sends their form. */
  readonly #closed = new Map<string, number>();

  constructor({ startUp, instance }: { startUp: StartUp; instance: string }, kinds: ReadonlyMap<string, OpenKind>) {
    this.#startUp = startUp;
    this.#instance = instance;
    this.#kinds = kinds;
  }

  of(name: string): number {
    const [kind, closed] = [this.#kinds.get(name), this.#closed.get(name)];
    if (closed !== undefined) return Math.min(closed, kind?.version ?? closed);
    // The load of the app that has opened this kind may be about to replace the other one.
    const mayBeReplaced = kind && this.#startUp.holds(this.#instance) && !this.#startUp.holds(kind.instance);
    return kind && !mayBeReplaced ? kind.version : UNKNOWN_VERSION;
  }

  /** Call it when a kind begins to close. */
  closing(name: string): void {
    this.#closed.set(name, this.of(name));
  }

  opened(name: string): void {
    if (this.#closed.get(name) === UNKNOWN_VERSION) this.#closed.delete(name);
  }
}
