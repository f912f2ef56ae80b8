import { contentsOf, isObject, replaceWithin, WatchedObject } from './watched-object.ts';

/**
 * Deep copies of data that may change in place. Copies of one value share each part that has not changed between them,
 * so `of(value)` returns the same copy until something in `value` changes.
 */
export class DataCopies {
  /** The latest copy of each object. Its field `search` is the last round in which it was equal to that object. */
  readonly #latest = new Map<object, WatchedObject>();
  readonly #all: WatchedObject[] = [];
  #round = 0;
  /** The results of `within` in this round. */
  #holders: Map<object, unknown> | undefined;

  /** Call it when the originals may have changed. Until then, `of` does not look at a copied object again. */
  outdate(): void {
    this.#round++;
    this.#holders = undefined;
  }

  /** Actors, errors and instances of other classes are not copied. */
  of<T>(value: T): T {
    if (!isObject(value)) return value;
    const known = this.#latest.get(value);
    if (known?.search === this.#round) return known.object as T;
    if (known && this.#isCurrent(known, value)) return known.object as T;
    const copy = WatchedObject.quickCopyOf(value);
    if (!copy) return value;
    copy.search = this.#round;
    this.#latest.set(value, copy);
    this.#all.push(copy);
    const contents = copy.read();
    if (copy.hasParts && this.#copyParts(contents)) copy.write(contents);
    copy.contents = contents;
    return copy.object as T;
  }

  /** Returns `holder`, such as an event, with the copies in place of the objects that this round has copied. */
  within<T>(holder: T): T {
    this.#holders ??= new Map();
    const copyOf = (part: object) => (this.#latest.get(part)?.search === this.#round ? this.of(part) : undefined);
    return replaceWithin(holder, copyOf, this.#holders);
  }

  /** The originals, by their latest copies. */
  originals(): Map<object, object> {
    return new Map(Array.from(this.#latest, ([original, { object }]) => [object, original]));
  }

  /** The first copy that has been changed in place. */
  firstChanged(): WatchedObject | undefined {
    return this.#all.find((copy) => !copy.holds(copy.contents));
  }

  #isCurrent(copy: WatchedObject, original: object): boolean {
    // The original may contain itself.
    copy.search = this.#round;
    const contents = contentsOf(original);
    if (copy.hasParts) this.#copyParts(contents);
    return copy.holds(contents);
  }

  /** Replaces the objects in `contents` by their copies. Returns whether there were any. */
  #copyParts(contents: unknown[]): boolean {
    let hasObjects = false;
    for (let at = 0; at < contents.length; at++) {
      if (!isObject(contents[at])) continue;
      contents[at] = this.of(contents[at]);
      hasObjects = true;
    }
    return hasObjects;
  }
}
