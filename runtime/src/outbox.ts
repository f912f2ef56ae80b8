import type { ActorOutput } from '@synod/protocol/internal/host';

const NONE: readonly ActorOutput[] = [];

/** Sends a step's outputs once the step is durable. */
export type ReleaseOutputs = () => void;

/** Called instead of the release if the outputs are discarded. */
export type OnOutputsDiscarded = (error: unknown) => void;

/** A class, because after a burst V8 allocates a literal in the old generation, where it keeps its whole step alive. */
class Waiting {
  readonly release: ReleaseOutputs;
  durable: boolean;
  readonly outputs: readonly ActorOutput[];
  readonly lost: OnOutputsDiscarded | undefined;
  next: Waiting | undefined;

  constructor(release: ReleaseOutputs, durable: boolean, outputs: readonly ActorOutput[], lost?: OnOutputsDiscarded) {
    this.release = release;
    this.durable = durable;
    this.outputs = outputs;
    this.lost = lost;
  }
}

/**
 * Holds back the outputs of an actor's steps, and releases them in order. A step's outputs are released once its
 * write and all earlier writes are durable.
 */
export class Outbox {
  /** A linked list, so that an idle actor keeps no array. */
  #first: Waiting | undefined;
  #last: Waiting | undefined;
  #length = 0;
  readonly #onFailure: (error: unknown) => void;
  #closed = false;
  #onEmpty: (() => void) | undefined;

  constructor(onFailure: (error: unknown) => void) {
    this.#onFailure = onFailure;
  }

  /** The number of steps whose outputs are pending. */
  get length(): number {
    return this.#length;
  }

  /** The pending outputs. */
  get outputs(): readonly ActorOutput[] {
    const outputs: (readonly ActorOutput[])[] = [];
    for (let entry = this.#first; entry; entry = entry.next) outputs.push(entry.outputs);
    return outputs.flat();
  }

  /**
   * Calls `release` after all earlier entries and after `written`; at once if nothing is pending. `outputs` lists what
   * it will send.
   */
  push(release: ReleaseOutputs, written?: Promise<void>, outputs = NONE, lost?: OnOutputsDiscarded): void {
    if (!written && this.#length === 0) return release();
    const entry = new Waiting(release, written === undefined, outputs, lost);
    if (this.#last) this.#last.next = entry;
    else this.#first = entry;
    this.#last = entry;
    this.#length++;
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
    if (this.#length === 0) callback();
    else this.#onEmpty = callback;
  }

  /** Discards the pending outputs. This is safe because none has been sent. */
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
    const first = this.#first;
    this.#first = this.#last = undefined;
    this.#length = 0;
    for (let entry = first; entry; entry = entry.next) entry.lost?.(error);
  }

  #flush(): void {
    for (let entry = this.#first; entry?.durable; entry = this.#first) {
      this.#first = entry.next;
      if (--this.#length === 0) this.#last = undefined;
      entry.release();
    }
    if (this.#length === 0) this.#emptied();
  }

  #emptied(): void {
    const callback = this.#onEmpty;
    this.#onEmpty = undefined;
    callback?.();
  }
}
