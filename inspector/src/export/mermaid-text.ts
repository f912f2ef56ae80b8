// Escaping and identifiers for both kinds of Mermaid diagram.

/** Matches the characters to escape, many of which are Mermaid or Markdown syntax. */
const PLAIN = /[^\p{L}\p{N} .,/()[\]=!?@+'-]/gu;

/**
 * Escapes text for a label.
 * Line breaks and control characters become spaces; possible syntax becomes an entity code such as `#59;`.
 */
export function escapeMermaidText(text: string): string {
  const line = text
    .replace(/\p{Cs}/gu, '\ufffd')
    .replace(/[\p{Cc}\p{Zl}\p{Zp}]+/gu, ' ')
    .trim();
  const safe = line.replace(PLAIN, code).replace(/-{2,}|-(?=#62;)/g, (dashes) => dashes.replaceAll('-', '#45;'));
  return safe === '' ? '(empty)' : safe;
}

const code = (character: string): string => `#${character.codePointAt(0)};`;

/** Mermaid keywords, which cannot be identifiers. */
const WORDS = new Set(['state', 'note', 'end', 'as', 'class', 'classdef', 'direction', 'style', 'default', 'root']);

/** Maps each distinct string to a unique, valid Mermaid identifier. */
export class MermaidIds {
  readonly #names = new Map<string, string>();
  readonly #taken = new Set<string>();

  get size(): number {
    return this.#names.size;
  }

  of(text: string): string {
    const known = this.#names.get(text);
    if (known !== undefined) return known;
    const plain = text.replace(/[^A-Za-z0-9_]/g, '_');
    // Avoid names such as `constructor`, because Mermaid stores states in plain objects.
    const isFree = !WORDS.has(plain.toLowerCase()) && !Object.hasOwn(Object.prototype, plain);
    const base = /^[A-Za-z]/.test(plain) && isFree ? plain : `s_${plain}`;
    let name = base;
    for (let count = 2; this.#taken.has(name); count++) name = `${base}_${count}`;
    this.#names.set(text, name);
    this.#taken.add(name);
    return name;
  }
}
