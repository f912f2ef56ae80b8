import { isPlainObject } from '@synod/protocol/internal/values';
import type { ExactKeys } from '../space/exact-keys.ts';

/** The variants of a state or message, as far as the conditions have read them. */
export interface Appearance {
  /** Equal for groups of variants that look the same. */
  readonly id: number;
  /** The records that differ in what was read so far. Further reads of them are noticed. */
  readonly records: readonly object[];
}

/** Learns which fields of contexts or messages a model's conditions read. Variants that agree in them look the same. */
export class ReadFields<T> {
  /** Grows whenever a condition reads something new. */
  version = 0;
  readonly #keyOfParts: (parts: readonly unknown[]) => string;
  readonly #recordOf: (variant: T) => object;
  #labelOf: ((first: T) => object) | undefined;
  readonly #fields = new Set<string | symbol>();
  #areKeysRead = false;
  #lastId = 0;
  readonly #ofGroups = new Map<readonly T[], Appearance>();
  readonly #ofKeys = new Map<string, number>();
  readonly #handler: ProxyHandler<object> = {
    get: (record, field) => (record as Record<string | symbol, unknown>)[this.#read(field)],
    has: (record, field) => Reflect.has(record, this.#read(field)),
    getOwnPropertyDescriptor: (record, field) => Reflect.getOwnPropertyDescriptor(record, this.#read(field)),
    ownKeys: (record) => {
      if (!this.#areKeysRead) this.#grow();
      this.#areKeysRead = true;
      return Reflect.ownKeys(record);
    },
  };

  /** `labelOf` says what conditions can see of a group besides its records. Without it, no two groups share an id. */
  constructor(keys: ExactKeys, recordOf: (variant: T) => object, labelOf?: (first: T) => object) {
    this.#labelOf = labelOf;
    this.#keyOfParts = keys.reader();
    this.#recordOf = recordOf;
  }

  of(variants: readonly T[]): Appearance {
    const known = this.#ofGroups.get(variants);
    if (known) return known;
    const appearance = this.#appearanceOf(variants);
    this.#ofGroups.set(variants, appearance);
    return appearance;
  }

  /** Gives each group its own id from now on, which needs fewer proxies. Returns whether that is a change. */
  stopSharingIds(): boolean {
    if (!this.#labelOf) return false;
    this.#labelOf = undefined;
    this.#grow();
    return true;
  }

  #appearanceOf(variants: readonly T[]): Appearance {
    const all = variants.map(this.#recordOf);
    const label = all.every(isPlainObject) ? this.#labelOf?.(variants[0] as T) : undefined;
    const id = ++this.#lastId;
    if (!label && all.length === 1) return { id, records: all };
    const different = new Map(all.map((each) => [this.#keyOf(each), each]));
    if (!label && different.size === all.length) return { id, records: all };
    const records = Array.from(different.values(), (each) => new Proxy(each, this.#handler));
    if (!label) return { id, records };
    const key = JSON.stringify([label, ...[...different.keys()].sort()]);
    if (!this.#ofKeys.has(key)) this.#ofKeys.set(key, id);
    return { id: this.#ofKeys.get(key) as number, records };
  }

  #keyOf(record: object): string {
    const parts = [...this.#fields].flatMap((field) => [field in record, Reflect.get(record, field)]);
    if (this.#areKeysRead) parts.push(...Object.keys(record));
    return this.#keyOfParts(parts);
  }

  #read(field: string | symbol): string | symbol {
    if (this.#fields.has(field)) return field;
    this.#fields.add(field);
    this.#grow();
    return field;
  }

  #grow(): void {
    this.version++;
    this.#ofGroups.clear();
    this.#ofKeys.clear();
  }
}
