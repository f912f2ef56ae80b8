import { IntList } from './int-list.ts';

/** The number of integers per hash table entry. */
const ENTRY = 3;

/**
 * The set of visited states, keyed by fingerprint and numbered in order of discovery. It is an open-addressing table of
 * entries (number + 1, low, high), so a lookup needs one memory access. A state costs 24 to 48 bytes, plus 8 in the
 * lists. With `keepRows`, whole states are also stored and compared.
 * A `Set` would need an object or a bigint for each fingerprint, which would take most of a search's time and memory.
 */
export class VisitedStates {
  #table = new Int32Array(ENTRY << 6);
  #mask = (1 << 6) - 1;
  readonly #low = new IntList();
  readonly #high = new IntList();
  readonly rows: IntList | undefined;
  readonly #width: number;

  constructor(width: number, keepRows = false) {
    this.#width = width;
    this.rows = keepRows ? new IntList() : undefined;
  }

  get size(): number {
    return this.#low.length;
  }

  get bytes(): number {
    return this.#table.byteLength + this.#low.bytes + this.#high.bytes + (this.rows?.bytes ?? 0);
  }

  low(number: number): number {
    return this.#low.at(number);
  }

  high(number: number): number {
    return this.#high.at(number);
  }

  /** Returns the number of the state with this fingerprint, or −1. With `row`, the whole state must match too. */
  find(low: number, high: number, row?: Int32Array): number {
    const table = this.#table;
    for (let at = this.#home(low, high); ; at = (at + 1) & this.#mask) {
      const entry = at * ENTRY;
      const number = (table[entry] as number) - 1;
      if (number < 0) return -1;
      if (table[entry + 1] !== low || table[entry + 2] !== high) continue;
      if (!row || this.#same(number, row)) return number;
    }
  }

  /** Adds a new state, and returns its number. */
  add(low: number, high: number, row: Int32Array): number {
    const number = this.#low.length;
    this.#low.push(low);
    this.#high.push(high);
    this.rows?.pushAll(row);
    if (this.#low.length * 2 > this.#mask) this.#rehash();
    this.#enter(number, low, high);
    return number;
  }

  #same(number: number, row: Int32Array): boolean {
    const rows = this.rows as IntList;
    for (let at = 0, start = number * this.#width; at < this.#width; at++)
      if (rows.at(start + at) !== row[at]) return false;
    return true;
  }

  #home(low: number, high: number): number {
    return (low ^ Math.imul(high, 0x9e3779b1)) & this.#mask;
  }

  #enter(number: number, low: number, high: number): void {
    let at = this.#home(low, high);
    while (this.#table[at * ENTRY] !== 0) at = (at + 1) & this.#mask;
    this.#table[at * ENTRY] = number + 1;
    this.#table[at * ENTRY + 1] = low;
    this.#table[at * ENTRY + 2] = high;
  }

  /** Entries in the order of the old table land next to each other in the new one, which avoids cache misses. */
  #rehash(): void {
    const old = this.#table;
    this.#table = new Int32Array(old.length * 2);
    this.#mask = this.#mask * 2 + 1;
    for (let at = 0; at < old.length; at += ENTRY)
      if (old[at] !== 0) this.#enter((old[at] as number) - 1, old[at + 1] as number, old[at + 2] as number);
  }
}
