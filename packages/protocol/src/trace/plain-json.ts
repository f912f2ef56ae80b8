import { describeError, isBytes, isDate, isError, isTemporal } from '@synod/statechart/internal';
import { SECRET_PLACEHOLDER } from '../secrets/credentials.ts';
import { SecretPolicy } from '../secrets/policy.ts';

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
export function plainJson(value: unknown, limits: TraceLimits, policy = SecretPolicy.of()): unknown {
  return new PlainJson(limits, policy).of(value, 0);
}

/** Converts a whole value to plain JSON with its credentials. The result is for comparisons, not for output. */
export const unredactedJson = (value: unknown): unknown => new PlainJson({}).of(value, 0);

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
  /** The policy for the current value. Without one, nothing is hidden. */
  #policy: SecretPolicy | undefined;
  readonly #path: (string | number)[] = [];
  #left: number;
  /** The objects that enclose the current one, to detect cycles. */
  readonly #around = new Set<object>();

  constructor({ depth, items, characters, values }: TraceLimits, policy?: SecretPolicy) {
    this.#policy = policy;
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
    const policy = this.#policy;
    try {
      return this.#shown(value, depth);
    } catch (error) {
      this.#around.delete(value);
      return this.of(unreadable(error), depth);
    } finally {
      this.#policy = policy;
    }
  }

  #text(text: string): string {
    return this.#policy?.text(text) ?? text;
  }

  #shown(value: object, depth: number): unknown {
    if (isBytes(value)) return `(${value.byteLength} bytes)`;
    if (isError(value)) return this.#text(describeError(value));
    if (isDate(value)) return Number.isNaN(value.getTime()) ? String(value) : value.toISOString();
    if (isTemporal(value)) return String(value);
    if (this.#around.has(value)) return '(cycle)';
    if (depth > this.#depth || this.#left <= 0) return '…';
    this.#around.add(value);
    this.#policy = this.#policy?.within(value);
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
        this.#policy?.key(key, shown.length) ?? key,
        this.#hides(holder, key, value) ? SECRET_PLACEHOLDER : this.#below(key, value, depth),
      ]);
      if (shown.length >= most && size > shown.length) {
        shown.push(['…', `${size - shown.length} more`]);
        break;
      }
    }
    return Object.fromEntries(shown);
  }

  #hides(holder: object, key: string | number, value: unknown): boolean {
    return this.#policy?.hidesInTrace(this.#path, holder, key, value) ?? false;
  }

  #below(key: string | number, value: unknown, depth: number): unknown {
    this.#path.push(key);
    const json = this.of(value, depth);
    this.#path.pop();
    return json;
  }

  /** Converts the items from `start`. The item before them may be the name of a header. */
  #itemsFrom(items: readonly unknown[], start: number, depth: number): unknown[] {
    const shown: unknown[] = [];
    for (let at = start; at < items.length; at++)
      shown.push(this.#below(at, this.#hides(items, at, items[at]) ? SECRET_PLACEHOLDER : items[at], depth));
    return shown;
  }

  #list(list: Iterable<unknown>, depth: number): unknown[] {
    if (isListLike(list)) {
      const { start = 0, length } = list;
      // Viewers compute the indices of items from the number of omitted ones.
      const hidden = Number.isFinite(this.#items) ? Math.max(start, length - this.#items) : 0;
      const marker = hidden > 0 ? [`… ${hidden + hiddenBefore(list)} more`] : [];
      if (Array.isArray(list)) return [...marker, ...this.#itemsFrom(list, hidden, depth)];
      if (hidden > 0) return [...marker, ...this.#itemsFrom(list.slice(hidden), 0, depth)];
    }
    const items: unknown[] = [];
    for (const item of list) {
      if (items.length >= this.#items) return [...this.#itemsFrom(items, 0, depth), '… more'];
      items.push(item);
    }
    return this.#itemsFrom(items, 0, depth);
  }
}
