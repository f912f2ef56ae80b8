import { nextRandom, type RandomState } from '@synod/protocol';
import { seedFrom } from '@synod/statechart/internal';

/** A seeded random generator. Each purpose has its own, so that drawing for one does not change the others. */
export class SeededRandom {
  #state: RandomState;

  constructor(seed: number, purpose: string) {
    this.#state = seedFrom(`${purpose} ${seed}`);
  }

  /** A number from `least` (inclusive) to `most` (exclusive). */
  between(least: number, most: number): number {
    const [value, next] = nextRandom(this.#state);
    this.#state = next;
    return least + value * (most - least);
  }

  /** An integer from `least` to `most`. */
  whole(least: number, most: number): number {
    return Math.floor(this.between(least, most + 1));
  }

  one<T>(items: readonly T[]): T {
    return items[this.whole(0, items.length - 1)] as T;
  }

  shuffled<T>(items: readonly T[]): T[] {
    const rest = [...items];
    return items.map(() => rest.splice(this.whole(0, rest.length - 1), 1)[0] as T);
  }

  /** A random subset of `least` to `most` items, in their original order. */
  some<T>(items: readonly T[], least = 1, most = items.length): T[] {
    const chosen = new Set(this.shuffled(items).slice(0, this.whole(least, most)));
    return items.filter((item) => chosen.has(item));
  }
}
