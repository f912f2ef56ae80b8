import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { isMap, isSet } from '@synod/statechart/internal';
import { type ActorRecord, ERASED, ERROR, SENDER } from '@synod/statechart/internal/host';
import type { HistoryEntry } from '../../history/format.ts';
import { mapFields } from '../../history/redact.ts';
import type { CarriedValues } from './carried-values.ts';
import { type ErasedFields, fieldOf, ITEM, keyOf } from './fields.ts';
import { emptied, isLeaf, isLink, isOwnId } from './leaves.ts';
import { MIN_LENGTH, type SoughtTexts } from './sought-texts.ts';

/** An erased word may equal the name of a field. */
const PLAIN_WORD = /^[a-z_]{1,19}$/i;

/** The name of the field that holds a value. It is undefined where copies are always erased. */
type Holder = string | undefined;

/** Returns `items` itself if no item changes. */
export function mapItems<T>(items: readonly T[], map: (item: T, at: number) => T): readonly T[] {
  const mapped = items.map(map);
  return mapped.every((item, at) => Object.is(item, items[at])) ? items : mapped;
}

/** The rules that all passes of an erasure share. */
export interface ErasureRules {
  readonly fields: ErasedFields;
  /** The entity's own id, which stays wherever it is. */
  readonly id: string;
  /** Without it, the app's other fields stay as they are. */
  readonly erasesCopies: boolean;
  /** The texts of the named fields that the passes have met so far. */
  readonly texts: SoughtTexts;
  /** The places of the fields' values in events, which a survey learns. */
  readonly carried?: CarriedValues;
  /** Gets each actor that a survey meets. */
  onActor?(actor: ActorRecord): void;
}

/** The findings of one pass. */
export class Findings {
  /** The fields that it has met. */
  readonly found = new Set<string>();
  /** For each field, the paths at which a survey has met it in a context. */
  readonly paths = new Map<string, Map<string, string>>();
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
  readonly path: string;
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
  /** The path of the current value, and the type of the event that holds it. */
  #path: unknown[] = [];
  #type: unknown;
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

  meetStep(entry: HistoryEntry, before: ActorRecord | undefined, after: ActorRecord): void {
    if (this.#pass === 'survey' && !entry.erased) this.#rules.carried?.meet(entry, before, after);
  }

  /** Returns a function that erases a value of the app. A bare text or list counts as a field with this name. */
  readonly data =
    (name: string) =>
    <T>(value: T): T => {
      this.#begin(name, value);
      const isBare = typeof value === 'string' || Array.isArray(value);
      return (isBare ? this.#field(value, true, name) : this.#walk(value, true, name)) as T;
    };

  /** Erases the fields and all copies in a value that no machine reads. `name` begins the paths in it. */
  readonly value = <T>(value: T, name = ''): T => this.#walk(this.#begin(name, value), true) as T;

  /** Erases only copies. It is for values whose names are Synod's own. */
  readonly copies = <T>(value: T, name = ''): T => this.#walk(this.#begin(name, value), false) as T;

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

  #begin(name: string, value: unknown): unknown {
    this.#path = [name];
    this.#type = Object(value).type;
    return value;
  }

  #below<T>(key: unknown, walk: () => T): T {
    this.#path.push(key);
    const result = walk();
    this.#path.pop();
    return result;
  }

  #walk(value: unknown, hasNames: boolean, holder?: Holder): unknown {
    if (isLeaf(value)) return this.#leaf(value, holder);
    const path = keyOf(this.#path);
    const known = this.#walked.get(value as object);
    if (known?.path === path && known.hasNames === hasNames && known.holder === holder) {
      for (const name of known.hits) this.#hits.push(name);
      return known.result;
    }
    const { length } = this.#hits;
    const result = this.#walkObject(value as object, hasNames, holder);
    this.#walked.set(value as object, { path, hasNames, holder, result, hits: this.#hits.slice(length) });
    return result;
  }

