// Libraries for stable serialisation are not used: they confuse maps, sets and class instances, or do not know
// Immutable.js and `Sequence`.

import { isDate, isError, isMap, isSet, localPrototypeOf, SynodError } from '@synod/statechart/internal';
import { Sequence } from './sequence.ts';

/**
 * Converts a value to text, such that two values have the same text exactly when they are equal by value.
 * The order of entries matters in lists, but not in objects, maps and sets. `NaN` and −0 are distinct numbers.
 * Class instances are equal only within one class.
 * Immutable.js collections and `Sequence` are compared by content, functions and symbols by identity. The items of a
 * `Sequence` are equal only at the same indices. Code can tell equal values apart, so this text alone does not identify
 * a state in a search.
 * @throws SynodError `STATE_CYCLIC` when a value contains itself.
 */
export const canonical = (value: unknown): string => new Canonical().of(value);

type Pairs = Iterable<readonly [unknown, unknown]>;
type Flagged = { readonly [flag: string]: unknown };

const identities = new WeakMap<object, number>();
const symbols = new Map<symbol, number>();
let lastIdentity = 0;

const identityOf = (value: object): number => {
  const known = identities.get(value);
  if (known !== undefined) return known;
  identities.set(value, ++lastIdentity);
  return lastIdentity;
};

const symbolOf = (value: symbol): number => {
  const known = symbols.get(value);
  if (known !== undefined) return known;
  symbols.set(value, ++lastIdentity);
  return lastIdentity;
};

class Canonical {
  readonly #around: object[] = [];

  of(value: unknown): string {
    switch (typeof value) {
      case 'string':
        return JSON.stringify(value);
      case 'number':
        return Object.is(value, -0) ? '-0' : String(value);
      case 'bigint':
        return `${value}n`;
      case 'function':
        return `function#${identityOf(value)}`;
      case 'symbol':
        return `symbol#${symbolOf(value)}`;
      case 'object':
        return value === null ? 'null' : this.#object(value);
      default:
        return String(value);
    }
  }

  #object(value: object): string {
    if (this.#around.includes(value)) {
      throw new SynodError(
        'STATE_CYCLIC',
        'A state contains itself and cannot be compared; store a name or id instead of the reference.',
      );
    }
    this.#around.push(value);
    const text = this.#inside(value);
    this.#around.pop();
    return text;
  }

  #inside(value: object): string {
    if (Array.isArray(value)) return this.#list('', value);
    const prototype: unknown = localPrototypeOf(value);
    if (prototype === Object.prototype || prototype === null) return this.#record('', value);
    if (isDate(value)) return `Date(${value.getTime()})`;
    if (value instanceof RegExp) return `RegExp(${String(value)})`;
    if (isError(value)) return `Error(${JSON.stringify(value.name)},${JSON.stringify(value.message)})`;
    if (isMap(value)) return this.#pairs('Map', value);
    if (isSet(value)) return `Set{${this.#items(value).sort().join()}}`;
    if (ArrayBuffer.isView(value)) return this.#bytes(value);
    return this.#instance(value as Flagged & object);
  }

  /** Class instances: tries the flags of Immutable.js, then iteration, then `toJSON`, then the fields. */
  #instance(value: Flagged & object): string {
    const name = value.constructor?.name ?? '';
    const ordered = value['@@__IMMUTABLE_ORDERED__@@'] === true;
    if (value['@@__IMMUTABLE_KEYED__@@'] === true) {
      return ordered
        ? this.#list('OrderedMap', value as unknown as Iterable<unknown>)
        : this.#pairs('Map', value as unknown as Pairs);
    }
    const isImmutableSet = value['@@__IMMUTABLE_SET__@@'] === true;
    if (isImmutableSet && !ordered)
      return `Set{${this.#items(value as unknown as Iterable<unknown>)
        .sort()
        .join()}}`;
    if (value instanceof Sequence && value.start > 0) return this.#list(`${name}@${value.start}`, value);
    if (Symbol.iterator in value) return this.#list(name, value as unknown as Iterable<unknown>);
    if (typeof value.toJSON === 'function') return `${name}(${this.of((value.toJSON as () => unknown).call(value))})`;
    return this.#record(name, value);
  }

  #items(values: Iterable<unknown>): string[] {
    const items: string[] = [];
    for (const item of values) items.push(this.of(item));
    return items;
  }

  #list(name: string, values: Iterable<unknown>): string {
    return `${name}[${this.#items(values).join()}]`;
  }

  #pairs(name: string, pairs: Pairs): string {
    const items: string[] = [];
    for (const [key, item] of pairs) items.push(`${this.of(key)}:${this.of(item)}`);
    return `${name}{${items.sort().join()}}`;
  }

  /** Treats undefined fields as absent, as all serialised states do. */
  #record(name: string, value: object): string {
    let text = '';
    for (const key of Object.keys(value).sort()) {
      const item = (value as Record<string, unknown>)[key];
      if (item !== undefined) text += `${text && ','}${JSON.stringify(key)}:${this.of(item)}`;
    }
    return `${name}{${text}}`;
  }

  #bytes(view: ArrayBufferView): string {
    const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength);
    return `${view.constructor.name}(${Array.from(bytes, (byte) => byte.toString(16).padStart(2, '0')).join('')})`;
  }
}
