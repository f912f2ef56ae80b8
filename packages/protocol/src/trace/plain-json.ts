import { describeError } from '@synod/statechart/internal';
import { type Exemption, isHiddenEntry, isHiddenInTrace, SECRET_PLACEHOLDER } from '../secrets/credentials.ts';
import { keyWithoutCredentials, withoutCredentials } from '../secrets/credentials-in-text.ts';

/** Limits for a value that is written as JSON. */
export interface TraceLimits {
  /** Maximum nesting depth below a record's top-level fields. Default: no limit. */
  readonly depth?: number;
  /**
   * Maximum number of items per list, object or map. The outermost value, such as a context, may have four times as
   * many. Default: no limit.
   */
  readonly items?: number;
  /** Maximum length of a string. Default: no limit. */
  readonly characters?: number;
  /** Maximum total number of values at all levels. Default: no limit. */
  readonly values?: number;
}

/**
 * Converts a value to plain JSON within limits.
 * Maps become objects, sets and sequences become lists, and bytes become their length.
 * Placeholders replace cycles and secrets. `toJSON` is used where an object has it, as XState's actors do.
 * A list that is too long keeps its last items, because the newest entries of a log matter most.
 */
export function plainJson(value: unknown, limits: TraceLimits, isExempt?: Exemption): unknown {
  return new PlainJson(limits, true, isExempt).of(value, 0);
}

/** Converts a whole value to plain JSON with its credentials. The result is for comparisons, not for output. */
export const unredactedJson = (value: unknown): unknown => new PlainJson({}, false).of(value, 0);

type MapLike = Iterable<[unknown, unknown]> & { readonly size: number };
/** `start`: the index of the first item, where that is not 0. */
type ListLike = Iterable<unknown> & {
  readonly start?: number;
  readonly length: number;
  slice(start: number): unknown[];
};

const isIterable = (value: object): value is Iterable<unknown> => Symbol.iterator in value;
const isMapLike = (value: object): value is MapLike =>
  isIterable(value) && 'get' in value && 'size' in value && 'has' in value && 'set' in value && !('push' in value);
const isListLike = (value: object): value is ListLike => 'length' in value && 'slice' in value;

/** A list from a trace file may already be truncated. Returns how many extra items its `… N more` marker stands for. */
function hiddenBefore(list: ListLike): number {
  const first: unknown = Array.isArray(list) && list[0];
  return typeof first === 'string' ? Number(/^… (\d+) more$/.exec(first)?.[1] ?? 1) - 1 : 0;
}

/** Iterators are not read: reading consumes them and would change the behaviour of their owner. */
const isIterator = (value: object): boolean => 'next' in value && typeof value.next === 'function';

/** Lazy, so that only the fields that are written are read and no other getter runs. */
function* entriesOf(value: object, keys: readonly string[]): Generator<[string, unknown]> {
  for (const key of keys) yield [key, fieldOf(value, key)];
}

function fieldOf(value: object, key: string): unknown {
  try {
    return (value as Readonly<Record<string, unknown>>)[key];
  } catch (error) {
    return unreadable(error);
  }
}

/** Placeholder for a value that throws when read, such as a revoked Immer draft. */
const unreadable = (error: unknown): string => `(unreadable: ${describeError(error)})`;

class PlainJson {
  readonly #depth: number;
  readonly #items: number;
  readonly #characters: number;
  readonly #redacts: boolean;
  readonly #isExempt: Exemption;
  #left: number;
  /** The objects that enclose the current one, to detect cycles. */
  readonly #around = new Set<object>();

  constructor({ depth, items, characters, values }: TraceLimits, redacts: boolean, isExempt?: Exemption) {
    this.#isExempt = isExempt;
    this.#redacts = redacts;
    this.#depth = depth ?? Number.POSITIVE_INFINITY;
    this.#items = items ?? Number.POSITIVE_INFINITY;
    this.#characters = characters ?? Number.POSITIVE_INFINITY;
    this.#left = values ?? Number.POSITIVE_INFINITY;
  }

  of(value: unknown, depth: number): unknown {
    this.#left--;
    if (typeof value === 'string')
      return this.#text(value.length > this.#characters ? `${value.slice(0, this.#characters)}…` : value);
    if (typeof value === 'bigint') return `${value}n`;
    if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
    if (typeof value === 'function' || typeof value === 'symbol') return undefined;
    if (typeof value !== 'object' || value === null) return value;
    try {
      return this.#shown(value, depth);
    } catch (error) {
      this.#around.delete(value);
      return this.of(unreadable(error), depth);
    }
  }

  #text(text: string): string {
    return this.#redacts ? withoutCredentials(text) : text;
  }

  #shown(value: object, depth: number): unknown {
    if (value instanceof Uint8Array) return `(${value.byteLength} bytes)`;
    if (value instanceof Error) return this.#text(describeError(value));
    if (value instanceof Date) return Number.isNaN(value.getTime()) ? String(value) : value.toISOString();
    if (this.#around.has(value)) return '(cycle)';
    if (depth > this.#depth || this.#left <= 0) return '…';
    this.#around.add(value);
    const json = this.#inside(value, depth + 1);
    this.#around.delete(value);
    return json;
  }

  #inside(value: object, depth: number): unknown {
    if (isMapLike(value)) return this.#object(value, value, value.size, depth);
    if (isIterable(value)) return isIterator(value) ? '(iterator)' : this.#list(value, depth);
    if ('toJSON' in value && typeof value.toJSON === 'function') return this.of(value.toJSON(), depth);
    const keys = Object.keys(value);
    return this.#object(value, entriesOf(value, keys), keys.length, depth);
  }

  #object(holder: object, entries: Iterable<[unknown, unknown]>, size: number, depth: number): unknown {
    const shown: [string, unknown][] = [];
    const most = depth === 1 ? 4 * this.#items : this.#items;
    for (const [name, value] of entries) {
      const key = String(name);
      shown.push([
        this.#redacts ? keyWithoutCredentials(key, shown.length) : key,
        this.#redacts && isHiddenInTrace(holder, key, value, this.#isExempt)
          ? SECRET_PLACEHOLDER
          : this.of(value, depth),
      ]);
      if (shown.length >= most && size > shown.length) {
        shown.push(['…', `${size - shown.length} more`]);
        break;
      }
    }
    return Object.fromEntries(shown);
  }

  #item(item: unknown, depth: number): unknown {
    return this.of(this.#redacts && isHiddenEntry(item) ? [item[0], SECRET_PLACEHOLDER] : item, depth);
  }

  #list(list: Iterable<unknown>, depth: number): unknown[] {
    if (isListLike(list)) {
      const { start = 0, length } = list;
      // Viewers compute the indices of items from the number of omitted ones.
      const hidden = Number.isFinite(this.#items) ? Math.max(start, length - this.#items) : 0;
      if (hidden > 0)
        return [`… ${hidden + hiddenBefore(list)} more`, ...list.slice(hidden).map((item) => this.#item(item, depth))];
    }
    const shown: unknown[] = [];
    for (const item of list) {
      if (shown.length >= this.#items) {
        shown.push('… more');
        break;
      }
      shown.push(this.#item(item, depth));
    }
    return shown;
  }
}
