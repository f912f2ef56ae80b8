import { unlessThrown } from '@synod/statechart/internal';
import { busyError } from './errors.ts';

/** The most conflicts of one step, and the most in a row after which `load` has returned the same revision. */
const MAX_CONFLICTS = 1_000;
const MAX_STALE_LOADS = 8;

/** The longest pause before the next try, in milliseconds. */
const MAX_PAUSE_MS = 500;

/** A revision may be an object, such as a Date. */
const textOf = (revision: unknown): string | undefined =>
  typeof revision === 'object' ? unlessThrown(() => JSON.stringify(revision)) : String(revision);

/** Counts the saves of one step that have met another writer. Each conflict means that this writer has got on. */
export class Conflicts {
  readonly #name: string;
  #count = 0;
  #staleLoads = 0;
  #revision: string | undefined;

  constructor(name: string) {
    this.#name = name;
  }

  /** Waits for a random time, so that the writers spread out. @throws SynodError `STORED_BUSY`. */
  async pause(revision: unknown): Promise<void> {
    const text = textOf(revision);
    this.#staleLoads = text === this.#revision ? this.#staleLoads + 1 : 0;
    this.#revision = text;
    if (this.#staleLoads >= MAX_STALE_LOADS)
      throw busyError(
        this.#name,
        'save keeps returning false for the revision that load returns; check the condition in save, and that load sees the latest row',
      );
    if (++this.#count >= MAX_CONFLICTS) throw busyError(this.#name, `other writers came first ${MAX_CONFLICTS} times`);
    if (this.#count === 1) return;
    const ms = Math.random() * Math.min(2 ** this.#count, MAX_PAUSE_MS);
    await new Promise((resolve) => setTimeout(resolve, ms));
  }
}
