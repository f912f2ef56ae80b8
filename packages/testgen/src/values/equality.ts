import { builtInStateOf, canonical, isPlain } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import { asRecord } from './as-record.ts';
import { valueText } from './cycles.ts';
import { DerivedCredential } from './derived-credential.ts';
import { anything, instance, maskIgnoredValues } from './instance.ts';
import { mapFields } from './map-fields.ts';
import { memoizeWeak } from './memoize.ts';

const tagOf = (value: unknown): string => Object.prototype.toString.call(value).slice(8, -1);

/** Also recognises the errors of another realm, as under Jest. */
export const isError = (value: unknown): value is Error => value instanceof Error || tagOf(value) === 'Error';

export const isBuffer = (value: unknown): value is ArrayBuffer => tagOf(value).endsWith('ArrayBuffer');

const isIterator = (value: unknown): value is IterableIterator<unknown> =>
  /(Iterator|^Generator)/.test(tagOf(value)) && Symbol.iterator in asRecord(value);

function prototypesOf(value: object): object[] {
  const prototype = Object.getPrototypeOf(value);
  return prototype ? [prototype, ...prototypesOf(prototype)] : [];
}

/** Accepts subclasses. Compares classes by name, because a module may be loaded twice. */
export const hasClassOf = (expected: object, actual: object): boolean =>
  prototypesOf(actual).some((each) => each.constructor?.name === expected.constructor.name);

/** Whether an object has methods or getters, but no content that can be read, such as a `Response`. */
function isOpaque(value: object): boolean {
  if (isIterator(value)) return true;
  if (Symbol.iterator in value || 'toJSON' in value || value instanceof RegExp) return false;
  const classes = prototypesOf(value).slice(0, -1);
  return Object.keys(value).length === 0 && classes.some((each) => Reflect.ownKeys(each).length > 1);
}

/**
 * Compares by value. Beyond `canonical`, it honours `anything`, and compares the bytes of buffers and the class and
 * fields of each expected error. `onOpaque` gets each expected object of which only the class was compared.
 */
export function matches(expected: unknown, actual: unknown, onOpaque?: (part: object) => void): boolean {
  return new Comparison(onOpaque).matches(expected, actual);
}

/** Whether two values with the same canonical text also have the same buffers and errors. */
export const hasSameHiddenContent = (a: unknown, b: unknown): boolean =>
  new Comparison().matchesRest(a, b) && new Comparison().matchesRest(b, a);

class Comparison {
  readonly #onOpaque: ((part: object) => void) | undefined;
  readonly #errorsAround: Error[] = [];
  /** The pairs that match, or whose comparison is in progress. A cycle ends at such a pair. */
  readonly #pairs = new Map<object, unknown>();

  constructor(onOpaque?: (part: object) => void) {
    this.#onOpaque = onOpaque;
  }

  matches(expected: unknown, actual: unknown): boolean {
    return canonical(expected) === canonical(maskIgnoredValues(expected, actual)) && this.matchesRest(expected, actual);
  }

  /** Compares what the canonical text omits. */
  matchesRest(expected: unknown, actual: unknown): boolean {
    if (typeof expected !== 'object' || !expected || expected === anything || expected === actual) return true;
    if (isPlain(expected)) return this.#fields(expected, actual);
    if (ArrayBuffer.isView(expected) || expected instanceof DerivedCredential) return true;
    if (isBuffer(expected)) return isBuffer(actual) && this.matches(new Uint8Array(expected), new Uint8Array(actual));
    if (isError(expected)) return isError(actual) && this.#error(expected, actual);
    if (this.#onOpaque && isOpaque(expected)) this.#onOpaque(expected);
    const other: object = asRecord(actual);
    const state = builtInStateOf(expected);
    if (state.length > 0 && /^(Blob|File|Request|Response)$/.test(tagOf(actual)))
      return this.matches(state, builtInStateOf(other));
    if (Symbol.iterator in expected && Symbol.iterator in other)
      return this.#items(expected as Iterable<unknown>, [...(other as Iterable<unknown>)]);
    return 'toJSON' in expected || this.#fields(expected, actual);
  }

  #fields(expected: object, actual: unknown): boolean {
    if (this.#pairs.has(expected) && this.#pairs.get(expected) === actual) return true;
    this.#pairs.set(expected, actual);
    const isSame = Object.entries(expected).every(([key, part]) => this.matchesRest(part, asRecord(actual)[key]));
    if (!isSame) this.#pairs.clear();
    return isSame;
  }

  #items(expected: Iterable<unknown>, actual: readonly unknown[]): boolean {
    const unordered = /^(Map|Set)\{/.exec(valueText(expected))?.[1];
    if (!unordered) return [...expected].every((item, at) => this.matchesRest(item, actual[at]));
    const keyOf = (item: unknown) => valueText(unordered === 'Map' ? asRecord(item)[0] : item);
    const byKey = new Map<string, unknown[]>(actual.map((item) => [keyOf(item), []]));
    for (const item of actual) byKey.get(keyOf(item))?.push(item);
    return [...expected].every((item) => {
      const left = byKey.get(keyOf(item)) ?? [];
      const at = left.findIndex((other) => this.matchesRest(item, other));
      return at >= 0 && left.splice(at, 1).length > 0;
    });
  }

  #error(expected: Error, actual: Error): boolean {
    if (this.#errorsAround.includes(expected)) return true;
    this.#errorsAround.push(expected);
    const hasFields = Object.entries(expected).every(
      ([key, part]) => key === 'stack' || !isData(part) || this.matches(part, asRecord(actual)[key]),
    );
    this.#errorsAround.pop();
    return hasFields && hasClassOf(expected, actual) && expected.message === actual.message;
  }
}

/** The errors of libraries also hold functions, and cyclic objects such as a request. */
export const isData = (value: unknown): boolean => unlessThrown(() => !/function#\d/.test(canonical(value))) ?? false;

const itemsOf = memoizeWeak((iterator: Iterable<unknown>) => instance('Iterator', [...iterator]));

/** Replaces the iterators in plain data with their items, because an iterator can be read only once. */
export function withIteratorsRead(value: unknown, around: readonly unknown[] = []): unknown {
  if (isIterator(value)) return itemsOf(value);
  if (!isPlain(value) || around.includes(value)) return value;
  return mapFields(value, (part) => withIteratorsRead(part, [...around, value]));
}
