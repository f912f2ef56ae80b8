import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { isObject, SourceCode, sourceOf } from '@synod/protocol/internal/values';
import { temporalTypeOf } from '@synod/statechart/internal';
import {
  entryCode,
  fieldCode,
  idsIn,
  looksGenerated,
  looksRandom,
  mayVary,
  placesIn,
  RANDOM_UUID,
} from './generated-values.ts';
import { lostPartOf } from './resend.ts';
import { TYPED_ARRAY, webClassOf } from './value-code.ts';
import {
  decodeFieldName,
  decodeWith,
  isOmittedRest,
  isTaggedValue,
  SNAPSHOT_FIELDS,
  type TaggedValue,
} from './values.ts';

const matcher = (name: string, ...args: unknown[]) => new SourceCode(`expect.${name}`, args);

/** The fields in which Firefox and Safari keep an error's position. */
const POSITION_FIELD = /^(fileName|lineNumber|columnNumber|line|column|sourceURL)$/;

/** The code that reads an input or an output. A copy of a hidden value in it is recorded without its kind. */
const PASSED_VALUE = /\b(snapshot\.output|effects\.inputs)\b/;

/** Where the values of a run come from. */
interface Origins {
  /** The strings and numbers that the test passes in. */
  readonly given: Pick<ReadonlySet<unknown>, 'has'>;
  /** The actors' first contexts. A module may compute them once, so a second replay cannot tell what varies in them. */
  readonly initial: readonly unknown[];
  /** The fields of `snapshot.context` that the test does not check. */
  readonly unchecked: object;
  /** Whether the machine's module is known, so that the test can load it a second time. */
  readonly canReload: boolean;
  /** The fields in which a hidden value may be other than a text. Undefined if it may be anything, or empty. */
  readonly nonTextFields: Pick<ReadonlySet<string>, 'has'> | undefined;
}

const ALL = { has: () => true };

/** The origins of a run in which no value varies. */
const ALL_GIVEN: Origins = { given: ALL, initial: [], unchecked: {}, canReload: false, nonTextFields: ALL };

/** Converts recorded values to arguments of `toEqual`, with matchers for what was not recorded or may vary. */
export class ExpectedValues {
  /** Whether a value uses the matcher of `replayTwice`. */
  needsSecondReplay = false;
  /** Whether only a second load of the module tells a constant from a value that the module draws once. */
  needsReload = false;
  /** The statements that check what `toEqual` cannot compare within a value. */
  readonly extraChecks: string[] = [];
  readonly #origins: Origins;
  readonly #ids: ReadonlyMap<unknown, string>;
  readonly #initial: ReadonlySet<unknown>;

  constructor(origins = ALL_GIVEN) {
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
    return isObject(value) ? this.#object(value, code) : this.#leaf(value, value, code, field);
  }

