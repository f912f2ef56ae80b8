import { SECRET_PLACEHOLDER, SecretCopies, SecretPolicy } from '@synod/protocol/internal/secrets';
import { isBytes, isMap, isSet } from '@synod/statechart/internal';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { HistoryEntry } from './format.ts';

type Fields = Record<string, unknown>;

/** The fields of a snapshot that describe the chart. A state or a child may be named `password`. */
const STRUCTURE = new Set(['status', 'value', 'historyValue', 'ended']);

/** The fields of a record whose keys are not the app's, so that no name in `redact` applies to them. */
const OWN_FIELDS = new Set(['outcome', 'target', 'calls']);

/** Adds the last name of each path. An event that has changed nothing does not show where its fields belong. */
function withLastNames(redact: readonly string[]): readonly string[] {
  const names = redact.flatMap((path) => /^[^!].*\.(\P{N}[^.]*)$/u.exec(path)?.[1] ?? []);
  return names.length > 0 ? [...redact, ...names] : redact;
}

/** Returns `source` itself if no field changes. */
export function mapFields<T extends object>(source: T, map: (value: never, key: string) => unknown): T {
  let copy: T | undefined;
  for (const key in source) {
    const shown = map(source[key] as never, key);
    if (Object.is(shown, source[key])) continue;
    copy ??= { ...source };
    copy[key] = shown as never;
  }
  return copy ?? source;
}

/**
 * Replaces the secrets in the stored values of one record. It copies only the containers that hold one.
 * A first pass asks the policy. If that has hidden something, a second pass hides its copies.
 */
export class Redactor {
  /** The values that were hidden so far. An error may quote one, and a promise may return one without a name. */
  readonly copies: SecretCopies;
  /** The policy for the current value. It is undefined in the second pass. */
  #policy: SecretPolicy | undefined;
  readonly #redact: readonly string[];
  readonly #path: (string | number)[] = [];
  readonly #addCopy = (secret: string) => this.copies.add(secret);

  /** `earlier` has the texts of the `copies` from before the step. */
  constructor(redact: readonly string[], earlier?: readonly string[]) {
    this.#redact = redact;
    this.#policy = SecretPolicy.of(redact);
    this.copies = new SecretCopies(earlier);
  }

  actor(actor: ActorRecord): ActorRecord {
    return this.#withoutCopies(this.#actor(actor), (shown) => this.#actor(shown));
  }

  /** Call it after `actor`, whose secrets it also looks for. */
  entry(entry: HistoryEntry): HistoryEntry {
    const shown: Fields = {};
    const policy = this.#policy;
    if (entry.kind === 'failed' || entry.outcome?.taken === false)
      this.#policy = SecretPolicy.of(withLastNames(this.#redact));
    for (const key in entry) {
      const value = entry[key as keyof HistoryEntry];
      if (value !== undefined) shown[key] = OWN_FIELDS.has(key) ? value : this.#value(value);
    }
    this.#policy = policy;
    for (const key of ['event', 'input', 'further', 'key'])
      if (key in shown) shown[key] = this.#withoutCopies(shown[key], (part) => this.#value(part));
    if (entry.calls)
      shown.calls = entry.calls.map((call) => this.#withoutQuotes(mapFields(call, (v) => this.#value(v))));
    return this.#withoutQuotes(shown) as HistoryEntry;
  }

  #withoutQuotes<T extends object>(failure: T): T {
    const isText = (value: unknown, key: string) => typeof value === 'string' && (key === 'error' || key === 'cause');
    return mapFields(failure, (value, key) => (isText(value, key) ? this.copies.quotation(value) : value));
  }

  #withoutCopies<T>(value: T, redact: (value: T) => T): T {
    if (this.copies.size === 0) return value;
    const policy = this.#policy;
    this.#policy = undefined;
    const shown = redact(value);
    this.#policy = policy;
    return shown;
  }

  #actor(actor: ActorRecord): ActorRecord {
    const snapshot = this.#snapshot(actor.snapshot);
    if (actor.timers.length === 0 && snapshot === actor.snapshot) return actor;
    const timers = actor.timers.map((timer) => {
      const event = this.#value(timer.event);
      return event === timer.event ? timer : { ...timer, event };
    });
    return { ...actor, snapshot, timers };
  }

  #snapshot<T extends object>(snapshot: T): T {
    if (!('children' in snapshot))
      return mapFields(snapshot, (value, key) => (key === 'status' ? value : this.#part(snapshot, key, value)));
    return mapFields(snapshot, (value: object, key) => {
      if (key !== 'children') return STRUCTURE.has(key) ? value : this.#value(value);
      return mapFields(value, (child: object) =>
        mapFields(child, (part: object, field) => (field === 'snapshot' ? this.#snapshot(part) : part)),
      );
    });
  }

  #value<T>(value: T): T {
    if (typeof value === 'string') return (this.#policy?.text(value, this.#addCopy) ?? this.copies.text(value)) as T;
    if (typeof value !== 'object' || value === null || isBytes(value)) return value;
    if (Array.isArray(value)) return this.#items(value) as T;
    if (isSet(value)) return new Set(this.#items([...value])) as T;
    if (isMap(value)) return new Map(this.#entries(value, [...value])) as T;
    const outer = this.#policy;
    this.#policy = outer?.within(value);
    const shown = this.#fields(value);
    this.#policy = outer;
    return shown as T;
  }

  #fields(holder: object): object {
    for (const key in holder)
      if (this.#key(key, 0) !== key) return Object.fromEntries(this.#entries(holder, Object.entries(holder)));
    return mapFields(holder, (value, key) => this.#part(holder, key, value));
  }

  #items(items: readonly unknown[]): readonly unknown[] {
    const shown = items.map((item, at) => this.#part(items, at, item));
    return shown.every((item, at) => Object.is(item, items[at])) ? items : shown;
  }

  #entries(holder: object, entries: readonly (readonly [unknown, unknown])[]): [unknown, unknown][] {
    return entries.map(([key, value], at) =>
      typeof key === 'string'
        ? [this.#key(key, at), this.#part(holder, key, value)]
        : [this.#value(key), this.#value(value)],
    );
  }

  #key(key: string, at: number): string {
    return (this.#policy ?? this.copies).key(key, at);
  }

  #part(holder: object, key: string | number, value: unknown): unknown {
    // An event's type may equal a weak password.
    if (!this.#policy) return key === 'type' ? value : this.#value(value);
    if (this.#policy.hides(this.#path, holder, key, value)) {
      this.copies.add(value);
      return SECRET_PLACEHOLDER;
    }
    this.#path.push(key);
    const shown = this.#value(value);
    this.#path.pop();
    return shown;
  }
}
