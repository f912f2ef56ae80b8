import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { isBytes, isDate, isMap, isSet, type TemporalType, temporalOn } from '@synod/statechart/internal';
import { ACTOR, type ActorRecord, CHILD, ERASED, ERROR, SENDER, TEMPORAL } from '@synod/statechart/internal/host';
import { mapFields } from '../../history/redact.ts';
import { MIN_LENGTH, type SoughtTexts } from './sought-texts.ts';

/** An erased word may equal the name of a field. */
const PLAIN_WORD = /^[a-z_]{1,19}$/i;

/** The name of the field that holds a value. It is undefined where copies are always erased. */
type Holder = string | undefined;

const isLink = (value: object): boolean => ACTOR in value || CHILD in value;

/** Returns `items` itself if no item changes. */
export function mapItems<T>(items: readonly T[], map: (item: T, at: number) => T): readonly T[] {
  const mapped = items.map(map);
  return mapped.every((item, at) => Object.is(item, items[at])) ? items : mapped;
}

/** The rules that all passes of an erasure share. */
export interface ErasureRules {
  readonly names: ReadonlySet<string>;
  /** The entity's own id, which stays wherever it is. */
  readonly id: string;
  /** Without it, the app's other fields stay as they are. */
  readonly erasesCopies: boolean;
  /** The texts of the named fields that the passes have met so far. */
  readonly texts: SoughtTexts;
  /** Gets each actor that a survey meets. */
  onActor?(actor: ActorRecord): void;
}

/** The findings of one pass. */
export class Findings {
  /** The names that it has met. */
  readonly found = new Set<string>();
  /** The names with a value whose copies are not sought, those that hold an object, and those with the entity's id. */
  readonly withShortValues = new Set<string>();
  readonly withKeys = new Set<string>();
  readonly withOwnId = new Set<string>();
  /** The other fields in which it has left an erased text. */
  readonly withCopies = new Set<string>();
  /** Whether it has met a named field that is not empty. */
  hasMetValues = false;
  /** Whether `inspect` has found a text. */
  hasLeftTexts = false;
  /** The keys that have led to each name, and those with a redacted value. */
  readonly keysTo = new Map<string, Set<unknown>>();
  readonly redactedKeys = new Set<unknown>();

  /** The names whose values, or whose surrounding objects, the history hides. */
  get redacted(): string[] {
    const isHidden = (key: unknown) => this.redactedKeys.has(key);
    return [...this.keysTo].filter(([, keys]) => [...keys].some(isHidden)).map(([name]) => name);
  }
}

/** The result for an object in one kind of place. */
interface Walked {
  readonly hasNames: boolean;
  readonly holder: Holder;
  readonly result: unknown;
  readonly hits: readonly string[];
}

/**
 * One pass over the stored values of an entity. It erases named fields and the copies of their texts, and returns a
 * value itself if nothing in it changes.
 */
export class Eraser {
  readonly findings = new Findings();
  readonly #pass: 'survey' | 'copies' | 'all';
  readonly #rules: ErasureRules;
  readonly #hits: string[] = [];
  /** The keys that lead to the current value. */
  readonly #path: unknown[] = [];
  /** The records of a history share their unchanged objects, so each of these is walked once. */
  readonly #walked = new WeakMap<object, Walked>();

  /** A `survey` only learns the texts, `copies` leaves the named fields as they are, and `all` erases both. */
  constructor(pass: 'survey' | 'copies' | 'all', rules: ErasureRules) {
    this.#pass = pass;
    this.#rules = rules;
  }

