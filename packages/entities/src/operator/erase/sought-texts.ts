import { percentEncodedForms } from '@synod/protocol/internal/secrets';

/** A shorter text would be a part of many others by chance. */
export const MIN_LENGTH = 8;

/** A shorter end of an error would begin many texts by chance. */
const MIN_CUT_LENGTH = 4;

/** One form of an erased text, in lower case. */
interface Sought {
  readonly text: string;
  readonly field: string;
  /** The position of the window under which it is indexed. */
  readonly offset: number;
}

export interface Occurrence {
  readonly start: number;
  readonly end: number;
  /** The name of the field that has had the text. */
  readonly field: string;
}

/** Keeps the length, so that a position in the result is also one in the text. */
function inLowerCase(text: string): string {
  return text.replaceAll('İ', 'i').toLowerCase().replaceAll('ς', 'σ');
}

/** The hash of the `MIN_LENGTH` characters from a position. It fits into a small integer. */
function windowAt(text: string, start: number): number {
  let hash = 0;
  for (let at = start; at < start + MIN_LENGTH; at++) hash = (Math.imul(hash, 131) + text.charCodeAt(at)) | 0;
  return hash & 0x3fffffff;
}

/**
 * The texts of the erased fields. It finds them in any letter case, and percent-encoded.
 * Each is indexed under a window of its characters that few others have, so their number does not slow a search.
 */
export class SoughtTexts {
  readonly #added = new Set<string>();
  readonly #forms = new Set<string>();
  readonly #byWindow = new Map<number, Sought[]>();
  #sorted: string[] | undefined;

  /** The text must have `MIN_LENGTH` characters. */
  add(text: string, field: string): void {
    // Each record of a history may have the text again.
    if (this.#added.has(text)) return;
    this.#added.add(text);
    for (const form of [text, ...percentEncodedForms(text), ...percentEncodedForms(inLowerCase(text))])
      this.#index(inLowerCase(form), field);
  }

  has(text: string): boolean {
    return this.#added.has(text);
  }

  /** Returns the occurrences by their start. Those of different texts may overlap. */
  find(original: string): Occurrence[] {
    const found: Occurrence[] = [];
    if (original.length < MIN_LENGTH || this.#forms.size === 0) return found;
    const text = inLowerCase(original);
    const ends = new Map<Sought, number>();
    for (let at = 0; at <= text.length - MIN_LENGTH; at++)
      for (const sought of this.#byWindow.get(windowAt(text, at)) ?? NONE) {
        const start = at - sought.offset;
        if (start < (ends.get(sought) ?? 0) || !text.startsWith(sought.text, start)) continue;
        const end = start + sought.text.length;
        ends.set(sought, end);
        found.push({ start, end, field: sought.field });
      }
    return found.sort((a, b) => a.start - b.start);
  }

  /** If a text ends with the beginning of a sought one, adds the rest of that. */
  completed(original: string): string {
    this.#sorted ??= [...this.#forms].sort();
    const text = inLowerCase(original);
    for (let at = 0; at <= text.length - MIN_CUT_LENGTH; at++) {
      const end = text.slice(at);
      const sought = firstFrom(this.#sorted, end);
      if (sought?.startsWith(end)) return original + sought.slice(end.length);
    }
    return original;
  }

  #index(text: string, field: string): void {
    if (this.#forms.has(text)) return;
    this.#forms.add(text);
    this.#sorted = undefined;
    let offset = 0;
    for (let at = 0, fewest = Infinity; at <= text.length - MIN_LENGTH && fewest > 0; at++) {
      const others = this.#byWindow.get(windowAt(text, at))?.length ?? 0;
      if (others < fewest) offset = at;
      fewest = Math.min(fewest, others);
    }
    const window = windowAt(text, offset);
    const sharing = this.#byWindow.get(window) ?? [];
    sharing.push({ text, field, offset });
    this.#byWindow.set(window, sharing);
  }
}

const NONE: readonly Sought[] = [];

/** The first of the sorted texts that is not below `least`. */
function firstFrom(sorted: readonly string[], least: string): string | undefined {
  let low = 0;
  for (let high = sorted.length; low < high;) {
    const middle = (low + high) >>> 1;
    if ((sorted[middle] as string) < least) low = middle + 1;
    else high = middle;
  }
  return sorted[low];
}
