import { quotationPattern, SECRET_PLACEHOLDER, SecretCopies } from '@synod/protocol/internal/secrets';
import { isBytes, isDate, isMap, isSet } from '@synod/statechart/internal';
import { ACTOR, CHILD, ERROR, SENDER } from '@synod/statechart/internal/host';
import { mapFields } from '../../history/redact.ts';

const ERASED = '(erased)';

/** A shorter end of an error would begin many texts by chance. */
const MIN_CUT_LENGTH = 4;

/** The name of the field that holds a value. It is undefined where copies are always erased. */
type Holder = string | undefined;

const NO_COPIES = new SecretCopies();

const isLink = (value: object): boolean => ACTOR in value || CHILD in value;

/** Returns `items` itself if no item changes. */
export function mapItems<T>(items: readonly T[], map: (item: T, at: number) => T): readonly T[] {
  const mapped = items.map(map);
  return mapped.every((item, at) => Object.is(item, items[at])) ? items : mapped;
}

/**
 * Erases named fields, and the copies of their texts, in stored values. It returns a value itself if nothing in it
 * changes. It learns the texts from the fields that it meets, so it must see all values once before its results count.
 */
export class Eraser {
  /** A `survey` seeks no copies, `copies` leaves the named fields as they are, and `all` erases both. */
  pass: 'survey' | 'copies' | 'all' = 'survey';
  /** The names that it has met. */
  readonly found = new Set<string>();
  /** The names with a value whose copies are not sought, and those that hold an object. */
  readonly withShortValues = new Set<string>();
  readonly withKeys = new Set<string>();
  /** The other fields in which it has left an erased text. */
  readonly withCopies = new Set<string>();
  /** Whether it has met a named field that is not empty. */
  hasMetValues = false;
  /** Whether `inspect` has found a text. */
  hasLeftTexts = false;
  readonly #names: ReadonlySet<string>;
  /** The name of the field for each form of each text that is sought. */
  readonly #fieldOf = new Map<string, string>();
  #copies: SecretCopies | undefined;
  readonly #hits: string[] = [];
  readonly #erasesCopies: boolean;
  /** The keys that lead to the current value, those that have led to each name, and those with a redacted value. */
  readonly #path: unknown[] = [];
  readonly #keysTo = new Map<string, Set<unknown>>();
  readonly #redactedKeys = new Set<unknown>();

  /** Without `erasesCopies`, the app's other fields stay as they are. */
  constructor(names: readonly string[], erasesCopies: boolean) {
    this.#names = new Set(names);
    this.#erasesCopies = erasesCopies;
  }