  /** Returns the result of `erase`, and the name of a field for each value that it has changed. Calls may nest. */
  counted<T>(erase: () => T): [result: T, hits: readonly string[]] {
    const { length } = this.#hits;
    const result = erase();
    return [result, this.#hits.splice(length)];
  }

  meet(actor: ActorRecord): void {
    if (this.#pass === 'survey') this.#rules.onActor?.(actor);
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
    if (this.#pass === 'survey') return text;
    const whole = this.#rules.texts.completed(text);
    const erased = this.#text(whole);
    return erased === whole ? text : erased;
  };

  /** Searches erased data for texts that remain where nothing may change, such as in an id. */
  inspect(data: Uint8Array): void {
    if (this.#pass !== 'all' || this.findings.hasLeftTexts) return;
    const text = Buffer.from(data.buffer, data.byteOffset, data.length).toString();
    this.findings.hasLeftTexts = this.#occurrencesIn(text).length > 0;
  }

  #occurrencesIn(text: string) {
    return this.#pass === 'survey' ? [] : this.#rules.texts.find(text);
  }

  #walk(value: unknown, hasNames: boolean, holder?: Holder): unknown {
    if (typeof value === 'string') return this.#text(value, holder);
    if (typeof value !== 'object' || value === null) return value;
    const known = this.#walked.get(value);
    if (known?.hasNames === hasNames && known.holder === holder) {
      for (const name of known.hits) this.#hits.push(name);
      return known.result;
    }
    const { length } = this.#hits;
    const result = this.#walkObject(value, hasNames, holder);
    this.#walked.set(value, { hasNames, holder, result, hits: this.#hits.slice(length) });
    return result;
  }

  #walkObject(value: object, hasNames: boolean, holder: Holder): unknown {
    if (isBytes(value) || isDate(value) || isLink(value) || TEMPORAL in value) return value;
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
    if (value === SECRET_PLACEHOLDER) this.findings.redactedKeys.add(key);
    if (key === SENDER || (key === 'type' && typeof value === 'string')) return value;
    // The name of an error is that of its class.
    if (key === ERROR)
      return mapFields(value as object, (part, name) =>
        name === 'name' ? part : this.#part(name, part, hasNames, holder),
      );
    if (!hasNames || typeof key !== 'string' || !this.#rules.names.has(key)) return this.#walk(value, hasNames, holder);
    const { found, keysTo } = this.findings;
    const keys = keysTo.get(key) ?? new Set([key]);
    for (const each of this.#path) keys.add(each);
    keysTo.set(key, keys);
    found.add(key);
    if (this.#pass === 'copies') return value;
    const blank = this.#blank(value, key);
    if (Object.is(blank, value)) return value;
    this.findings.hasMetValues = true;
    this.#hits.push(key);
    return blank;
  }

  #isPlain(key: string): boolean {
    return this.#occurrencesIn(key).every(({ start, end }) => PLAIN_WORD.test(key.slice(start, end)));
  }

  /** The position keeps an erased key distinct. */
  #key(key: unknown, at: number, hasNames: boolean, holder?: Holder): unknown {
    if (typeof key !== 'string') return this.#walk(key, hasNames, holder);
    const erased = this.#isPlain(key) ? key : this.#text(key, holder);
    return erased === key ? key : `${erased} #${at + 1}`;
  }

  #text(text: string, holder?: Holder): string {
    const occurrences = this.#occurrencesIn(text);
    if (occurrences.length === 0 || text === this.#rules.id) return text;
    if (holder && !this.#rules.erasesCopies) {
      this.findings.withCopies.add(holder);
      return text;
    }
    let erased = '';
    let copied = 0;
    for (const { start, end } of occurrences) {
      if (start >= copied) erased += text.slice(copied, start) + ERASED;
      copied = Math.max(copied, end);
    }
    for (const field of new Set(occurrences.map(({ field }) => field))) this.#hits.push(field);
    return erased + text.slice(copied);
  }

  /** Returns the empty value of the same type. An object keeps its keys, because the machine may read them. */
  #blank(value: unknown, field: string, isInList = false): unknown {
    const { redactedKeys, withOwnId, withShortValues, withKeys } = this.findings;
    if (typeof value === 'string' && value.includes(SECRET_PLACEHOLDER)) redactedKeys.add(field);
    if (!value || value === ERASED || value === SECRET_PLACEHOLDER) return value;
    // The machine may make its idempotency keys from the id, and these must stay distinct.
    if (['string', 'number', 'bigint'].includes(typeof value) && String(value) === this.#rules.id) {
      withOwnId.add(field);
      return value;
    }
    if (typeof value === 'string') {
      if (value.length < MIN_LENGTH) withShortValues.add(field);
      else if (value.toLowerCase() !== ERASED) this.#rules.texts.add(value, field);
      return ERASED;
    }
    if (typeof value === 'boolean') return false;
    if (typeof value === 'object' && TEMPORAL in value) {
      const [type, text] = value[TEMPORAL] as [TemporalType, string];
      const empty = String(temporalOn(type, '1970-01-01', 0));
      if (text === empty) return value;
      withShortValues.add(field);
      return { [TEMPORAL]: [type, empty] };
    }
    if (typeof value !== 'object' || isDate(value) || isBytes(value)) {
      if (isBytes(value) ? value.length === 0 : Number(value) === 0) return value;
      withShortValues.add(field);
      if (isBytes(value)) return new Uint8Array();
      return isDate(value) ? new Date(0) : typeof value === 'bigint' ? 0n : 0;
    }
    if (isLink(value)) return value;
    if (Array.isArray(value) || isSet(value) || isMap(value)) {
      const items = isMap(value) ? [...value].flat() : [...value];
      for (const item of items) this.#blank(item, field, true);
      return items.length === 0 ? value : isMap(value) ? new Map() : isSet(value) ? new Set() : [];
    }
    if (!isInList) withKeys.add(field);
    const blank = mapFields(value, (part, key) => (key === SENDER ? part : this.#blank(part, field, isInList)));
    const keys = Object.keys(blank);
    const erased = mapItems(keys, (key, at) => this.#key(key, at, true) as string);
    return erased === keys ? blank : Object.fromEntries(Object.values(blank).map((part, at) => [erased[at], part]));
  }
}