  #object(value: object, code: string): unknown {
    const all = Object.entries(value);
    const entries = all
      .filter(([, inner]) => !isOmittedRest(inner))
      .map(([key, inner], at) => {
        const name = decodeFieldName(key);
        const isGenerated =
          name.includes(SECRET_PLACEHOLDER) || (looksGenerated(name) && !this.#origins.given.has(name));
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
    const webClass = webClassOf(value);
    if (webClass && value.$ === 'map') {
      const entries = this.of(value.entries, `[...${code}]`, field);
      this.extraChecks.push(`expect([...${code}]).toEqual(${sourceOf(entries, 0, 40)});`);
      return matcher('any', new SourceCode(webClass));
    }
    if ('custom' in value) return anything();
    if (value.$ === 'error') return this.#error(value, code);
    if (value.$ === 'date' || value.$ === 'temporal' || value.$ === 'url')
      return this.#leaf(value.text, plain(value), code, field);
    if (value.$ !== 'map' && value.$ !== 'list') return plain(value);
    const items = value.$ === 'map' ? value.entries : value.items;
    const isKeyed = value.$ === 'map' || value.name === 'Set';
    if (!isKeyed) return TYPED_ARRAY.test(value.name) ? this.#typedArray(value.name, value.items) : anything();
    if (items.some(isOmittedRest)) return matcher('objectContaining', { size: lengthOf(items) });
    const parts = this.of(items, `[...${code}]`, field) as unknown[];
    if (parts.length > 1) this.#checkOrder(parts, code, value.$ === 'map');
    return decodeWith(value, () => parts, anything);
  }

  /** `toEqual` ignores the order of a set or map. */
  #checkOrder(parts: readonly unknown[], code: string, isMap: boolean): void {
    const keys = isMap ? parts.map((entry) => Object(entry)[0]) : parts;
    this.extraChecks.push(`expect([...${code}${isMap ? '.keys()' : ''}]).toEqual(${sourceOf(keys, 0, 40)});`);
  }

  #error({ name, message, fields }: TaggedValue & { $: 'error' }, code: string): unknown {
    const own = Object.entries(fields)
      .filter(([key, inner]) => !POSITION_FIELD.test(key) && Object(inner).$ !== 'more')
      .map(([key, inner]) => [decodeFieldName(key), this.of(inner, fieldCode(code, decodeFieldName(key)), key)]);
    // The message may depend on the JavaScript engine, unless the test passes it in.
    const known = this.#origins.given.has(message) && { message };
    return matcher('objectContaining', { name, ...known, ...Object.fromEntries(own) });
  }

  #typedArray(name: string, items: readonly unknown[]): unknown {
    if (lostPartOf(items)) return matcher('objectContaining', { length: lengthOf(items) });
    const array = new SourceCode(`new ${name}`, [items.map((item) => decodeWith(item, String, String))]);
    return this.#origins === ALL_GIVEN ? array : this.#recorded(array, true);
  }

  #recorded(value: unknown, mayBeDrawnOnce: boolean): SourceCode {
    this.needsSecondReplay = true;
    this.needsReload ||= mayBeDrawnOnce && this.#origins.canReload;
    return new SourceCode('recorded', [value]);
  }

  /** A replay passes in each hidden value as a text, so a value of another kind may also be a text there. */
  #hidden(value: unknown, code: string, field: string): unknown {
    const { nonTextFields } = this.#origins;
    if (!nonTextFields) return matcher('anything');
    const isKnown = /\D/.test(field) && !field.includes(SECRET_PLACEHOLDER) && !PASSED_VALUE.test(code);
    if (isKnown && typeof value === 'string' && !nonTextFields.has(field)) return matcher('stringMatching', /./s);
    return matcher('toSatisfy', new SourceCode(`(value) => (value ?? '') !== ''`));
  }

  #leaf(recorded: unknown, value: unknown, code: string, field: string): unknown {
    if (typeof recorded === 'string' && recorded.includes(SECRET_PLACEHOLDER)) return this.#hidden(value, code, field);
    if (this.#origins.given.has(recorded) || !mayVary(recorded, field)) return value;
    // A copy of an id must be the same id.
    const place = looksRandom(value) && this.#ids.get(value);
    if (place) return new SourceCode(place);
    const isInitial = this.#initial.has(recorded);
    const isFraction = isInitial && /^0\.\d{10}/.test(String(recorded));
    if (this.#origins.canReload && (isFraction || String(recorded).match(RANDOM_UUID)))
      return this.#recorded(value, true);
    if (isFraction || (isInitial && looksGenerated(recorded)))
      return matcher(
        'any',
        new SourceCode(temporalTypeOf(value) ? `Temporal.${temporalTypeOf(value)}` : Object(value).constructor.name),
      );
    return this.#recorded(value, false);
  }
}

/** The length of a list, including its omitted rest. */
const lengthOf = (items: readonly unknown[]): number =>
  items.reduce<number>((sum, item) => sum + (isOmittedRest(item) ? Object(item).count : 1), 0);
