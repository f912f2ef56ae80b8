import { SECRET_PLACEHOLDER, soughtFormsOf } from '@synod/protocol/internal/secrets';

/** A shorter text would be a part of many others by chance. `JSON.parse` quotes at least 10 characters. */
export const MIN_PART = 8;
/** A shorter text or number would be a word of many others by chance. */
export const MIN_WORD = 3;

/** A weak password may equal an ordinary word, such as the name of a field or a state. */
export const isPlainWord = (text: string): boolean => /^[a-z_]{1,19}$/i.test(text);

/** The start and the end of a secret within a text. */
export type Span = readonly [start: number, end: number];

/** Hashes four of the `MIN_PART` characters from `at` on. */
const prefixAt = (text: string, at: number): number =>
  ((text.charCodeAt(at) << 21) ^
    (text.charCodeAt(at + 2) << 14) ^
    (text.charCodeAt(at + 5) << 7) ^
    text.charCodeAt(at + MIN_PART - 1)) &
  0x3fffffff;

/** Secret texts. The time to search a text depends on its length, and not on the number of secrets. */
export class SecretSet {
  readonly #texts = new Set<string>();
  /** The lengths of the long texts, by the hash of their beginning. */
  readonly #lengths = new Map<number, Set<number>>();
  /** All runs of `MIN_PART` characters in the texts. Only errors need them, so the first error computes them. */
  #excerpts: Set<string> | undefined;
  #characters = 0;

  get size(): number {
    return this.#texts.size;
  }

  get characters(): number {
    return this.#characters;
  }

  add(secret: string): void {
    if (this.#texts.has(secret)) return;
    for (const text of soughtFormsOf(secret)) {
      this.#texts.add(text);
      this.#characters += text.length;
      if (text.length < MIN_PART) continue;
      const prefix = prefixAt(text, 0);
      this.#lengths.set(prefix, (this.#lengths.get(prefix) ?? new Set<number>()).add(text.length));
      if (this.#excerpts) addExcerpts(text, this.#excerpts);
    }
  }

  has(text: string): boolean {
    return this.#texts.has(text);
  }

  /** Adds the places of the long secrets within a text to `spans`. */
  findParts(text: string, spans: Span[]): void {
    if (this.#lengths.size === 0) return;
    for (let at = 0; at + MIN_PART <= text.length; at++) {
      const lengths = this.#lengths.get(prefixAt(text, at));
      if (!lengths) continue;
      for (const length of lengths)
        if (at + length <= text.length && this.#texts.has(text.slice(at, at + length))) spans.push([at, at + length]);
    }
  }

  /** Adds the places where an error's text has an excerpt of a long secret, or a short one as a word. */
  findQuotations(text: string, spans: Span[]): void {
    if (!this.#excerpts) {
      this.#excerpts = new Set();
      for (const each of this.#texts) addExcerpts(each, this.#excerpts);
    }
    for (let at = 0; at < text.length; at++) {
      if (this.#excerpts.has(text.slice(at, at + MIN_PART))) spans.push([at, at + MIN_PART]);
      if (/\w/.test(text.charAt(at - 1))) continue;
      for (let end = at + MIN_WORD; end < at + MIN_PART && end <= text.length; end++)
        if (this.#texts.has(text.slice(at, end)) && !/\w/.test(text.charAt(end))) spans.push([at, end]);
    }
  }
}

function addExcerpts(text: string, excerpts: Set<string>): void {
  for (let at = 0; at + MIN_PART <= text.length; at++) excerpts.add(text.slice(at, at + MIN_PART));
}

/** Replaces parts of a text. Those that overlap or touch get one placeholder. */
export function withoutSpans(text: string, spans: Span[]): string {
  let shown = '';
  let copied = -1;
  for (const [start, end] of spans.sort(([a], [b]) => a - b)) {
    if (start > copied) shown += text.slice(Math.max(copied, 0), start) + SECRET_PLACEHOLDER;
    copied = Math.max(copied, end);
  }
  return shown + text.slice(Math.max(copied, 0));
}
