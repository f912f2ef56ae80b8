import { isMap, isSet } from '@synod/statechart/internal';

const mix = (x: number): number => {
  let y = x | 0;
  y = Math.imul(y ^ (y >>> 16), 0x21f0aaad);
  y = Math.imul(y ^ (y >>> 15), 0x735a2d97);
  return y ^ (y >>> 15);
};

/** Combines two hashes; their order matters. */
export const combineHashes = (a: number, b: number): number => mix(Math.imul(a, 0x9e3779b1) + b);

const hashText = (text: string): number => {
  let hash = text.length;
  for (let at = 0; at < text.length; at++) hash = (Math.imul(hash, 31) + text.charCodeAt(at)) | 0;
  return mix(hash);
};

/**
 * Hashes values, ignoring the order within records, maps, sets and the lists named in `sets`. Strings are passed
 * through `name` first. Callers must tolerate collisions.
 */
export class UnorderedHasher {
  readonly #name: (text: string) => string;
  readonly #sets: ReadonlySet<string>;
  readonly #ofPrimitives = new Map<unknown, number>();
  /** The last value of each field, and the hash of that entry. Successive states share most values. */
  readonly #entries = new Map<string, { readonly item: unknown; readonly hash: number }>();

  constructor(name: (text: string) => string, sets: ReadonlySet<string>) {
    this.#name = name;
    this.#sets = sets;
  }

  of(value: unknown, field = ''): number {
    if (value === null) return 1;
    if (typeof value !== 'object') return this.#ofPrimitives.get(value) ?? this.#ofPrimitive(value);
    return Symbol.iterator in value
      ? this.#ofItems(value as Iterable<unknown>, field)
      : this.#ofRecord(value as Record<string, unknown>);
  }

  #ofPrimitive(value: unknown): number {
    const hash = hashText(typeof value === 'string' ? this.#name(value) : String(value));
    this.#ofPrimitives.set(value, hash);
    return hash;
  }

  #ofItems(items: Iterable<unknown>, field: string): number {
    const hasKeys = isKeyed(items);
    const isList = !(hasKeys || isSet(items) || (Array.isArray(items) && this.#sets.has(field)));
    let all = isList ? 3 : 2;
    for (const item of items) {
      const pair = item as readonly unknown[];
      const hash = hasKeys ? combineHashes(this.of(pair[0], field), this.of(pair[1], field)) : this.of(item, field);
      all = isList ? combineHashes(all, hash) : (all + mix(hash)) | 0;
    }
    return all;
  }

  #ofRecord(record: Readonly<Record<string, unknown>>): number {
    let sum = 2;
    for (const key in record) {
      const item = record[key];
      if (item === undefined) continue;
      let entry = this.#entries.get(key);
      if (entry?.item !== item) {
        entry = { item, hash: mix(combineHashes(this.of(key), this.of(item, key))) };
        this.#entries.set(key, entry);
      }
      sum = (sum + entry.hash) | 0;
    }
    return sum;
  }
}

const isKeyed = (value: object): boolean =>
  isMap(value) || (value as { [flag: string]: unknown })['@@__IMMUTABLE_KEYED__@@'] === true;
