import { partitionPoint } from '../partition-point.ts';

/** An ascending list of record indexes, whose oldest entries can be dropped. */
export class IndexList {
  #all = new Uint32Array(64);
  #count = 0;
  #gone = 0;

  get length(): number {
    return this.#count - this.#gone;
  }

  at(place: number): number {
    return this.#all[place + this.#gone] as number;
  }

  push(index: number): void {
    if (this.#count === this.#all.length) {
      const larger = new Uint32Array(this.#count * 2);
      larger.set(this.#all);
      this.#all = larger;
    }
    this.#all[this.#count++] = index;
  }

  /** Drops the indexes below `first`. */
  forget(first: number): void {
    while (this.#gone < this.#count && (this.#all[this.#gone] as number) < first) this.#gone++;
    if (this.#gone <= this.#all.length / 2) return;
    this.#all.copyWithin(0, this.#gone, this.#count);
    this.#count -= this.#gone;
    this.#gone = 0;
  }

  /** The position of the first entry that is at least `index`; `length` if there is none. */
  placeOf(index: number): number {
    return this.split((each) => each < index);
  }

  /**
   * The first position from `from` at which `isBefore` is false. Uses exponential search, so nearby results are cheap.
   */
  split(isBefore: (index: number) => boolean, from = 0): number {
    let low = from;
    let step = 1;
    while (low + step <= this.length && isBefore(this.at(low + step - 1))) {
      low += step;
      step *= 2;
    }
    return partitionPoint(low, Math.min(this.length, low + step - 1), (place) => isBefore(this.at(place)));
  }
}
