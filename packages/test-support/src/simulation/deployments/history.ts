import type { SimulatedWorld } from '../world.ts';
import type { Booking } from './journal.ts';

/** Judges what the clients of a journal see. */
export class JournalHistory {
  readonly #world: SimulatedWorld;
  readonly #acknowledged: string[];
  /** The commands whose error was definite, with its code. */
  readonly #refused = new Map<string, string>();
  /** The longest journal that a read has returned. */
  #longest: readonly string[];

  /** `restored`: the bookings with which the journal must begin. */
  constructor(world: SimulatedWorld, restored: readonly Booking[] = []) {
    this.#longest = restored.map(({ id }) => id);
    this.#acknowledged = [...this.#longest];
    this.#world = world;
  }

  acknowledged(id: string): void {
    this.#acknowledged.push(id);
  }

  refused(id: string, code: string): void {
    this.#refused.set(id, code);
    this.#checkRefused(this.#longest);
  }

  /** Call this before a read, and the returned function with its result. */
  reading(node: string): (bookings: readonly Booking[]) => void {
    const expected = [...this.#acknowledged];
    return (bookings) => {
      const wrong = bookings.find(({ amount }) => amount !== 100);
      this.#world.check('a euro is 100 cents', wrong && `${node} reads ${wrong.amount} for ${wrong.id}`);
      const journal = bookings.map(({ id }) => id);
      const world = this.#world;
      const ids = new Set(journal);
      const lost = expected.find((id) => !ids.has(id));
      world.check('acknowledged commands stay', lost && `${node} reads a journal without ${lost}`);
      const at = journal.findIndex((id, index) => id !== (this.#longest[index] ?? id));
      world.check('replicas agree', at >= 0 && `${node} reads ${journal[at]} where another read ${this.#longest[at]}`);
      world.check('a command takes effect once', ids.size < journal.length && `${node} reads an id twice`);
      this.#checkRefused(journal);
      if (journal.length > this.#longest.length) this.#longest = journal;
    };
  }

  #checkRefused(journal: readonly string[]): void {
    const id = journal.find((each) => this.#refused.has(each));
    this.#world.check('a refused command has no effect', id && `${id} got the definite error ${this.#refused.get(id)}`);
  }
}
