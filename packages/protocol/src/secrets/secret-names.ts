import { SynodError } from '@synod/statechart/internal';

/** A value moves between these parts of a record, so a path applies to all of them. `$.` begins a JSONPath. */
const ROOT = /^(\$\.(?=.))?((context|event|input|output|by)\.(?=.))?/;
const MAX_KNOWN_KEYS = 4_096;
const MAX_KNOWN_LENGTH = 64;

/** Splits a name or a path, such as `user.cards[0].iban`. */
export const splitPath = (path: string): string[] => path.split(/[.[\]]/).filter((part) => part !== '');

const partsOf = (name: string | number): string[] =>
  splitPath(String(name).toLowerCase()).map((part) => part.replace(/[-_ ]/g, '') || part);

const matches = (part: string, name: string): boolean => part.endsWith(name) || part.endsWith(`${name}s`);

/** Levels may lie between the parts of a path, so it needs no indexes or wildcards. */
const pathOf = (name: string): string[] =>
  partsOf(name.replace(ROOT, '')).filter((part, _, all) => all.length === 1 || !/^(\*+|\d+)$/.test(part));

/** Whether a name in `redact` exempts a field from the built-in names. */
export const isExemption = (name: string): boolean => name.startsWith('!');

/** The signs of a list, a pattern or a quotation. Other signs occur in real names, as in `@id` or `first name`. */
const MALFORMED_PART = /[,;|*^"]|^'/;

/** Refuses a list or a pattern in place of one name or path. @throws SynodError `OPTION_INVALID`. */
export function checkRedact(names: readonly string[]): void {
  for (const name of names) {
    const path = pathOf(name.replace(/^!/, ''));
    if (path.length > 0 ? path.some((part) => MALFORMED_PART.test(part)) : /[*!]/.test(name))
      throw new SynodError(
        'OPTION_INVALID',
        `The item ${JSON.stringify(name)} of redact hides nothing; give each field as its own name or path, such as "iban" or "user.iban".`,
      );
  }
}

/** Matches the names and paths in an option `redact`, for `SecretPolicy`. */
export class SecretNames {
  /** Each name also hides the field that has exactly this name, even if it looks like a path or an exemption. */
  readonly #literal: ReadonlySet<string>;
  readonly #words: ReadonlySet<string>;
  readonly #indexes: readonly number[];
  readonly #paths: readonly (readonly string[])[];
  readonly #exemptions: readonly (readonly string[])[];
  readonly #knownKeys = new Map<string, boolean>();

  constructor(names: readonly string[]) {
    const hidden = names.filter((name) => !isExemption(name));
    this.#literal = new Set(names);
    this.#words = new Set(hidden.flatMap((name) => name.match(/[\p{L}\d_$-]+/gu) ?? []));
    this.#indexes = names.filter((name) => /^\d+$/.test(name)).map(Number);
    this.#paths = hidden.map(pathOf).filter((path) => path.length > 0);
    this.#exemptions = names.filter(isExemption).map((name) => pathOf(name.slice(1)));
  }

  /** Whether a key matches the last part of a path. */
  readonly endsPath = (key: string): boolean => {
    const known = this.#knownKeys.get(key);
    if (known !== undefined) return known;
    const isEnd =
      this.#isLiteral(key) ||
      partsOf(key).some((part) => this.#paths.some((path) => matches(part, path.at(-1) as string)));
    if (this.#knownKeys.size >= MAX_KNOWN_KEYS) this.#knownKeys.clear();
    if (key.length <= MAX_KNOWN_LENGTH) this.#knownKeys.set(key, isEnd);
    return isEnd;
  };

  /** Whether the field `key` is secret below the fields `above`. */
  hides(above: readonly (string | number)[], key: string): boolean {
    if (!this.endsPath(key)) return false;
    if (this.#isLiteral(key)) return true;
    const parts = [...above, key].flatMap(partsOf);
    return this.#paths.some((path) => {
      let found = 0;
      return parts.some((part) => matches(part, path[found] as string) && ++found === path.length);
    });
  }

  /** Whether a name is the index of an item. */
  hasIndex(at: number): boolean {
    return this.#indexes.includes(at);
  }

  /** Whether a word matches the end of a path, or is any word of a name. */
  mentions(word: string): boolean {
    return this.#words.has(word) || this.endsPath(word);
  }

  /** Whether the field `key` is exempt. Only whole names match, and only indexes may separate them. */
  exempts(above: readonly (string | number)[], key: string): boolean {
    if (this.#exemptions.length === 0) return false;
    const parts = [...above, key].flatMap(partsOf).filter((part) => !/^\d+$/.test(part));
    return this.#exemptions.some((path) => parts.slice(-path.length).join('.') === path.join('.'));
  }

  /** A form's field may have its name in brackets, as in `user[email]`. */
  #isLiteral(key: string): boolean {
    return this.#literal.has(key) || (key.includes('[') && key.split(/[[\]]+/).some((part) => this.#literal.has(part)));
  }
}
