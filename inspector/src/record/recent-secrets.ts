import { detachedText } from './kept-values.ts';
import { isPlainWord, MIN_PART, SecretSet } from './secret-set.ts';

/** The limits of one of the two sets. */
const MAX_TEXTS = 2_000;
const MAX_CHARACTERS = 200_000;
const MAX_QUOTATIONS = 200;

/** The latest secrets of an app that no ordinary value equals by chance. They stay hidden when no actor holds them. */
export class RecentSecrets {
  /** When the first set is full, it replaces the second. */
  sets: readonly [SecretSet, SecretSet] = [new SecretSet(), new SecretSet()];
  /** The texts of errors that quote a secret, each with its replacement, the least recently used first. */
  readonly #quotations = new Map<string, string>();

  add(text: string): void {
    const [young] = this.sets;
    if (text.length < MIN_PART || text.length > MAX_CHARACTERS || young.has(text) || isPlainWord(text)) return;
    if (young.size >= MAX_TEXTS || young.characters >= MAX_CHARACTERS) this.sets = [new SecretSet(), young];
    this.sets[0].add(detachedText(text));
  }

  /** Notes the text of an error, which the app may copy later. */
  addQuotation(text: string, replacement: string): void {
    this.#quotations.delete(text);
    this.#quotations.set(text, replacement);
    if (this.#quotations.size > MAX_QUOTATIONS) this.#quotations.delete(this.#quotations.keys().next().value as string);
  }

  /** Replaces the noted texts of errors within a text. */
  withoutQuotations(text: string): string {
    if (this.#quotations.size === 0) return text;
    let shown = text;
    const used: [string, string][] = [];
    for (const entry of this.#quotations) {
      if (!shown.includes(entry[0])) continue;
      shown = shown.replaceAll(entry[0], () => entry[1]);
      used.push(entry);
    }
    for (const entry of used) this.addQuotation(...entry);
    return shown;
  }
}
