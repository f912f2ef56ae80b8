/** The longest pause, in milliseconds. */
const MAX_PAUSE_MS = 1_000;

/** Growing pauses between tries, with a limit on their sum. They use no clock, because a test's may stand still. */
export class Pauses {
  #leftMs: number;
  #count = 0;

  constructor(totalMs: number) {
    this.#leftMs = totalMs;
  }

  /** Returns false, without a pause, once the time is used up. */
  async next(): Promise<boolean> {
    if (this.#leftMs <= 0) return false;
    const ms = Math.min(2 ** ++this.#count, MAX_PAUSE_MS, this.#leftMs);
    this.#leftMs -= ms;
    await new Promise((resolve) => setTimeout(resolve, ms));
    return true;
  }
}