  /** The names whose values, or whose surrounding objects, the history hides. */
  get redacted(): string[] {
    const isHidden = (key: unknown) => this.#redactedKeys.has(key);
    return [...this.#keysTo].filter(([, keys]) => [...keys].some(isHidden)).map(([name]) => name);
  }

  /** Returns the result of `erase`, and the name of a field for each value that it has changed. Calls may nest. */
  counted<T>(erase: () => T): [result: T, hits: readonly string[]] {
    const { length } = this.#hits;
    const result = erase();
    return [result, this.#hits.splice(length)];
  }

  /** Returns a function that erases a value of the app. A bare text or list counts as a field with this name. */
  readonly data =
    (name: string) =>
    <T>(value: T): T =>
      (typeof value === 'string' || Array.isArray(value)
        ? this.#part(name, value, true, name)
        : this.#walk(value, true, name)) as T;

  /** Erases the fields and all copies in a value that no machine reads. */
  readonly value = <T>(value: T): T => this.#walk(value, true) as T;

  /** Erases only copies. It is for values whose names are Synod's own. */
  readonly copies = <T>(value: T): T => this.#walk(value, false) as T;

  /** Erases the copies in the text of an error, which may be cut in the middle of one. */
  readonly cutError = (text: string): string => {
    const { parts } = this.#sought;
    for (let at = Math.max(0, text.length - (parts[0]?.length ?? 0)); at <= text.length - MIN_CUT_LENGTH; at++) {
      const part = parts.find((each) => each.startsWith(text.slice(at)));
      if (part && this.#fieldOf.has(part)) return this.#text(text.slice(0, at) + part);
    }
    return this.#text(text);
  };

  /** Searches erased data for texts that remain where nothing may change, such as in an id. */
  inspect(data: Uint8Array): void {
    if (this.pass !== 'all') return;
    const bytes = Buffer.from(data.buffer, data.byteOffset, data.length);
    this.hasLeftTexts ||= this.#sought.parts.some((part) => bytes.includes(part));
  }

  get #sought(): SecretCopies {
    if (this.pass === 'survey') return NO_COPIES;
    this.#copies ??= new SecretCopies([...this.#fieldOf.keys()]);
    return this.#copies;
  }

  #walk(value: unknown, hasNames: boolean, holder?: Holder): unknown {
    if (typeof value === 'string') return this.#text(value, holder);
    if (typeof value !== 'object' || value === null || isBytes(value) || isDate(value) || isLink(value)) return value;
    if (Array.isArray(value)) return mapItems(value, (item) => this.#walk(item, hasNames, holder));
    const isCollection = isSet(value) || isMap(value);
    const entries: readonly [unknown, unknown][] = isCollection ? [...value.entries()] : Object.entries(value);
    const erased = mapItems(entries, (entry, at): [unknown, unknown] => {
      const [key, part] = entry;
      // A key with an erased text must not be reported as a name.
      const inner = holder && typeof key === 'string' && key !== ERROR && this.#isPlain(key) ? key || holder : holder;
      this.#path.push(key);
      const newPart = isSet(value) ? this.#walk(part, hasNames, holder) : this.#part(key, part, hasNames, inner);
      this.#path.pop();
      const newKey = isSet(value) ? newPart : this.#key(key, at, hasNames, holder);
      return Object.is(key, newKey) && Object.is(part, newPart) ? entry : [newKey, newPart];
    });
    if (erased === entries) return value;
    if (isSet(value)) return new Set(erased.map(([item]) => item));
    return isMap(value) ? new Map(erased) : Object.fromEntries(erased);
  }

  #part(key: unknown, value: unknown, hasNames: boolean, holder: Holder): unknown {
    if (value === SECRET_PLACEHOLDER) this.#redactedKeys.add(key);
    if (key === SENDER || (key === 'type' && typeof value === 'string')) return value;
    // The name of an error is that of its class.
    if (key === ERROR)
      return mapFields(value as object, (part, name) =>
        name === 'name' ? part : this.#part(name, part, hasNames, holder),
      );
    if (!hasNames || typeof key !== 'string' || !this.#names.has(key)) return this.#walk(value, hasNames, holder);
    this.found.add(key);
    this.#keysTo.set(key, new Set([...(this.#keysTo.get(key) ?? []), ...this.#path, key]));
    if (this.pass === 'copies') return value;
    const blank = this.#blank(value, key);
    if (Object.is(blank, value)) return value;
    this.hasMetValues = true;
    this.#hits.push(key);
    return blank;
  }

  #isPlain(key: string): boolean {
    return this.#sought.name(key) === key;
  }

  /** The position keeps an erased key distinct. */
  #key(key: unknown, at: number, hasNames: boolean, holder?: Holder): unknown {
    if (typeof key !== 'string') return this.#walk(key, hasNames, holder);
    const erased = this.#isPlain(key) ? key : this.#text(key, holder);
    return erased === key ? key : `${erased} #${at + 1}`;
  }

  #text(text: string, holder?: Holder): string {
    let erased = text;
    for (const part of this.#sought.parts) {
      const field = erased.toLowerCase().includes(part.toLowerCase()) && this.#fieldOf.get(part);
      if (!field) continue;
      if (holder && !this.#erasesCopies) {
        this.withCopies.add(holder);
        return text;
      }
      erased = erased.replace(new RegExp(quotationPattern([part]), 'gi'), ERASED);
      this.#hits.push(field);
    }
    return erased;
  }

  /** Returns the empty value of the same type. An object keeps its keys, because the machine may read them. */
  #blank(value: unknown, field: string, isInList = false): unknown {
    if (typeof value === 'string' && value.includes(SECRET_PLACEHOLDER)) this.#redactedKeys.add(field);
    if (!value || value === ERASED || value === SECRET_PLACEHOLDER) return value;
    if (typeof value === 'string') {
      this.#learn(value, field);
      return ERASED;
    }
    if (typeof value === 'boolean') return false;
    if (typeof value !== 'object' || isDate(value) || isBytes(value)) {
      if (isBytes(value) ? value.length === 0 : Number(value) === 0) return value;
      this.withShortValues.add(field);
      if (isBytes(value)) return new Uint8Array();
      return isDate(value) ? new Date(0) : typeof value === 'bigint' ? 0n : 0;
    }
    if (isLink(value)) return value;
    if (Array.isArray(value) || isSet(value) || isMap(value)) {
      const items = isMap(value) ? [...value].flat() : [...value];
      for (const item of items) this.#blank(item, field, true);
      return items.length === 0 ? value : isMap(value) ? new Map() : isSet(value) ? new Set() : [];
    }
    if (!isInList) this.withKeys.add(field);
    const blank = mapFields(value, (part, key) => (key === SENDER ? part : this.#blank(part, field, isInList)));
    const keys = Object.keys(blank);
    const erased = mapItems(keys, (key, at) => this.#key(key, at, true) as string);
    return erased === keys ? blank : Object.fromEntries(Object.values(blank).map((part, at) => [erased[at], part]));
  }

  #learn(text: string, field: string): void {
    if (this.#fieldOf.has(text)) return;
    const { parts } = new SecretCopies([text, text.toLowerCase()]);
    if (parts.length === 0) return void this.withShortValues.add(field);
    for (const part of parts) if (part !== ERASED) this.#fieldOf.set(part, field);
    this.#copies = undefined;
  }
}
