import { hash } from 'node:crypto';

/**
 * The sum of the SHA-256 hashes of items, cut to 128 bits.
 * A sum does not depend on the order of the items, so nothing has to be sorted.
 */
export class HashSum {
  readonly #words = new Uint32Array(4);

  /** `from`: the text of a sum to continue. */
  constructor(from?: string) {
    if (from) this.#addHex(from, 1);
  }

  /** With the sign -1, it takes the item out of the sum. */
  add(item: string, sign: 1 | -1 = 1): void {
    this.#addHex(hash('sha256', item), sign);
  }

  #addHex(hex: string, sign: 1 | -1): void {
    for (let at = 0; at < 4; at++)
      this.#words[at] = (this.#words[at] as number) + sign * Number.parseInt(hex.slice(8 * at, 8 * at + 8), 16);
  }

  toString(): string {
    return Array.from(this.#words, (word) => word.toString(16).padStart(8, '0')).join('');
  }
}
