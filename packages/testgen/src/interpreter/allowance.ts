/** The allowance for all functions of an app. It takes several seconds. */
export const MAX_JOINED_ITEMS = 50_000_000;

const EXHAUSTED = new Error('The analysis has used up its allowance.');

/** Limits the work of an analysis, in the items of the sets that it joins. */
export class Allowance {
  static #current: Allowance | undefined;
  #left: number;

  constructor(items: number) {
    this.#left = items;
  }

  /** Ends the running analysis if its allowance does not cover this many more items. */
  static spend(items: number): void {
    const current = Allowance.#current;
    if (!current) return;
    current.#left -= items;
    if (current.#left < 0) throw EXHAUSTED;
  }

  /** Returns false if `work` was ended. Its results are then of no use. */
  covers(work: () => void): boolean {
    const outer = Allowance.#current;
    Allowance.#current = this;
    try {
      work();
    } catch (error) {
      if (error !== EXHAUSTED) throw error;
    } finally {
      Allowance.#current = outer;
    }
    return this.#left >= 0;
  }
}
