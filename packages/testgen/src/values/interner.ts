import { canonical, isPlainObject } from '@synod/protocol/internal';
import { internFunction, withInternedFunctions } from './refs.ts';

/** Beyond this depth, `canonical` checks whether the value is cyclic. */
const MAX_DEPTH = 200;

/** The sorted fields of plain objects that have the same keys. */
interface Shape {
  readonly names: readonly string[];
  readonly fields: readonly { readonly name: string; readonly mark: string }[];
}

/** Maximum cached shapes. */
const MAX_SHAPES = 16;

/** Assigns ids to values. Two values get the same id exactly when their `canonical` forms are equal. */
export class ValueInterner {
  readonly #objects = new WeakMap<object, number>();
  readonly #primitives = new Map<unknown, number>();
  readonly #texts = new Map<string, number>();
  readonly #pairs = new Map<number, Map<number, number>>();
  readonly #shapes: Shape[] = [];
  #last = 0;

  /**
   * Returns a value's id. Objects are assumed to be immutable.
   * @throws SynodError `STATE_CYCLIC` when a value contains itself.
   */
  of(value: unknown): number {
    return this.#of(value, 0, false);
  }

  ofText(text: string): number {
    return this.#numberIn(this.#texts, text);
  }

  ofPair(first: number, second: number): number {
    let seconds = this.#pairs.get(first);
    if (!seconds) {
      seconds = new Map();
      this.#pairs.set(first, seconds);
    }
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
    const number = this.ofText(this.#written(value, depth, skipsCache));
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

  #written(value: object, depth: number, skipsCache: boolean): string {
    if (depth > MAX_DEPTH) {
      canonical(value);
      return this.#written(value, 0, skipsCache);
    }
    if (Array.isArray(value)) {
      let text = '[';
      for (let at = 0; at < value.length; at++) text += `${this.#of(value[at], depth + 1, skipsCache)},`;
      return text;
    }
    if (!isPlainObject(value)) return `=${canonical(withInternedFunctions(value))}`;
    let text = '{';
    for (const { name, mark } of this.#fieldsOf(value)) {
      const item = value[name];
      if (item !== undefined) text += `${mark}${this.#of(item, depth + 1, skipsCache)},`;
    }
    return text;
  }

  #fieldsOf(value: object): Shape['fields'] {
    const names = Object.keys(value);
    const known = this.#shapes.find((shape) => isSame(shape.names, names));
    if (known) return known.fields;
    const fields = [...names].sort().map((name) => ({ name, mark: `${this.#primitive(name)}:` }));
    if (this.#shapes.length < MAX_SHAPES) this.#shapes.push({ names, fields });
    return fields;
  }
}

const isSame = (a: readonly string[], b: readonly string[]): boolean => {
  if (a.length !== b.length) return false;
  for (let at = 0; at < a.length; at++) if (a[at] !== b[at]) return false;
  return true;
};
