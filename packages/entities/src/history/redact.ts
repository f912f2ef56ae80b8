import {
  entryName,
  isCredentialField,
  isHiddenInTrace,
  isListedName,
  keyWithoutCredentials,
  SECRET_PLACEHOLDER,
  withoutCredentials,
} from '@synod/protocol/internal';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { HistoryEntry } from './format.ts';

type Fields = Record<string, unknown>;

/** The fields of a snapshot that describe the chart. A state or a child may be named `password`. */
const STRUCTURE = new Set(['status', 'value', 'historyValue', 'ended']);

/** Hidden texts of at least this length are also hidden where the same record repeats them, up to this many. */
const MIN_ECHO_LENGTH = 8;
const MAX_ECHOES = 32;

/** The names that no built-in rule concerns. A lookup is faster than the rules. */
const plainNames = new Set<string>();

function isPlainName(name: string): boolean {
  if (plainNames.has(name)) return true;
  if (name === 'value' || isCredentialField({}, name, '') || withoutCredentials(name) !== name) return false;
  if (name.includes('=') || name.includes('"')) return false;
  if (plainNames.size > 4_096) plainNames.clear();
  if (name.length <= 64) plainNames.add(name);
  return true;
}

/** Returns `source` itself if no field changes. */
function mapFields<T extends object>(source: T, map: (value: never, key: string) => unknown): T {
  let copy: T | undefined;
  for (const key in source) {
    const shown = map(source[key] as never, key);
    if (Object.is(shown, source[key])) continue;
    copy ??= { ...source };
    copy[key] = shown as never;
  }
  return copy ?? source;
}

/** Replaces the credentials in the stored values of one record. It copies only the containers that hold one. */
export class Redactor {
  readonly #names: readonly string[] | undefined;
  #hidden: Set<string> | undefined;
  #echoes: readonly string[] | undefined;

  constructor(names: readonly string[]) {
    this.#names = names.length > 0 ? names : undefined;
  }

  actor(actor: ActorRecord): ActorRecord {
    const shown = this.#actor(actor);
    return this.#hidden ? this.#withoutEchoes(() => this.#actor(shown)) : shown;
  }

  /** An error may quote a credential, and a promise may return one without a name. */
  #withoutEchoes<T>(redact: () => T): T {
    this.#echoes = [...(this.#hidden ?? [])].sort((a, b) => b.length - a.length);
    const shown = redact();
    this.#echoes = undefined;
    return shown;
  }

  #actor(actor: ActorRecord): ActorRecord {
    const snapshot = this.#snapshot(actor.snapshot);
    if (actor.timers.length === 0 && snapshot === actor.snapshot) return actor;
    const timers = actor.timers.map((timer) => ({ ...timer, event: this.#value(timer.event) }));
    return { ...actor, snapshot, timers };
  }

  /** Call it after `actor`, whose credentials it also looks for. */
  entry(entry: HistoryEntry): HistoryEntry {
    const shown: Fields = {};
    for (const key in entry) {
      const value = entry[key as keyof HistoryEntry];
      if (value !== undefined) shown[key] = key === 'outcome' || key === 'target' ? value : this.#value(value);
    }
    if (!this.#hidden) return shown as HistoryEntry;
    for (const key of ['event', 'input', 'error', 'further'])
      if (key in shown) shown[key] = this.#withoutEchoes(() => this.#value(shown[key]));
    return shown as HistoryEntry;
  }

  #snapshot<T extends object>(snapshot: T): T {
    const isMachine = 'children' in snapshot;
    if (!isMachine) return this.#value(snapshot);
    return mapFields(snapshot, (value: object, key) => {
      if (key !== 'children') return STRUCTURE.has(key) ? value : this.#value(value);
      return mapFields(value, (child: object) =>
        mapFields(child, (part: object, field) => (field === 'snapshot' ? this.#snapshot(part) : part)),
      );
    });
  }

  #value<T>(value: T): T {
    if (typeof value === 'string') return this.#text(value) as T;
    if (typeof value !== 'object' || value === null || value instanceof Uint8Array) return value;
    if (Array.isArray(value)) return this.#items(value) as T;
    if (value instanceof Set) return new Set(this.#items([...value])) as T;
    if (value instanceof Map) return new Map(this.#entries(value, [...value])) as T;
    for (const key in value)
      if (!isPlainName(key)) return Object.fromEntries(this.#entries(value, Object.entries(value)));
    return mapFields(value, this.#plainField);
  }

  readonly #plainField = (value: unknown, key: string): unknown => {
    if (this.#echoes && key === 'type') return value;
    return isListedName(this.#names, key) ? this.#hide(value) : this.#value(value);
  };

  #text(text: string): string {
    if (!this.#echoes) return withoutCredentials(text, this.#names);
    return this.#echoes.reduce((rest, secret) => rest.replaceAll(secret, SECRET_PLACEHOLDER), text);
  }

  #items(items: readonly unknown[]): readonly unknown[] {
    const shown = items.map((item) => {
      const isEntry = entryName(item) !== undefined && typeof (item as unknown[])[1] === 'string';
      return isEntry ? this.#entries(items, [item as [string, string]])[0] : this.#value(item);
    });
    return shown.every((item, at) => Object.is(item, items[at])) ? items : shown;
  }

  #entries(holder: object, entries: readonly (readonly [unknown, unknown])[]): [unknown, unknown][] {
    return entries.map(([key, value], at) => {
      if (typeof key !== 'string') return [this.#value(key), this.#value(value)];
      const isHidden = typeof value !== 'boolean' && isHiddenInTrace(holder, key, value);
      return [keyWithoutCredentials(key, at, this.#names), isHidden ? this.#hide(value) : this.#plainField(value, key)];
    });
  }

  /** An empty value stays, because guards test for it. */
  #hide(value: unknown): unknown {
    if ((value ?? '') === '') return value;
    if (typeof value === 'string' && value.length >= MIN_ECHO_LENGTH && (this.#hidden?.size ?? 0) < MAX_ECHOES)
      this.#hidden = (this.#hidden ?? new Set()).add(value);
    return SECRET_PLACEHOLDER;
  }
}
