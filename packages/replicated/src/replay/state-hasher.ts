import { HashSum } from '../compare/hash-sum.ts';
import { changedItems } from '../compare/items.ts';

// A unit of work is one short item of a state, which takes about two microseconds to hash.

/** The number of values that one step may hash with its credit. */
const MAX_VALUES = 4_000;

/** The credit that each step earns, and the most that can be saved up. */
const UNITS_PER_STEP = 8;
const MAX_CREDIT = 50_000;

/** The work for the changes of one command that needs no credit. */
const FREE_UNITS_PER_COMMAND = 32;

const CHARACTERS_PER_UNIT = 256;

export type ItemsOf<State> = (state: State) => Iterable<string | undefined>;

/** The hash of a whole state, in one go. It equals that of a `Checkpoint`. */
export function hashOf(items: Iterable<string | undefined>): string {
  const sum = new HashSum();
  for (const item of items) if (item !== undefined) sum.add(item);
  return sum.toString();
}

/** A leader's state after a step. */
export interface RehearsedState<State> {
  readonly state: State;
  /** Whether the state is plain data that never changes. */
  readonly isFrozen: boolean;
  /** The number of commands that this replica has rehearsed so far. */
  readonly commands: number;
}

/**
 * Hashes a leader's state after each step, as long as that costs little. A hash is a sum over the items of a state. So
 * for a frozen state, only the items count that have changed since the last hash.
 */
export class StateHasher<State> {
  readonly #itemsOf: ItemsOf<State>;
  #credit = MAX_CREDIT;
  /** The credit that the next attempt needs. */
  #cost = 0;
  #commands = 0;
  /** The last frozen state whose hash is known. */
  #base: { readonly state: State; readonly hash: string } | undefined;

  constructor(itemsOf: ItemsOf<State>) {
    this.#itemsOf = itemsOf;
  }

  get hasBase(): boolean {
    return this.#base !== undefined;
  }

  /** Continues from a frozen state that was hashed in the background. */
  continueFrom(state: State, hash: string): void {
    this.#base = { state, hash };
    this.refill();
  }

  refill(): void {
    this.#credit = MAX_CREDIT;
  }

  hash({ state, isFrozen, commands }: RehearsedState<State>): string | undefined {
    const base = isFrozen ? this.#base : undefined;
    const free = base ? FREE_UNITS_PER_COMMAND * (commands - this.#commands) : 0;
    this.#commands = commands;
    this.#credit = Math.min(MAX_CREDIT, this.#credit + UNITS_PER_STEP);
    if (this.#credit < this.#cost) return undefined;
    const sum = new HashSum(base?.hash);
    // A changed value is two items: one to take out, and one to add.
    const maxUnits = base ? 2 * MAX_VALUES : MAX_VALUES;
    let units = -free;
    try {
      for (const [item, sign] of base ? changedItems(base.state, state) : added(this.#itemsOf(state))) {
        units += 1 + (item?.length ?? 0) / CHARACTERS_PER_UNIT;
        if (units > maxUnits) return this.#giveUp();
        if (item !== undefined) sum.add(item, sign);
      }
    } catch {
      // Listing a state may run the app's `save`, whose failure must not stop the server.
      return this.#giveUp();
    }
    const hash = sum.toString();
    // The first hash of a frozen state says nothing about the cost of the next.
    this.#cost = isFrozen && !base ? 0 : Math.max(0, units);
    this.#credit -= Math.max(0, units);
    this.#base = isFrozen ? { state, hash } : undefined;
    return hash;
  }

  /** Whether `state` has the hash that a leader has stored. That leader could afford the work. */
  matches(state: State, isFrozen: boolean, hash: string): boolean {
    const base = isFrozen ? this.#base : undefined;
    const sum = new HashSum(base?.hash);
    try {
      for (const [item, sign] of base ? changedItems(base.state, state) : added(this.#itemsOf(state)))
        if (item !== undefined) sum.add(item, sign);
    } catch {
      return false;
    }
    const own = sum.toString();
    this.#base = isFrozen ? { state, hash: own } : undefined;
    return own === hash;
  }

  #giveUp(): undefined {
    this.#credit = 0;
    this.#cost = MAX_CREDIT;
  }
}

function* added(items: Iterable<string | undefined>): Generator<readonly [string | undefined, 1]> {
  for (const item of items) yield [item, 1];
}
