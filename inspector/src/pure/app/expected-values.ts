import { isObject, SECRET_PLACEHOLDER, SourceCode } from '@synod/protocol/internal';
import { entryCode, idsIn, looksGenerated, looksRandom, mayVary, placesIn } from './generated-values.ts';
import { TYPED_ARRAY } from './value-code.ts';
import {
  decodeFieldName,
  decodeWith,
  isOmittedRest,
  isTaggedValue,
  SNAPSHOT_FIELDS,
  type TaggedValue,
} from './values.ts';

const matcher = (name: string, ...args: unknown[]) => new SourceCode(`expect.${name}`, args);

/** Where the values of a run come from. */
interface Origins {
  /** The strings and numbers that the test passes in. */
  readonly given: ReadonlySet<unknown>;
  /** The actors' first contexts. A module may compute them once, so a second replay cannot tell what varies in them. */
  readonly initial: readonly unknown[];
  /** The fields of `snapshot.context` that the test does not check. */
  readonly unchecked: object;
}

/** Converts recorded values to arguments of `toEqual`, with matchers for what was not recorded or may vary. */
export class ExpectedValues {
  /** Whether a value uses the matcher of `replayTwice`. */
  needsSecondReplay = false;
  readonly #origins: Origins;
  readonly #ids: ReadonlyMap<unknown, string>;
  readonly #initial: ReadonlySet<unknown>;

  constructor(origins: Origins) {
    this.#origins = origins;
    this.#ids = idsIn(origins.unchecked, 'snapshot.context');
    this.#initial = new Set(Array.from(placesIn(origins.initial, ''), ([value]) => value));
  }

  /** `code` reads the value in the test, and `field` is the name of the nearest field that holds it. */
  of(value: unknown, code: string, field: string): unknown {
    if (Array.isArray(value)) {
      const items = value
        .filter((item) => !isOmittedRest(item))
        .map((item, at) => this.of(item, `${code}[${at}]`, field));
      return items.length === value.length ? items : matcher('objectContaining', { ...items, length: lengthOf(value) });
    }
    if (isTaggedValue(value)) return this.#tagged(value, code, field);
    return isObject(value) ? this.#object(value, code) : this.#leaf(value, value, field);
  }

  #object(value: object, code: string): unknown {
    const all = Object.entries(value);
    const entries = all
      .filter(([, inner]) => !isOmittedRest(inner))
      .map(([key, inner], at) => {
        const name = decodeFieldName(key);
        const isGenerated = looksGenerated(name) && !this.#origins.given.has(name);
        const expected = this.of(inner, entryCode(code, name, at), name);
        return [isGenerated ? new SourceCode(`Object.keys(${code})[${at}]`) : name, expected] as const;
      });
    const fields = entries.some(([key]) => key instanceof SourceCode)
      ? new SourceCode('Object.fromEntries', [entries])
      : Object.fromEntries(entries);
    const isPartial = entries.length < all.length || Object.keys(value).join() === SNAPSHOT_FIELDS.join();
    return isPartial ? matcher('objectContaining', fields) : fields;
  }

  #tagged(value: TaggedValue, code: string, field: string): unknown {
    const anything = () => matcher('anything');
    const plain = (each: unknown): unknown => decodeWith(each, plain, anything);
    if ('custom' in value) return anything();
    // The message of an error may depend on the JavaScript engine, unless the test passes it in.
    if (value.$ === 'error') {
      const { name, message } = value;
      return matcher('objectContaining', { name, ...(this.#origins.given.has(message) && { message }) });
    }
    if (value.$ === 'date' || value.$ === 'url') return this.#leaf(value.text, plain(value), field);
    if (value.$ !== 'map' && value.$ !== 'list') return plain(value);
    const items = value.$ === 'map' ? value.entries : value.items;
    const isKeyed = value.$ === 'map' || value.name === 'Set';
    if (!isKeyed)
      return TYPED_ARRAY.test(value.name) ? matcher('objectContaining', { length: lengthOf(items) }) : anything();
    if (items.some(isOmittedRest)) return matcher('objectContaining', { size: lengthOf(items) });
    return decodeWith(value, (parts) => this.of(parts, `[...${code}]`, field), anything);
  }

  #leaf(recorded: unknown, value: unknown, field: string): unknown {
    if (typeof recorded === 'string' && recorded.includes(SECRET_PLACEHOLDER)) return matcher('anything');
    if (this.#origins.given.has(recorded) || !mayVary(recorded, field)) return value;
    // A copy of an id must be the same id.
    const place = looksRandom(value) && this.#ids.get(value);
    if (place) return new SourceCode(place);
    if (this.#initial.has(recorded) && (looksGenerated(recorded) || /^0\.\d{10}/.test(String(recorded))))
      return matcher('any', new SourceCode(Object(value).constructor.name));
    this.needsSecondReplay = true;
    return new SourceCode('recorded', [value]);
  }
}

/** The length of a list, including its omitted rest. */
const lengthOf = (items: readonly unknown[]): number =>
  items.reduce<number>((sum, item) => sum + (isOmittedRest(item) ? Object(item).count : 1), 0);
