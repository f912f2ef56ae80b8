import { isError, isMap, isPlainObject, isSet } from '@synod/statechart/internal';
import { RESERVED, StorageEncoder } from '@synod/statechart/internal/host';
import { withoutLoggedSecrets } from '#platform';

/** A stored value has up to 400 levels, and a message puts a few around it. */
const MAX_DEPTH = 396;

const OMITTED = Symbol();

/** Copies the parts of values that a message can hold, and lists the others. */
export class SendableParts {
  /** The paths of the omitted parts. They have no keys of Maps, which may be secret. */
  readonly omitted: string[] = [];
  readonly #encoder = new StorageEncoder('', () => undefined, { omitsTraits: true });
  /** The objects that enclose the current one. */
  readonly #around = new Set<object>();
  readonly #omitsErrors: boolean;

  constructor(omitsErrors: boolean) {
    this.#omitsErrors = omitsErrors;
  }

  /** An omitted item of a list becomes `undefined`. */
  of(value: unknown, place: string): unknown {
    const copy = this.#part(value, place);
    return copy === OMITTED ? undefined : copy;
  }

  #part(value: unknown, place: string): unknown {
    if (typeof value === 'function' || typeof value === 'symbol') return this.#omit(place);
    if (typeof value !== 'object' || value === null) return value;
    if (this.#around.has(value) || this.#around.size >= MAX_DEPTH) return this.#omit(place);
    this.#around.add(value);
    const copy = this.#object(value, place);
    this.#around.delete(value);
    return copy;
  }

  #object(value: object, place: string): unknown {
    const parts = (items: Iterable<unknown>) => Array.from(items, (item, at) => this.#part(item, `${place}[${at}]`));
    if (Array.isArray(value)) return parts(value).map((item) => (item === OMITTED ? undefined : item));
    if (isSet(value)) return new Set(parts(value).filter((item) => item !== OMITTED));
    if (isMap(value)) {
      const items = parts(value.values());
      const entries = parts(value.keys()).map((key, at) => [key, items[at]] as const);
      return new Map(entries.filter((entry) => !entry.includes(OMITTED)));
    }
    if (isPlainObject(value)) return this.#fields(value, place);
    if (isError(value) && this.#omitsErrors) return this.#omit(place);
    // The error of a library often holds the credentials of its request.
    const shown = isError(value) ? withoutLoggedSecrets({ text: '', error: value }).error : value;
    return this.#encoder.ifStorable(shown, this.#around.size + 2) === undefined ? this.#omit(place) : shown;
  }

  #fields(value: object, place: string): object {
    const fields: Record<string, unknown> = {};
    for (const [key, inner] of Object.entries(value)) {
      const copy = RESERVED.has(key) ? this.#omit(`${place}.${key}`) : this.#part(inner, `${place}.${key}`);
      if (copy !== OMITTED) fields[key] = copy;
    }
    return fields;
  }

  #omit(place: string): typeof OMITTED {
    this.omitted.push(place);
    return OMITTED;
  }
}
