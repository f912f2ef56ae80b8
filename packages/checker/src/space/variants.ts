import { ExactKeys } from './exact-keys.ts';
import { Interner } from './interner.ts';

/**
 * The level at which states or events are compared: their value, also their exact contents, or also their references.
 * See `ExactKeys`.
 */
export type KeyPrecision = 'value' | 'contents' | 'references';

/** The data that the interners of one model share. */
export class VariantScope {
  readonly keys = new ExactKeys();
  readonly precision: KeyPrecision;
  /** The number of variants that were not the first of their group. */
  merged = 0;
  /** Whether a limit has left variants, or combinations of them, uncompared. */
  isSampled = false;

  constructor(precision: KeyPrecision) {
    this.precision = precision;
  }
}

/** An operation on a state or event: the number of a step, or a function that returns the number of its result. */
export type VariantUse<T> = number | ((variant: T) => number);

/** The variants of one state or event. They have one number, although code could tell them apart. */
export interface VariantGroup<T> {
  /** The search uses only the first. */
  readonly variants: T[];
  /** For each variant, the scope's `merged` when it was added; 0 for the first. */
  readonly addedAt: number[];
  /** The search's work on the first variant, and the scope's `merged` when that was last repeated with the others. */
  readonly uses: Map<VariantUse<T>, number>;
}

/** Gives equal states or events one number, and keeps their variants. */
export class VariantInterner<T> {
  readonly groups = new Interner<VariantGroup<T>>();
  readonly #scope: VariantScope;
  readonly #keyOf: (parts: readonly unknown[]) => string;
  readonly #ofVariants = new Map<string, number>();
  readonly #firsts: T[] = [];

  constructor(scope: VariantScope) {
    this.#scope = scope;
    this.#keyOf = scope.keys.reader();
  }

  /** Returns the number of the item that consists of `parts`. Calls the two functions only for a new variant. */
  id(parts: readonly unknown[], valueKey: () => string, make: (id: number, first?: T) => T): number {
    const { keys, precision } = this.#scope;
    const references = this.#keyOf(parts);
    const known = this.#ofVariants.get(references);
    if (known !== undefined) return known;
    // The key by value is computed with any precision, because it refuses cycles.
    let key = valueKey();
    if (precision !== 'value') key = precision === 'contents' ? keys.contents(parts) : references;
    const id = this.groups.id(key, () => ({ variants: [], addedAt: [], uses: new Map() }));
    const { variants, addedAt } = this.groups.at(id);
    const item = make(id, variants[0]);
    addedAt.push(variants.push(item) > 1 ? ++this.#scope.merged : 0);
    this.#firsts[id] ??= item;
    this.#ofVariants.set(references, id);
    return id;
  }

  /** Returns the first variant. */
  at(id: number): T {
    return this.#firsts[id] as T;
  }

  /**
   * Records that the search relies on this operation to have one result for all variants. Returns whether that is new.
   */
  use(id: number, use: VariantUse<T>): boolean {
    const { uses } = this.groups.at(id);
    if (uses.has(use)) return false;
    uses.set(use, 0);
    return true;
  }

  [Symbol.iterator](): Iterator<T> {
    return this.#firsts[Symbol.iterator]();
  }
}
