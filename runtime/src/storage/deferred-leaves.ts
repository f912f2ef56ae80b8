/** How long the background check works at a time, and how long it pauses in between. */
const SLICE_MS = 2;
const PAUSE_MS = 4;

export interface LeafChecks {
  /** Checks a leaf whose keys must lie in `[low, high)`. */
  leaf(page: number, low: Buffer, high: Buffer): void;
  /** Called after the last leaf. */
  finish(): void;
}

/**
 * Consecutive leaves of the data file that are checked after it has opened: in the background, or just before LMDB uses
 * them. LMDB copies on write, so a leaf stays unchanged at its page until a write uses it.
 */
export class DeferredLeaves {
  readonly #checks: LeafChecks;
  #pages: number[] = [];
  /** The lower bound of each leaf, then the upper bound of the last one. As Latin-1 text, keys sort by their bytes. */
  #bounds: string[] = [];
  #isChecked = new Uint8Array(0);
  /** All leaves before this one are checked. */
  #next = 0;
  #onDamage: (error: unknown) => unknown = (error) => error;
  #timer: NodeJS.Timeout | undefined;

  constructor(checks: LeafChecks) {
    this.#checks = checks;
  }

  get isEmpty(): boolean {
    return this.#pages.length === 0;
  }

  /** Adds the leaf that follows the last one. */
  add(page: number, low: Buffer, high: Buffer): void {
    if (this.isEmpty) this.#bounds.push(low.toString('latin1'));
    this.#bounds.push(high.toString('latin1'));
    this.#pages.push(page);
  }

  /** Starts the background check. `onDamage` gets any check's error, and returns the error to throw. */
  start(onDamage: (error: unknown) => unknown): void {
    if (this.isEmpty) return;
    this.#onDamage = onDamage;
    this.#isChecked = new Uint8Array(this.#pages.length);
    this.#timer = setTimeout(() => this.#checkSlice(), PAUSE_MS).unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
    [this.#pages, this.#bounds] = [[], []];
  }

  /** Checks the leaf of `key`. Call before LMDB gets or puts the key. */
  checkAt(key: Buffer): void {
    if (!this.isEmpty) this.#check(this.#leafOf(key));
  }

  /**
   * Checks the leaf of `key` and the nearest unchecked leaves.
   * Call before a removal, which may merge a leaf with either neighbour and then read the first key of the next one.
   */
  checkAround(key: Buffer): void {
    if (this.isEmpty) return;
    const at = this.#leafOf(key);
    this.#check(at);
    if (at > this.#next) this.#check(this.#isChecked.lastIndexOf(0, at));
    for (let count = 0; count < 2; count++) this.#check(this.#isChecked.indexOf(0, Math.max(at, this.#next)));
  }

  /** Returns a function that checks the leaves ahead of a cursor. Call it with the cursor's start and with each key. */
  checkAhead(): (key: Buffer) => void {
    let ahead = -1;
    return (key) => {
      const at = this.isEmpty ? Number.NEGATIVE_INFINITY : this.#leafOf(key);
      if (at < ahead) return;
      this.#check(at);
      const next = this.#isChecked.indexOf(0, Math.max(at, this.#next));
      this.#check(next);
      ahead = next < 0 ? Number.POSITIVE_INFINITY : next;
    };
  }

  /** The index of the last bound at or below `key`, or -1. */
  #leafOf(key: Buffer): number {
    const text = key.toString('latin1');
    let low = 0;
    let high = this.#bounds.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#bounds[middle] as string) <= text) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  #check(at: number): void {
    if (this.#isChecked[at] !== 0) return;
    const bound = (index: number) => Buffer.from(this.#bounds[index] as string, 'latin1');
    try {
      this.#checks.leaf(this.#pages[at] as number, bound(at), bound(at + 1));
    } catch (error) {
      throw this.#onDamage(error);
    }
    this.#isChecked[at] = 1;
  }

  #checkSlice(): void {
    try {
      const end = performance.now() + SLICE_MS;
      for (; this.#next < this.#pages.length && performance.now() < end; this.#next++) this.#check(this.#next);
      if (this.#next < this.#pages.length) return void this.#timer?.refresh();
      this.stop();
      this.#checks.finish();
    } catch (error) {
      this.#onDamage(error);
    }
  }
}
