import { type ContainerOperations, containerAccessOf } from './containers.ts';

interface Part {
  readonly container: ContainerOperations;
  readonly contents: readonly unknown[];
  /** The objects that refer to this one. */
  readonly holders: object[];
}

/**
 * Records the contents of a value and all nested objects, so that mutations can be rolled back. Immer's drafts would
 * not work: they are proxies, which are not `===` to the constants that a machine compares them with.
 */
export class ContextCheckpoint {
  readonly #parts = new Map<object, Part>();

  constructor(value: object) {
    this.#add(value);
    for (const [holder, { contents }] of this.#parts)
      for (const item of contents) if (typeof item === 'object' && item !== null) this.#add(item)?.holders.push(holder);
  }

  #add(value: object): Part | undefined {
    const container = !this.#parts.has(value) && containerAccessOf(value);
    if (container) this.#parts.set(value, { container, contents: container.read(value), holders: [] });
    return this.#parts.get(value);
  }

  get isChanged(): boolean {
    return this.#changed().length > 0;
  }

  #changed(): readonly (readonly [object, Part])[] {
    return [...this.#parts].filter(([value, { container, contents }]) => {
      const now = container.read(value);
      return now.length !== contents.length || now.some((item, at) => !Object.is(item, contents[at]));
    });
  }

  /**
   * Rolls back all mutations, and returns a version of `result` that still has them. Only the mutated objects and
   * their ancestors are copied.
   */
  undo<T extends object>(result: T): T {
    const changed = this.#changed();
    if (changed.length === 0) return result;
    const copies = new ContextCheckpoint(result).#copiesOf(changed.map(([value]) => value));
    for (const [value, { container, contents }] of changed) container.write(value, contents);
    return (copies.get(result) ?? result) as T;
  }

  #copiesOf(values: readonly object[]): ReadonlyMap<unknown, object> {
    const copies = new Map<unknown, object>();
    const waiting = new Set(values);
    for (const value of waiting) {
      const part = this.#parts.get(value);
      if (!part) continue;
      copies.set(value, part.container.blank(value));
      for (const holder of part.holders) waiting.add(holder);
    }
    const inCopy = (item: unknown) => copies.get(item) ?? item;
    for (const [value, { container, contents }] of this.#parts) {
      const copy = copies.get(value);
      if (copy) container.write(copy, contents.map(inCopy));
    }
    return copies;
  }
}
