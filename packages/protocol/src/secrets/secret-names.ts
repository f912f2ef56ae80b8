import { LABEL_FIELDS } from './credentials.ts';

/** A value moves between these parts of a record, so a path applies to all of them. */
const ROOT = /^(context|event|input|output|by)\.(?=.)/;
const MAX_KNOWN_KEYS = 4_096;
const MAX_KNOWN_LENGTH = 64;

const partsOf = (name: string): string[] =>
  name
    .toLowerCase()
    .split(/[.[\]]/)
    .map((part) => part.replace(/[-_ ]/g, '') || part)
    .filter((part) => part !== '');

const matches = (part: string, name: string): boolean => part.endsWith(name) || part.endsWith(`${name}s`);

/** Levels may lie between the parts of a path, so it needs no indexes or wildcards. */
const pathOf = (name: string): string[] =>
  partsOf(name.replace(ROOT, '')).filter((part, _, all) => all.length === 1 || !/^(\*+|\d+)$/.test(part));

/** Whether a name in `redact` exempts a field from the built-in names. */
export const isExemption = (name: string): boolean => name.startsWith('!');

const byOption = new WeakMap<readonly string[], SecretNames>();

/** Matches the names and paths in the option `redact` of entities. */
export class SecretNames {
  readonly #paths: readonly (readonly string[])[];
  readonly #exemptions: readonly (readonly string[])[];
  readonly #knownKeys = new Map<string, boolean>();

  private constructor(names: readonly string[]) {
    const hidden = names.filter((name) => !isExemption(name));
    this.#paths = hidden.map(pathOf).filter((path) => path.length > 0);
    this.#exemptions = names.filter(isExemption).map((name) => pathOf(name.slice(1)));
  }

  static of(names: readonly string[]): SecretNames | undefined {
    if (names.length === 0) return undefined;
    if (!byOption.has(names)) byOption.set(names, new SecretNames(names));
    return byOption.get(names);
  }

  /** Whether a key matches the last part of a path. */
  readonly endsPath = (key: string): boolean => {
    const known = this.#knownKeys.get(key);
    if (known !== undefined) return known;
    const isEnd = partsOf(key).some((part) => this.#paths.some((path) => matches(part, path.at(-1) as string)));
    if (this.#knownKeys.size >= MAX_KNOWN_KEYS) this.#knownKeys.clear();
    if (key.length <= MAX_KNOWN_LENGTH) this.#knownKeys.set(key, isEnd);
    return isEnd;
  };

  /** Whether the field `key` is secret below the fields `above`. */
  hides(above: readonly string[], key: string): boolean {
    if (!this.endsPath(key)) return false;
    const parts = [...above, key].flatMap(partsOf);
    return this.#paths.some((path) => {
      let found = 0;
      return parts.some((part) => matches(part, path[found] as string) && ++found === path.length);
    });
  }

  /** Whether a key is the last part of an exemption. */
  readonly mayExempt = (key: string): boolean => this.#exemptions.some((path) => path.at(-1) === partsOf(key).at(-1));

  /** Whether the field at the end of `keys` is exempt. Only whole names match, and only indexes may separate them. */
  exempts(keys: readonly string[]): boolean {
    if (this.#exemptions.length === 0) return false;
    const parts = keys.flatMap(partsOf).filter((part) => !/^\d+$/.test(part));
    return this.#exemptions.some((path) => parts.slice(-path.length).join('.') === path.join('.'));
  }

  /** Whether a label makes the field `value` secret, as in `{ name: 'iban', value }`. */
  hidesValueOf(above: readonly string[], holder: object): boolean {
    return LABEL_FIELDS.some((field) => {
      const label: unknown = Object.getOwnPropertyDescriptor(holder, field)?.value;
      return typeof label === 'string' && this.hides(above, label);
    });
  }
}
