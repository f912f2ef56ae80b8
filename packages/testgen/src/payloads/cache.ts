import type { ContextLookup } from '../code/lens.ts';
import type { ValueInterner } from '../values/interner.ts';
import type { Ranking } from './choose.ts';
import { contextLookup } from './lookup.ts';

/** The cache is cleared when it reaches this many contexts. */
const MAX_CONTEXTS = 4_096;

/** Caches payloads by context. Lookups try object identity first, then equality by value. */
export class PayloadCache {
  readonly #contexts: ValueInterner;
  readonly #byObject = new WeakMap<object, Ranking>();
  readonly #byValue = new Map<number, Ranking>();
  /** The paths of the context fields that `make` has read in `ofParts`. */
  readonly #parts = new Map<string | undefined, readonly string[]>();
  readonly #byParts = new Map<number, readonly unknown[]>();

  /** `contexts` assigns ids to contexts and is shared between caches. */
  constructor(contexts: ValueInterner) {
    this.#contexts = contexts;
  }

  of(context: unknown, make: () => Ranking): Ranking {
    const object = typeof context === 'object' && context !== null ? context : undefined;
    const same = object && this.#byObject.get(object);
    if (same) return same;
    const key = this.#contexts.of(context);
    const values = this.#byValue.get(key) ?? make();
    if (this.#byValue.size >= MAX_CONTEXTS) this.#byValue.clear();
    this.#byValue.set(key, values);
    if (object) this.#byObject.set(object, values);
    return values;
  }

  /**
   * Caches the result of `make`, keyed only by the context fields that it reads. Most contexts differ only in other
   * fields.
   */
  ofParts(context: unknown, make: (look: ContextLookup) => readonly unknown[]): readonly unknown[] {
    const look = contextLookup(context);
    const key = () => this.#contexts.of([...this.#parts.values()].map(look));
    const known = this.#byParts.get(key());
    if (known) return known;
    const values = make((path) => {
      this.#parts.set(path[0], path.slice(0, 1));
      return look(path);
    });
    if (this.#byParts.size >= MAX_CONTEXTS) this.#byParts.clear();
    this.#byParts.set(key(), values);
    return values;
  }
}
