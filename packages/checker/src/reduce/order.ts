import type { StateSpace, StateVector } from '../space/state-space.ts';
import { StateRenamer } from './renamer.ts';

/**
 * Merges states whose `ordered` fields differ only by an offset: shifts the smallest positive number to 1. This is
 * sound if the numbers are only compared with each other and incremented. 0 means none and is not shifted.
 */
export class OrderReduction {
  readonly #space: StateSpace;
  readonly #fields: ReadonlySet<string>;
  readonly #sets: ReadonlySet<string>;
  readonly #renamers = new Map<number, StateRenamer>();
  readonly #ofStates: (number | undefined)[][];
  readonly #ofInboxes: (number | undefined)[][];
  readonly #from: StateVector;

  constructor(space: StateSpace, fields: ReadonlySet<string>, sets: ReadonlySet<string>) {
    this.#space = space;
    this.#fields = fields;
    this.#sets = sets;
    this.#ofStates = space.actors.map(() => []);
    this.#ofInboxes = space.actors.map(() => []);
    this.#from = new Int32Array(space.width);
  }

  normalise(row: StateVector): void {
    const shift = this.#smallest(row) - 1;
    if (shift <= 0 || shift === Number.POSITIVE_INFINITY) return;
    let renamer = this.#renamers.get(shift);
    if (!renamer) {
      renamer = new StateRenamer(this.#space, { names: new Map(), shift, ordered: this.#fields, sets: this.#sets });
      this.#renamers.set(shift, renamer);
    }
    this.#from.set(row);
    renamer.apply(this.#from, row);
  }

  #smallest(row: StateVector): number {
    const { actors, inboxes, firstInbox } = this.#space;
    let least = Number.POSITIVE_INFINITY;
    for (const [index, actor] of actors.entries()) {
      const state = row[index] as number;
      const inbox = row[firstInbox + index] as number;
      const ofStates = this.#ofStates[index] as number[];
      const ofInboxes = this.#ofInboxes[index] as number[];
      ofStates[state] ??= smallest(actor.content(state), this.#fields);
      ofInboxes[inbox] ??= smallest(
        (inboxes[index] as (typeof inboxes)[number]).at(inbox).all.map((event) => actor.event(event).message),
        this.#fields,
      );
      least = Math.min(least, ofStates[state] as number, ofInboxes[inbox] as number);
    }
    return least;
  }
}

/** The smallest number above 0 in these fields, at any depth. */
function smallest(value: unknown, fields: ReadonlySet<string>, field = ''): number {
  if (typeof value === 'number') return value > 0 && fields.has(field) ? value : Number.POSITIVE_INFINITY;
  if (typeof value !== 'object' || value === null) return Number.POSITIVE_INFINITY;
  let least = Number.POSITIVE_INFINITY;
  if (Symbol.iterator in value)
    for (const item of value as Iterable<unknown>) least = Math.min(least, smallest(item, fields, field));
  else for (const [key, item] of Object.entries(value)) least = Math.min(least, smallest(item, fields, key));
  return least;
}