  #leaf(value: unknown, holder: Holder): unknown {
    const carried = this.#path[0] === 'context' ? undefined : this.#rules.carried?.at(this.#type, this.#path, value);
    if (carried) this.#hits.push(carried.field);
    const leaf = carried ? carried.erased : value;
    return typeof leaf === 'string' ? this.#text(leaf, holder) : leaf;
  }

  #walkObject(value: object, hasNames: boolean, holder: Holder): unknown {
    if (isLink(value)) return value;
    if (Array.isArray(value) || isSet(value)) {
      const items = isSet(value) ? [...value] : value;
      const erased = this.#below(ITEM, () => mapItems(items, (item) => this.#walk(item, hasNames, holder)));
      return erased === items ? value : isSet(value) ? new Set(erased) : erased;
    }
    const entries: readonly [unknown, unknown][] = isMap(value) ? [...value] : Object.entries(value);
    const erased = mapItems(entries, (entry, at): [unknown, unknown] => {
      const [key, part] = entry;
      // A key with an erased text must not be reported as a name.
      const inner = holder && typeof key === 'string' && key !== ERROR && this.#isPlain(key) ? key || holder : holder;
      const newPart = this.#part(key, part, hasNames, inner);
      const newKey = this.#key(key, at, hasNames, holder);
      return Object.is(key, newKey) && Object.is(part, newPart) ? entry : [newKey, newPart];
    });
    if (erased === entries) return value;
    return isMap(value) ? new Map(erased) : Object.fromEntries(erased);
  }

  #part(key: unknown, value: unknown, hasNames: boolean, holder: Holder): unknown {
    if (key === SENDER || (key === 'type' && typeof value === 'string')) return value;
    // The name of an error is that of its class.
    if (key === ERROR)
      return mapFields(value as object, (part, name) =>
        name === 'name' ? part : this.#part(name, part, hasNames, holder),
      );
    return this.#below(key, () => this.#field(value, hasNames, holder));
  }

  /** Erases the value at the current path as a whole, if a field names it. */
  #field(value: unknown, hasNames: boolean, holder: Holder): unknown {
    const { found, keysTo, paths, redactedKeys } = this.findings;
    if (value === SECRET_PLACEHOLDER) redactedKeys.add(this.#path.at(-1));
    const matches = hasNames ? this.#rules.fields.at(this.#path) : [];
    const [first] = matches;
    if (!first) return this.#walk(value, hasNames, holder);
    for (const { field, above } of matches) {
      found.add(field);
      const keys = keysTo.get(field) ?? new Set([field]);
      for (const key of this.#path.slice(1)) keys.add(key);
      keysTo.set(field, keys);
      if (!above || this.#pass !== 'survey') continue;
      const place = keyOf(above.filter((key) => key !== ITEM));
      paths.set(field, (paths.get(field) ?? new Map()).set(place, fieldOf(above, field)));
    }
    if (this.#pass === 'copies') return value;
    // Another field may have a further path within this one.
    if (this.#pass === 'survey') this.#walk(value, hasNames, holder);
    const blank = this.#blank(value, first.field);
    if (Object.is(blank, value)) return value;
    this.findings.hasMetValues = true;
    for (const { field } of matches) this.#hits.push(field);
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
    if (isLeaf(value)) {
      const empty = emptied(value);
      if (Object.is(empty, value)) return value;
      if (isOwnId(value, this.#rules.id)) {
        withOwnId.add(field);
        return value;
      }
      if (typeof value !== 'string' || value.length < MIN_LENGTH) {
        if (value !== true) withShortValues.add(field);
      } else if (value.toLowerCase() !== ERASED) this.#rules.texts.add(value, field);
      return empty;
    }
    if (isLink(value as object)) return value;
    if (Array.isArray(value) || isSet(value) || isMap(value)) {
      const items = isMap(value) ? [...value].flat() : [...value];
      for (const item of items) this.#blank(item, field, true);
      return items.length === 0 ? value : isMap(value) ? new Map() : isSet(value) ? new Set() : [];
    }
    if (!isInList) withKeys.add(field);
    const blank = mapFields(value as object, (part, key) =>
      key === SENDER ? part : this.#blank(part, field, isInList),
    );
    const keys = Object.keys(blank);
    const erased = mapItems(keys, (key, at) => this.#key(key, at, true) as string);
    return erased === keys ? blank : Object.fromEntries(Object.values(blank).map((part, at) => [erased[at], part]));
  }
}
