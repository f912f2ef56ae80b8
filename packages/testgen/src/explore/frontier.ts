/** A bucket priority queue: lowest cost first, then first in, first out. Costs are small integers. */
export class BucketQueue<T> {
  readonly #buckets: ({ readonly items: T[]; head: number } | undefined)[] = [];
  #lowest = 0;

  push(cost: number, item: T): void {
    this.#buckets[cost] ??= { items: [], head: 0 };
    this.#buckets[cost].items.push(item);
    this.#lowest = Math.min(this.#lowest, cost);
  }

  /** The item that `pop` returns next. */
  get first(): T | undefined {
    while (this.#lowest < this.#buckets.length && !this.#buckets[this.#lowest]) this.#lowest++;
    const bucket = this.#buckets[this.#lowest];
    return bucket?.items[bucket.head];
  }

  pop(): T | undefined {
    const { first } = this;
    const bucket = this.#buckets[this.#lowest];
    if (bucket && ++bucket.head === bucket.items.length) this.#buckets[this.#lowest] = undefined;
    return first;
  }
}
