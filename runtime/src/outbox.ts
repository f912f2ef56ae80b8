import type { Output } from '@synod/protocol';

const NONE: readonly Output[] = [];

/** What a step lets out once it is durable. */
export type Release = () => void;

/** Called in place of a release that will not happen. */
export type Lost = (error: unknown) => void;

/**
 * Keeps the outputs of an actor's steps in order behind the writes they wait for: a step's sends leave only when its own
 * durable write, and that of every step before it, is on stable storage.
 */
export class Outbox {
  readonly #waiting: { release: Release; durable: boolean; outputs: readonly Output[]; lost: Lost | undefined }[] = [];
  readonly #onFailure: (error: unknown) => void;
  #closed = false;
  #onEmpty: (() => void) | undefined;

  constructor(onFailure: (error: unknown) => void) {
    this.#onFailure = onFailure;
  }

  /** Steps whose outputs wait. */
  get length(): number {
    return this.#waiting.length;
  }

  /** What waits. */
  get outputs(): readonly Output[] {
    return this.#waiting.flatMap(({ outputs }) => outputs);
  }

  /** Lets `release` run after all that came before it and, if given, after `written`. At once when nothing waits. `outputs`: what it lets out. */
  push(release: Release, written?: Promise<void>, outputs = NONE, lost?: Lost): void {
    if (!written && this.#waiting.length === 0) return release();
    const entry = { release, durable: written === undefined, outputs, lost };
    this.#waiting.push(entry);
    written?.then(
      () => {
        entry.durable = true;
        this.#flush();
      },
      (error: unknown) => this.#fail(error),
    );
  }

  /** Calls `callback` once when nothing waits any more. */
  whenEmpty(callback: () => void): void {
    if (this.#waiting.length === 0) callback();
    else this.#onEmpty = callback;
  }

  /** Forgets what waits: it was never promised to anybody. */
  close(error: unknown): void {
    this.#drop(error);
    this.#onEmpty = undefined;
  }

  #fail(error: unknown): void {
    if (this.#closed) return;
    this.#drop(error);
    this.#onFailure(error);
    this.#emptied();
  }

  #drop(error: unknown): void {
    this.#closed = true;
    for (const { lost } of this.#waiting.splice(0)) lost?.(error);
  }

  #flush(): void {
    while (this.#waiting[0]?.durable) this.#waiting.shift()?.release();
    if (this.#waiting.length === 0) this.#emptied();
  }

  #emptied(): void {
    const callback = this.#onEmpty;
    this.#onEmpty = undefined;
    callback?.();
  }
}
