/** The number of integers per entry: the two keys, and the value + 1. */
const ENTRY = 3;

/** Maps pairs of integers to natural numbers. A lookup reads one place in memory, where nested `Map`s read several. */
export class PairMap {
  #table = new Int32Array(ENTRY << 4);
  #mask = (1 << 4) - 1;
  #size = 0;

  /** Returns −1 for an unknown pair. */
  get(a: number, b: number): number {
    return (this.#table[this.#entryOf(a, b) + 2] as number) - 1;
  }

  /** Adds an unknown pair, and returns its value. */
  add(a: number, b: number, value: number): number {
    if (++this.#size * 2 > this.#mask) this.#grow();
    this.#enter(a, b, value + 1);
    return value;
  }

  /** Returns the index of the pair's entry, or of the free entry that it would get. */
  #entryOf(a: number, b: number): number {
    const table = this.#table;
    const hash = Math.imul(Math.imul(a, 0x85ebca6b) ^ b, 0x9e3779b1);
    for (let at = hash >>> Math.clz32(this.#mask); ; at = (at + 1) & this.#mask) {
      const entry = at * ENTRY;
      if ((table[entry] === a && table[entry + 1] === b) || table[entry + 2] === 0) return entry;
    }
  }

  #enter(a: number, b: number, stored: number): void {
    const entry = this.#entryOf(a, b);
    this.#table[entry] = a;
    this.#table[entry + 1] = b;
    this.#table[entry + 2] = stored;
  }

  #grow(): void {
    const old = this.#table;
    this.#table = new Int32Array(old.length * 2);
    this.#mask = this.#mask * 2 + 1;
    for (let at = 0; at < old.length; at += ENTRY)
      if (old[at + 2] !== 0) this.#enter(old[at] as number, old[at + 1] as number, old[at + 2] as number);
  }
}
