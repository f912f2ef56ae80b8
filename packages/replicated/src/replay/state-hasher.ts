import { HashSum } from '../compare/hash-sum.ts';

// A unit of work is one short item of a state, which takes about two microseconds to hash.

/** The work above which a state is not hashed within a step. */
const MAX_UNITS = 4_000;

/** The work that each step pays for, and the most that can be saved up. */
const UNITS_PER_STEP = 8;
const MAX_CREDIT = 50_000;

const CHARACTERS_PER_UNIT = 256;

export type ItemsOf<State> = (state: State) => Iterable<string | undefined>;

/** The hash of a whole state, in one go. It equals that of a `Checkpoint`. */
export function hashOf(items: Iterable<string | undefined>): string {
  const sum = new HashSum();
  for (const item of items) if (item !== undefined) sum.add(item);
  return sum.toString();
}

/** Hashes a leader's state after each step, as long as that costs little. */
export class StateHasher<State> {
  readonly #itemsOf: ItemsOf<State>;
  #credit = MAX_CREDIT;
  /** The credit that the next attempt needs. */
  #cost = 0;

  constructor(itemsOf: ItemsOf<State>) {
    this.#itemsOf = itemsOf;
  }

  refill(): void {
    this.#credit = MAX_CREDIT;
  }

  hash(state: State): string | undefined {
    this.#credit = Math.min(MAX_CREDIT, this.#credit + UNITS_PER_STEP);
    if (this.#credit < this.#cost) return undefined;
    const sum = new HashSum();
    let units = 0;
    try {
      for (const item of this.#itemsOf(state)) {
        units += 1 + (item?.length ?? 0) / CHARACTERS_PER_UNIT;
        if (units > MAX_UNITS) return this.#giveUp();
        if (item !== undefined) sum.add(item);
      }
    } catch {
      // Listing a state may run the app's `save`, whose failure must not stop the server.
      return this.#giveUp();
    }
    this.#cost = units;
    this.#credit -= units;
    return sum.toString();
  }

  #giveUp(): undefined {
    this.#credit = 0;
    this.#cost = MAX_CREDIT;
  }
}
