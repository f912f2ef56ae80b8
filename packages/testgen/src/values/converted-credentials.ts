import {
  percentEncodedForms,
  quotationPattern,
  SECRET_PLACEHOLDER,
  SecretCopies,
  SecretPolicy,
} from '@synod/protocol/internal/secrets';
import { isPlainObject } from '@synod/protocol/internal/values';
import { isError, isMap } from '@synod/statechart/internal';
import { asRecord } from './as-record.ts';
import { encodeStorable, type Leaf } from './case-values.ts';
import { DerivedCredential, fingerprintOf } from './derived-credential.ts';
import { isData } from './equality.ts';
import { hasAnything } from './instance.ts';

/** The fields of a step that have what the machine made. The other fields are names, or are passed to the machine. */
export const OBSERVED_FIELDS = new Set(['context', 'result', 'actions', 'emitted', 'told', 'actors', 'children']);

const IN_STEP = String.raw`^(run\.)?(steps\.\d+\.|(children|actors|told)\.\d+\.)?`;
const NAMES =
  'state|status|done|fail|relay|next|to|fire|of|effect|on|from|crash|restart|overdue|path|property|kind|command';

/** The places in a test that name a state, an event, an action or an actor. A weak password may equal such a name. */
export const NAMING_PLACE = new RegExp(String.raw`${IN_STEP}((${NAMES})(\.|$)|actions\.\d+$)|\.type$`);

/** The last key of a path that is not an index. */
export const nameAt = (path: readonly string[]): string => path.findLast((key) => /\D/.test(key)) ?? '';

/** Stands for a converted credential that a test cannot compare. */
export const CONVERTED: object = Object.freeze({ converted: true });

/**
 * Returns what to expect in place of a converted credential, or undefined if it may differ in each run.
 * `hide` replaces the secrets within a text.
 */
export function derivedOf(value: unknown, hide: (text: string) => string): DerivedCredential | undefined {
  if (!isData(value) || hasAnything(value)) return undefined;
  const text = isError(value) ? value.message : value instanceof URL ? value.href : value;
  return new DerivedCredential(typeof text === 'string' ? hide(text) : SECRET_PLACEHOLDER, fingerprintOf(value));
}

/** A shorter text would be a part of many others by chance. */
const MIN_PART = 8;

/**
 * The secret values that a machine made itself. Each may be a credential of the cases in another form, and no reference
 * can express it.
 */
export class ConvertedCredentials {
  /** The values that were passed to the machine before it showed them. */
  readonly #given = new Set<Leaf>();
  /** The other secret values, each with the names of the secret fields that held it. */
  readonly #made = new Map<Leaf, Set<string>>();
  #pattern = quotationPattern([]);
  #hasEncoded = false;
  #withoutReferences: ((text: string) => string) | undefined;

  noteGiven(leaf: Leaf): void {
    if (this.#given.has(leaf) || this.#made.has(leaf)) return;
    const quotes = (made: Leaf) => String(made).length >= MIN_PART && String(leaf).includes(String(made));
    if (![...this.#made.keys()].some(quotes)) this.#given.add(leaf);
  }

  /** `field` is undefined for a text that only contains a secret. */
  noteMade(leaf: Leaf, field: string | undefined): void {
    if (this.#given.has(leaf)) return;
    const fields = this.#made.get(leaf) ?? new Set();
    this.#made.set(leaf, field === undefined ? fields : fields.add(field));
  }

  /** Without this call, no value counts. `withoutReferences` hides the `credentials` of the cases within a text. */
  update(credentials: readonly string[], withoutReferences: (text: string) => string): void {
    this.#withoutReferences = withoutReferences;
    const texts = [...this.#made].flatMap(([leaf, fields]) => {
      if (typeof leaf !== 'string' || fields.size === 0) return [];
      // The copies have a header's value without its scheme, such as `Bearer`.
      const copies = new SecretCopies();
      copies.add(leaf);
      return copies.texts.filter((text) => !this.#given.has(text)).map(withoutReferences);
    });
    const encoded = [...credentials, ...texts].flatMap(percentEncodedForms).map(withoutReferences);
    this.#pattern = quotationPattern([...texts, ...encoded]);
    this.#hasEncoded = encoded.length > 0;
  }

  /** Replaces the converted credentials within a message. */
  message(text: string, placeholder: string): string {
    return text.replace(this.#pattern, placeholder);
  }

  /** Copies a value, with the result of `standIn` for each part that has a converted credential. */
  replace(value: unknown, place: string, standIn: (part: unknown, place: string) => unknown): unknown {
    if (!this.#withoutReferences || (this.#made.size === 0 && !this.#hasEncoded)) return value;
    const inner = (part: unknown, key: unknown) => this.replace(part, `${place}.${String(key)}`, standIn);
    if (!this.#isWithin(encodeStorable(value), place)) return value;
    if (Array.isArray(value)) return value.map(inner);
    if (isMap(value) && !this.#isWithin(encodeStorable([...value.keys()]), place))
      return new Map([...value].map(([key, part]) => [key, inner(part, key)]));
    if (isPlainObject(value) && !Object.keys(value).some((key) => this.#isInKey(key)))
      return Object.fromEntries(Object.entries(value).map(([key, part]) => [key, inner(part, key)]));
    return standIn(value, place);
  }

  #isWithin(json: unknown, place: string): boolean {
    if (typeof json === 'number') return this.#made.get(json)?.has(nameAt(place.split('.'))) === true;
    if (typeof json === 'string') return !NAMING_PLACE.test(place) && this.#isIn(json);
    return Object.entries(asRecord(json)).some(
      ([key, part]) => this.#isInKey(key) || this.#isWithin(part, `${place}.${key}`),
    );
  }

  /** A key counts only if it cannot be the name of a field. */
  #isInKey(key: string): boolean {
    return new SecretCopies([key]).name(key) !== key && this.#isIn(key);
  }

  #isIn(text: string): boolean {
    if (this.#given.has(text)) return false;
    const rest = this.#withoutReferences?.(text) ?? '';
    return rest.search(this.#pattern) >= 0 || SecretPolicy.of().text(rest) !== rest;
  }
}
