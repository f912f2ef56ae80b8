import { isPlainObject } from '@synod/protocol/internal/values';
import { valueText } from './cycles.ts';
import { entryOf } from './memoize.ts';
import { internFunction, withInternedFunctions } from './refs.ts';

/** Beyond this depth, `valueText` checks whether the value is cyclic. */
const MAX_DEPTH = 200;

/** The sorted fields of plain objects that have the same keys. */
interface Shape {
  readonly id: number;
  readonly names: readonly string[];
  readonly fields: readonly { readonly name: string; readonly mark: number }[];
}

interface InternedList {
  readonly items: readonly number[];
  readonly id: number;
  /** Another list with the same hash. */
  readonly next: InternedList | undefined;
}

/** Maximum cached shapes with the same last key. */
const MAX_SHAPES = 16;

/** Assigns ids to values. Two values get the same id exactly when their `valueText` forms are equal. */
export class ValueInterner {
  readonly #objects = new WeakMap<object, number>();
  readonly #primitives = new Map<unknown, number>();
  readonly #texts = new Map<string, number>();
  readonly #pairs = new Map<number, Map<number, number>>();
  /** Lists of ids, by their hash. */
  readonly #lists = new Map<number, InternedList>();
  readonly #shapes = new Map<string | undefined, readonly Shape[]>();
  #last = 0;

  /**
   * Returns a value's id. Objects are assumed to be immutable.
   * @throws SynodError `STATE_CYCLIC` as `valueText`.
   */
  of(value: unknown): number {
    return this.#of(value, 0, false);
  }

  ofText(text: string): number {
    return this.#numberIn(this.#texts, text);
  }

  /** Returns the id of a list of ids. The list must not change afterwards. */
  ofList(items: readonly number[]): number {
    let hash = items.length;
    for (const item of items) hash = Math.imul(hash ^ (hash >>> 15) ^ item, 0x9e3779b1) >> 1;
    const next = this.#lists.get(hash);
    for (let list = next; list; list = list.next) if (isSame(list.items, items)) return list.id;
    this.#lists.set(hash, { items, id: ++this.#last, next });
    return this.#last;
  }

  ofPair(first: number, second: number): number {
    const seconds = entryOf(this.#pairs, first, () => new Map<number, number>());
    return this.#numberIn(seconds, second);
  }

  #numberIn<K>(numbers: Map<K, number>, key: K): number {
    let number = numbers.get(key);
    if (number === undefined) {
      number = ++this.#last;
      numbers.set(key, number);
    }
    return number;
  }

  /** Whether a value is unchanged since it got its id. */
  isKept(value: unknown): boolean {
    return typeof value !== 'object' || value === null || this.#objects.get(value) === this.#of(value, 0, true);
  }

  #of(value: unknown, depth: number, skipsCache: boolean): number {
    if (typeof value !== 'object' || value === null) return this.#primitive(value);
    const known = skipsCache ? undefined : this.#objects.get(value);
    if (known !== undefined) return known;
    const number = this.#read(value, depth, skipsCache);
    if (!skipsCache) this.#objects.set(value, number);
    return number;
  }

  #primitive(value: unknown): number {
    if (value === 0 && Object.is(value, -0)) return this.ofText('-0');
    return this.#numberIn(
      this.#primitives,
      typeof value === 'function' ? internFunction(value as () => unknown) : value,
    );
  }

  #read(value: object, depth: number, skipsCache: boolean): number {
    if (depth > MAX_DEPTH) {
      valueText(value);
      return this.#read(value, 0, skipsCache);
    }
    if (Array.isArray(value)) {
      const ids = [this.ofText('[')];
      for (let at = 0; at < value.length; at++) ids.push(this.#of(value[at], depth + 1, skipsCache));
      return this.ofList(ids);
    }
    if (!isPlainObject(value)) return this.ofText(`=${valueText(withInternedFunctions(value))}`);
    const ids = [this.ofText('{')];
    for (const { name, mark } of this.shapeOf(value).fields) {
      const item = value[name];
      if (item !== undefined) ids.push(mark, this.#of(item, depth + 1, skipsCache));
    }
    return this.ofList(ids);
  }

  /** Two objects have shapes with the same id exactly when they have the same keys in the same order. */
  shapeOf(value: object): Shape {
    const names = Object.keys(value);
    const similar = this.#shapes.get(names.at(-1)) ?? [];
    for (const shape of similar) if (isSame(shape.names, names)) return shape;
    const fields = [...names].sort().map((name) => ({ name, mark: this.#primitive(name) }));
    const shape = { id: this.ofText(`keys${JSON.stringify(names)}`), names, fields };
    if (similar.length < MAX_SHAPES) this.#shapes.set(names.at(-1), [...similar, shape]);
    return shape;
  }
}

const isSame = <T>(a: readonly T[], b: readonly T[]): boolean => {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
};
