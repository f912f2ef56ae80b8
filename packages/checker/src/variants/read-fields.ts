import type { ExactKeys } from '../space/exact-keys.ts';

/** Learns which fields of contexts or messages the conditions of a model read. Variants that agree in them look the same. */
export class ReadFields<T> {
  /** Grows whenever a condition reads something new. */
  version = 0;
  readonly #keyOfParts: (parts: readonly unknown[]) => string;
  readonly #recordOf: (variant: T) => object;
  readonly #fields = new Set<string | symbol>();
  #areKeysRead = false;
  readonly #distinct = new Map<readonly T[], readonly object[]>();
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

  constructor(keys: ExactKeys, recordOf: (variant: T) => object) {
    this.#keyOfParts = keys.reader();
    this.#recordOf = recordOf;
  }

  /** Returns the records of the variants that differ in what was read so far. Further reads of them are noticed. */
  distinct(variants: readonly T[]): readonly object[] {
    const known = this.#distinct.get(variants);
    if (known) return known;
    const all = variants.map(this.#recordOf);
    const different = all.length > 1 ? [...new Map(all.map((each) => [this.#keyOf(each), each])).values()] : all;
    const records = different.length === all.length ? all : different.map((each) => new Proxy(each, this.#handler));
    this.#distinct.set(variants, records);
    return records;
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
    this.#distinct.clear();
  }
}
