import {
  holdsCredential,
  isCredentialField,
  isReplacedEvenIfEmpty,
  isSecretHeader,
  LABEL_FIELDS,
} from './credentials.ts';
import { withoutCredentials } from './credentials-in-text.ts';
import { type FieldReader, isMarkedField, secretsOfEvent } from './secret-marks.ts';
import { SecretNames } from './secret-names.ts';

/**
 * Why a value is secret.
 * `named`: a name in `redact` or a protocol's mark hides the whole value.
 * `credential`: its name suggests a credential, so its texts and numbers are secret.
 */
export type Secrecy = 'named' | 'credential';

/** The keys and indexes that lead to the object or list which holds a value. */
export type SecretPath = readonly (string | number)[];

const NONE: readonly string[] = [];
const MAX_PLAIN_NAMES = 4_096;
const MAX_PLAIN_LENGTH = 64;

const byOption = new WeakMap<readonly string[], { readonly length: number; readonly policy: SecretPolicy }>();

/** It is created on demand, so that a bundler can drop the class. */
let savedTraces: SecretPolicy | undefined;

/**
 * Decides what is secret, for all of Synod's output. An encoder walks its values in its own way, and asks the policy
 * about each field, item, key and text.
 */
export class SecretPolicy {
  readonly #names: SecretNames | undefined;
  readonly #marks: readonly string[];
  /** The names that no rule concerns. A lookup is faster than the rules. */
  readonly #plainNames: Set<string>;

  private constructor(names: SecretNames | undefined, marks = NONE, plainNames = new Set<string>()) {
    this.#names = names;
    this.#marks = marks;
    this.#plainNames = plainNames;
  }

  /**
   * The rules for opening a saved trace, which are those of the traces of 0.5.0. They know no flat lists of headers,
   * and no marks. So a trace of 0.5.0 or later opens as it was written, whatever protocols are loaded.
   */
  static ofSavedTraces(): SecretPolicy {
    savedTraces ??= new SecretPolicy(undefined);
    return savedTraces;
  }

  /** The built-in rules, with the names, paths and exemptions of an option `redact`. */
  static of(redact = NONE): SecretPolicy {
    const names = redact.length > 0 ? redact : NONE;
    const known = byOption.get(names);
    // An app may add a name to its list later.
    if (known?.length === names.length) return known.policy;
    const policy = new SecretPolicy(names === NONE ? undefined : new SecretNames(names));
    byOption.set(names, { length: names.length, policy });
    return policy;
  }

  /** Adds the fields that a protocol marks as secret. */
  withMarks(marks: readonly string[] = NONE): SecretPolicy {
    return marks.length === 0 ? this : new SecretPolicy(this.#names, [...this.#marks, ...marks], this.#plainNames);
  }

  /** The policy for all that an object holds. A message adds the marked fields of its type. */
  within(holder: object, read?: FieldReader): SecretPolicy {
    return this === savedTraces ? this : this.withMarks(secretsOfEvent(holder, read));
  }

  /** Says whether and why a field, a map's entry or an array's item is secret. An empty value is never `named`. */
  secrecyOf(above: SecretPath, holder: object, key: string | number, value: unknown): Secrecy | undefined {
    if (Array.isArray(holder) && Number(key) >= 0) return this.#ofItem(above, holder, Number(key), value);
    return this.#ofField(above, holder, String(key), value);
  }

  /** Whether a whole value is replaced. Flags, empty values and fencing tokens are no credentials. */
  hides(above: SecretPath, holder: object, key: string | number, value: unknown): boolean {
    const secrecy = this.secrecyOf(above, holder, key, value);
    return secrecy === 'credential' ? holdsCredential(String(key), value) : secrecy === 'named';
  }

  /** As `hides`, for the format of traces, which also has a placeholder for some flags and empty values. */
  hidesInTrace(above: SecretPath, holder: object, key: string | number, value: unknown): boolean {
    const secrecy = this.secrecyOf(above, holder, key, value);
    if (secrecy !== 'credential') return secrecy === 'named';
    return holdsCredential(String(key), value) || isReplacedEvenIfEmpty(key, value);
  }

  /** Replaces the secrets within a text, such as a URL or a body of JSON. `found` receives each of them. */
  text(text: string, found?: (secret: string) => void): string {
    return withoutCredentials(text, { names: this.#names?.endsPath, found, isSavedTrace: this === savedTraces });
  }

  /** Replaces the secrets within an object's key. The key's position keeps it distinct. */
  key(key: string, position: number): string {
    const shown = this.#isPlainName(key) ? key : this.text(key);
    return shown === key ? key : `${shown} #${position + 1}`;
  }

  /** Whether a word of source code may name a secret field. `eventType` may make `value` one. */
  isSecretWord(word: string, eventType = ''): boolean {
    if (isCredentialField({ type: eventType }, word, '') || this.#names?.mentions(word)) return true;
    return word === 'value' && this.#names?.endsPath(eventType) === true;
  }

  #ofField(above: SecretPath, holder: object, key: string, value: unknown): Secrecy | undefined {
    if (isMarkedField(this.#marks, key, value)) return 'named';
    if (this.#isPlainName(key)) return undefined;
    if ((value ?? '') !== '' && this.#isNamed(above, holder, key)) return 'named';
    const isCredential = isCredentialField(holder, key, value, this === savedTraces);
    return isCredential && !this.#isExempt(above, key) ? 'credential' : undefined;
  }

  /** An item may have its name before it: in a list of `[name, value]` entries, or in a flat list of headers. */
  #ofItem(above: SecretPath, list: readonly unknown[], at: number, value: unknown): Secrecy | undefined {
    if (this.#names?.hasIndex(at) && (value ?? '') !== '') return 'named';
    // Reading the descriptor runs no getter.
    const name: unknown = at % 2 === 1 && Object.getOwnPropertyDescriptor(list, at - 1)?.value;
    if (typeof name !== 'string') return undefined;
    const isEntry = list.length === 2 && Number(above.at(-1)) >= 0;
    if (this === savedTraces)
      return isEntry && typeof value === 'string' ? this.#ofField(above, list, name, value) : undefined;
    const secrecy =
      isEntry || /headers$/i.test(String(above.at(-1))) ? this.#ofField(above, list, name, value) : undefined;
    if (secrecy || typeof value !== 'string' || value === '' || !isSecretHeader(name)) return secrecy;
    return isEntry && this.#isExempt(above, name) ? undefined : 'credential';
  }

  /** A label names the field `value` beside it, as in `{ name: 'iban', value }`. */
  #isNamed(above: SecretPath, holder: object, key: string): boolean {
    const names = this.#names;
    if (!names) return false;
    const labels =
      key === 'value' ? LABEL_FIELDS.map((field) => Object.getOwnPropertyDescriptor(holder, field)?.value) : NONE;
    return [key, ...labels].some((name) => typeof name === 'string' && names.hides(above, name));
  }

  #isExempt(above: SecretPath, key: string): boolean {
    return this.#names?.exempts(above, key) === true;
  }

  #isPlainName(name: string): boolean {
    if (this.#plainNames.has(name)) return true;
    // These two depend on the fields beside them.
    if (name === 'value' || name === 'pass' || name.length > MAX_PLAIN_LENGTH) return false;
    if (isCredentialField({}, name, '') || this.#names?.endsPath(name) || this.text(name) !== name) return false;
    if (this.#plainNames.size >= MAX_PLAIN_NAMES) this.#plainNames.clear();
    this.#plainNames.add(name);
    return true;
  }
}
