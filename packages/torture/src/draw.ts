import { nextRandom, type RandomState, seedFrom } from '@synod/protocol';

/** Draws from a seed. Each purpose has a generator of its own, so that one does not disturb the other. */
export class Draw {
  #state: RandomState;

  constructor(seed: number, purpose: string) {
    this.#state = seedFrom(`${purpose} ${seed}`);
  }

  /** A number from `least` up to, but without, `most`. */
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

  /** `least` to `most` of the items, in their order. */
  some<T>(items: readonly T[], least = 1, most = items.length): T[] {
    const chosen = new Set(this.shuffled(items).slice(0, this.whole(least, most)));
    return items.filter((item) => chosen.has(item));
  }
}
