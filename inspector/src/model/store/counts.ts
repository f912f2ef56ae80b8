/** Counts occurrences of small integer ids. */
export class IdCounter {
  #counts = new Uint32Array(64);

  add(number: number): void {
    if (number >= this.#counts.length) {
      const larger = new Uint32Array(Math.max(number + 1, this.#counts.length * 2));
      larger.set(this.#counts);
      this.#counts = larger;
    }
    this.#counts[number] = (this.#counts[number] as number) + 1;
  }

  of(number: number): number {
    return this.#counts[number] ?? 0;
  }

  /** Yields each id with its count, except 0, which means "no name". */
  *entries(): Generator<readonly [number: number, count: number]> {
    for (let number = 1; number < this.#counts.length; number++) {
      const count = this.#counts[number] as number;
      if (count > 0) yield [number, count];
    }
  }

  /** The ids and their counts, most frequent first. */
  sorted(): (readonly [number: number, count: number])[] {
    return [...this.entries()].sort(([, a], [, b]) => b - a);
  }
}
