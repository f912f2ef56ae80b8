import { nextRandom, type RandomState, seedFrom } from '../base/random.ts';

/** The start of virtual time for every machine: noon on a working day. */
export const VIRTUAL_START_TIME = Date.UTC(2026, 0, 7, 12);

/**
 * A step that draws more random numbers is assumed to loop forever,
 * for example looking for a free cell on a full board.
 */
const MAX_DRAWS = 1_000_000;

/** Thrown when a step draws too many random numbers. */
export class EndlessDraws extends Error {}

/** The virtual time and the seeded random numbers of one step. */
export class VirtualEnvironment {
  /** How often any step has read the clock. A step depends on the time if it raises this count. */
  static clockReads = 0;
  readonly #clock: { readonly now: number };
  readonly #drawn: number;
  readonly #seed: string;
  #random: RandomState | undefined;
  #draws = 0;

  /**
   * `clock.now` is in milliseconds since the machine's start. `drawn` counts the earlier steps that used random
   * numbers. Each step has its own seed, so the number of values that it draws does not affect other steps.
   */
  constructor(clock: { readonly now: number }, drawn: number, seed = 'step') {
    this.#clock = clock;
    this.#drawn = drawn;
    this.#seed = seed;
  }

  /** The value of `drawn` for the next step. */
  get drawn(): number {
    return this.#random === undefined ? this.#drawn : this.#drawn + 1;
  }

  /** The result of `Date.now()`. */
  get time(): number {
    VirtualEnvironment.clockReads++;
    return VIRTUAL_START_TIME + this.#clock.now;
  }

  /** The result of `performance.now()`, as if the process had started a second before the machine. */
  get uptime(): number {
    VirtualEnvironment.clockReads++;
    return 1_000 + this.#clock.now;
  }

  /** Returns a number in [0, 1). */
  random(): number {
    if (++this.#draws > MAX_DRAWS)
      throw new EndlessDraws('it drew a million random numbers in one step, and seems to loop');
    const [value, next] = nextRandom(this.#random ?? seedFrom(`${this.#seed} ${this.#drawn}`));
    this.#random = next;
    return value;
  }
}
