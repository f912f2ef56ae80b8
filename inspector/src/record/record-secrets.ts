import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { HeldSecrets } from './held-secrets.ts';
import type { RecentSecrets } from './recent-secrets.ts';
import { isPlainWord, MIN_WORD, type SecretSet, type Span, withoutSpans } from './secret-set.ts';
import { leavesOf } from './value-leaves.ts';

/** A hidden object is searched for texts at each step that changes it. */
const MAX_NOTED_OBJECTS = 100;

/** Receives the values that an encoder hides. `path` leads to the value. */
export type NoteSecret = (value: unknown, path: readonly string[]) => void;

/** The texts by which the copies of a hidden value are found. */
export function secretTextsOf(value: unknown, maxObjects = MAX_NOTED_OBJECTS): readonly string[] {
  if (typeof value === 'string') return value === '' || value === SECRET_PLACEHOLDER ? [] : [value];
  return [...leavesOf(value, { maxObjects })].filter((text) => text.length >= MIN_WORD && text !== SECRET_PLACEHOLDER);
}

/** The secrets that the encoders of one record ask for. */
export class RecordSecrets {
  readonly #recent: RecentSecrets;
  readonly #step: SecretSet;
  readonly #held: readonly SecretSet[];
  readonly #withheld: readonly SecretSet[];
  /** Whether the actor or one above it holds an object that is hidden whole. Only known with `isStrict`. */
  readonly hidesObject: boolean;

  /** `holders` are those of the actor and of the actors above it. With `isStrict`, their withheld values count too. */
  constructor(recent: RecentSecrets, step: SecretSet, holders: readonly HeldSecrets[], isStrict = false) {
    this.#recent = recent;
    this.#step = step;
    this.#held = holders.map(({ hidden }) => hidden);
    this.#withheld = isStrict ? holders.map(({ withheld }) => withheld) : [];
    this.hidesObject = isStrict && holders.some(({ hidesObject }) => hidesObject);
  }

  /** Whether a text equals a secret. */
  has(text: string): boolean {
    const [young, old] = this.#recent.sets;
    if (!young.has(text) && !old.has(text) && !this.#step.has(text) && !this.#held.some((set) => set.has(text)))
      return false;
    this.#found(text);
    return true;
  }

  /** Whether a number equals a secret. A small one does so by chance. */
  hasNumber(value: number | bigint): boolean {
    if (this.#isEmpty) return false;
    const text = String(value);
    return text.length >= MIN_WORD && this.has(text);
  }

  /** Whether a text, or a number as a text, equals any secret or withheld value. */
  isCopy(text: string): boolean {
    return this.has(text) || this.#withheld.some((set) => set.has(text));
  }

  /** Replaces the long secrets within a text. */
  withoutParts(text: string): string {
    const spans = this.#partsIn(text);
    return spans.length === 0 ? text : withoutSpans(text, spans);
  }

  /** As `withoutParts`, for an object's key. The key's position keeps it distinct. */
  key(key: string, position: number): string {
    const spans = this.#partsIn(key);
    return spans.every((span) => isPlainWord(key.slice(...span)))
      ? key
      : `${withoutSpans(key, spans)} #${position + 1}`;
  }

  /** Replaces the texts of errors that have quoted a secret. */
  withoutQuotations(text: string): string {
    return this.#recent.withoutQuotations(text);
  }

  /** Notes what the text of an error quotes. `plain` is that text without the credentials that the policy finds. */
  noteError(text: string, plain: string): void {
    const spans = this.#partsIn(plain);
    for (const set of [this.#step, ...this.#held, ...this.#withheld])
      if (set.size > 0) set.findQuotations(plain, spans);
    if (spans.length === 0) return;
    // `JSON.parse` also names the character at which it failed.
    const token = /(?<=Unexpected token ').(?=')/s.exec(plain);
    if (token) spans.push([token.index, token.index + 1]);
    this.#recent.addQuotation(text, withoutSpans(plain, spans));
  }

  get #isEmpty(): boolean {
    return this.#recent.sets[0].size === 0 && this.#step.size === 0 && this.#held.every(({ size }) => size === 0);
  }

  #partsIn(text: string): Span[] {
    const spans: Span[] = [];
    for (const set of this.#recent.sets) set.findParts(text, spans);
    this.#step.findParts(text, spans);
    for (const set of this.#held) set.findParts(text, spans);
    for (const span of spans) this.#found(text.slice(...span));
    return spans;
  }

  /** A copy keeps its secret recent, and may reach other actors within the step. */
  #found(text: string): void {
    this.#recent.add(text);
    this.#step.add(text);
  }
}
