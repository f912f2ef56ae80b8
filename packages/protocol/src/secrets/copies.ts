import { isMap, isSet, unlessThrown } from '@synod/statechart/internal';
import { SECRET_PLACEHOLDER } from './credentials.ts';

/** A shorter text would be a part of many others by chance. */
const MIN_PART = 8;
/** A shorter text would be a word of many others by chance. */
const MIN_WORD = 3;
/** Each text is searched for at most this many secrets of each kind. */
const MAX_SOUGHT = 32;

const SCHEME = /^(Bearer|Basic|Token) +(?=.{8})/i;
/** A weak password may equal the name of a field or a state. */
const PLAIN_WORD = /^[a-z_]{1,19}$/i;

/** Returns the values that an object or a collection holds. */
type PartsOf = (holder: object) => Iterable<unknown>;

const valuesOf: PartsOf = (holder) => (isMap(holder) || isSet(holder) ? holder.values() : Object.values(holder));

const longestFirst = (texts: Iterable<string>): string[] => [...new Set(texts)].sort((a, b) => b.length - a.length);

/** The other forms of a text in a URL and in a form's body. A short text has none. */
export function percentEncodedForms(text: string): string[] {
  if (text.length < MIN_PART) return [];
  const forms = [
    unlessThrown(() => encodeURIComponent(text)) ?? text,
    String(new URLSearchParams({ v: text })).slice(2),
  ];
  return forms.filter((form) => form !== text);
}

/** The forms in which a secret is sought: as it is, without a scheme such as `Bearer`, and percent-encoded. */
export function soughtFormsOf(secret: string): readonly string[] {
  if (/^[\w.-]*$/.test(secret)) return [secret];
  const bare = secret.replace(SCHEME, '');
  return [...new Set([secret, bare, ...percentEncodedForms(bare)])];
}

/**
 * Returns a pattern with one group, which matches where a text quotes one of the secrets.
 * A short secret must be a word of its own, and a very short one the whole text.
 */
export function quotationPattern(secrets: Iterable<string>): RegExp {
  const patterns = longestFirst(secrets).map((secret) => {
    const text = secret.replace(/[^\w\s]/g, '\\$&');
    if (secret.length >= MIN_PART) return text;
    return secret.length >= MIN_WORD ? `(?<!\\w)${text}(?!\\w)` : `^${text}$`;
  });
  return new RegExp(`(${patterns.join('|') || '(?!)'})`, 'g');
}

/** The values that a policy has hidden in one step or run. They are also secret where they appear under no name. */
export class SecretCopies {
  readonly #whole: Set<string>;
  readonly #earlier: readonly string[];
  /** Each kind has its own limit, so that a long list of keys does not displace a password. */
  readonly #sought = { direct: new Set<string>(), nested: new Set<string>(), short: new Set<string>() };
  /** These are found as whole texts, and in quotations. */
  readonly #numbers = new Set<number>();
  #parts: readonly string[] | undefined;

  /** `earlier` has the `texts` from before a step, which the step may have both quoted and cleared. */
  constructor(earlier: readonly string[] = []) {
    this.#whole = new Set(earlier);
    this.#earlier = earlier;
  }

  /** Grows with each new text that `text` hides. */
  get size(): number {
    return this.#whole.size + this.#sought.nested.size;
  }

  /** The added texts, within the limits. */
  get texts(): readonly string[] {
    const { direct, nested, short } = this.#sought;
    return [...direct, ...nested, ...short];
  }

  get numbers(): readonly number[] {
    return [...this.#numbers];
  }

  /** The texts that are hidden where a text equals them. */
  get whole(): readonly string[] {
    return [...this.#whole];
  }

  /** The texts that are also hidden within others, and their encoded forms, longest first. */
  get parts(): readonly string[] {
    this.#parts ??= longestFirst(
      [...this.texts, ...this.#earlier]
        .filter(({ length }) => length >= MIN_PART)
        .flatMap((text) => [text, ...percentEncodedForms(text)]),
    );
    return this.#parts;
  }

  /** Adds a hidden value. `partsOf` reads the objects in it. */
  add(value: unknown, partsOf = valuesOf): void {
    if (typeof value !== 'string') return this.#addNested(value, partsOf, new Set());
    if (value === '' || value === SECRET_PLACEHOLDER) return;
    this.#whole.add(value);
    this.#seek(value, value.length >= MIN_PART ? this.#sought.direct : this.#sought.short);
  }

  /** Whether a text equals a hidden one. */
  has(text: string): boolean {
    return this.#whole.has(text);
  }

  /** Replaces a text that equals a hidden one, and the long hidden texts within it. */
  text(text: string): string {
    return this.has(text) ? SECRET_PLACEHOLDER : withoutParts(text, this.parts);
  }

  /** As `text`, and also replaces short texts and numbers that are words of it. This is for errors and reports. */
  quotation(text: string): string {
    const words = [...this.#earlier, ...this.#sought.short, ...this.numbers.map(String)];
    const shown = this.text(text);
    return words.length === 0 ? shown : shown.replace(quotationPattern(words), SECRET_PLACEHOLDER);
  }

  /** Replaces the long hidden texts within a text that has the names of fields or states. */
  name(text: string): string {
    return withoutParts(text, this.parts, PLAIN_WORD);
  }

  /** As `name`, for an object's key. The key's position keeps it distinct. */
  key(key: string, position: number): string {
    return this.name(key) === key ? key : `${withoutParts(key, this.parts)} #${position + 1}`;
  }

  #addNested(value: unknown, partsOf: PartsOf, seen: Set<object>): void {
    if (this.#sought.nested.size >= MAX_SOUGHT || value === SECRET_PLACEHOLDER) return;
    if (typeof value === 'string' && value.length >= MIN_PART) this.#seek(value, this.#sought.nested);
    else if (typeof value === 'string') {
      if (value.length >= MIN_WORD && this.#sought.short.size < MAX_SOUGHT) this.add(value);
    } else if (typeof value === 'number') {
      if (String(value).length < MIN_WORD || this.#numbers.size >= MAX_SOUGHT) return;
      this.#numbers.add(value);
      this.#whole.add(String(value));
    } else if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value) && !seen.has(value)) {
      seen.add(value);
      for (const part of partsOf(value)) this.#addNested(part, partsOf, seen);
    }
  }

  #seek(text: string, texts: Set<string>): void {
    const { size } = texts;
    if (size < MAX_SOUGHT && texts.add(text.replace(SCHEME, '')).size > size) this.#parts = undefined;
  }
}

function withoutParts(text: string, parts: readonly string[], except?: RegExp): string {
  let shown = text;
  for (const part of parts)
    if (shown.includes(part) && !except?.test(part)) shown = shown.replaceAll(part, SECRET_PLACEHOLDER);
  return shown;
}
