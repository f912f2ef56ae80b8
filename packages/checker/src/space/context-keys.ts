import { canonical } from '@synod/protocol/internal/values';
import type { ExactKeys } from './exact-keys.ts';
import { Interner } from './interner.ts';

/**
 * Gives equal contexts the same short text. A step shares most values with the context before it, so each field's value
 * is interned separately, and a known object is not read again.
 */
export class ContextKeys {
  /** The position of each field in a key; −1 for an ignored field. */
  readonly #columns: Map<string, number>;
  readonly #values = new Interner<undefined>();
  readonly #ofPrimitives = new Map<unknown, number>();
  readonly #ofObjects = new WeakMap<object, number>();
  readonly #exact: ExactKeys;
  readonly #ofContents = new Map<number, number>();
  /** The last value of each column, and its number. */
  readonly #last: { value: unknown; id: number }[] = [];

  constructor(ignored: Iterable<string>, exact: ExactKeys) {
    this.#exact = exact;
    this.#columns = new Map([...ignored].map((field) => [field, -1]));
  }

  of(context: Readonly<Record<string, unknown>>): string {
    const codes: number[] = [];
    for (const field in context) {
      const column = this.#columns.get(field) ?? this.#addColumn(field);
      const value = context[field];
      if (column < 0 || value === undefined) continue;
      const last = this.#last[column] as { value: unknown; id: number };
      if (!Object.is(last.value, value)) {
        const contents = this.#exact.idOf(value);
        last.id = this.#ofContents.get(contents) ?? this.idOf(value);
        this.#ofContents.set(contents, last.id);
        last.value = value;
      }
      codes[column] = last.id;
    }
    return codes.join();
  }

  /** Returns the same number for equal values. */
  idOf(value: unknown): number {
    // A `Map` does not distinguish −0 from 0.
    if (Object.is(value, -0)) return -1;
    const known = typeof value === 'object' && value !== null ? this.#ofObjects : this.#ofPrimitives;
    let id = known.get(value as object);
    if (id === undefined) {
      id = this.#values.id(canonical(value), () => undefined);
      known.set(value as object, id);
    }
    return id;
  }

  #addColumn(field: string): number {
    this.#columns.set(field, this.#last.length);
    return this.#last.push({ value: undefined, id: 0 }) - 1;
  }
}
