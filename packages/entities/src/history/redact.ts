import {
  entryName,
  isCredentialField,
  isHiddenInTrace,
  keyWithoutCredentials,
  SECRET_PLACEHOLDER,
  SecretNames,
  withoutCredentials,
} from '@synod/protocol/internal/secrets';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { HistoryEntry } from './format.ts';

type Fields = Record<string, unknown>;

/** The fields of a snapshot that describe the chart. A state or a child may be named `password`. */
const STRUCTURE = new Set(['status', 'value', 'historyValue', 'ended']);

/** In a flat list such as Node's `rawHeaders`, a secret follows each of these names. */
const SECRET_HEADER = /^((set-)?cookie|(proxy-)?authorization|x-[\w-]*(key|token))$/i;

/** A weak password may equal the name of a field, so keys are not searched for plain words. */
const WORD = /^[a-z_]{1,19}$/i;

const NONE: readonly string[] = [];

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

const MIN_ECHO_LENGTH = 8;
const MAX_ECHOES = 32;
const SCHEME = /^(Bearer|Basic|Token) +(?=.{8})/i;

/** Collects the texts of a hidden value, which are also hidden where a record repeats them. */
function collectEchoes(value: unknown, texts: Set<string>): void {
  if (texts.size >= MAX_ECHOES) return;
  if (typeof value === 'string') {
    if (value.length >= MIN_ECHO_LENGTH && value !== SECRET_PLACEHOLDER) texts.add(value.replace(SCHEME, ''));
  } else if (typeof value === 'object' && value !== null && !ArrayBuffer.isView(value)) {
    const items = value instanceof Map || value instanceof Set ? value.values() : Object.values(value);
    for (const item of items) collectEchoes(item, texts);
  }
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
  readonly #names: SecretNames | undefined;
  readonly #earlier: readonly string[];
  readonly #path: string[] = [];
  /** Nested secrets have their own limit, so that a long list of keys does not displace a password. */
  #hidden: Record<'direct' | 'nested', Set<string>> | undefined;
  #echoes: readonly string[] | undefined;

  /** `earlier` has the `secrets` from before the step, which the step may have both quoted and cleared. */
  constructor(names: readonly string[], earlier = NONE) {
    this.#names = SecretNames.of(names);
    this.#earlier = earlier;
    if (earlier.length > 0) this.#hidden = { direct: new Set(), nested: new Set() };
  }

  /** The texts of the fields that were hidden so far. */
  get secrets(): readonly string[] {
    return this.#hidden ? [...this.#hidden.direct, ...this.#hidden.nested] : NONE;
  }

  actor(actor: ActorRecord): ActorRecord {
    const shown = this.#actor(actor);
    return this.#hidden ? this.#withoutEchoes(shown, (part) => this.#actor(part)) : shown;
  }

  /** An error may quote a credential, and a promise may return one without a name. */
  #withoutEchoes<T>(value: T, redact: (value: T) => T): T {
    this.#echoes = [...new Set([...this.secrets, ...this.#earlier])].sort((a, b) => b.length - a.length);
    const shown = this.#echoes.length > 0 ? redact(value) : value;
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
    for (const key of ['event', 'input', 'error', 'further', 'key'])
      if (key in shown) shown[key] = this.#withoutEchoes(shown[key], (part) => this.#value(part));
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
      if (!isPlainName(key) || this.#isEchoKey(key))
        return Object.fromEntries(this.#entries(value, Object.entries(value)));
    return mapFields(value, this.#plainField);
  }

  readonly #plainField = (value: unknown, key: string): unknown => {
    if (this.#echoes && key === 'type') return value;
    if (!this.#names) return this.#value(value);
    if (!this.#echoes && this.#names.hides(this.#path, key)) return this.#hide(value);
    this.#path.push(key);
    const shown = this.#value(value);
    this.#path.pop();
    return shown;
  };

  #isEchoKey(key: string): boolean {
    if (this.#echoes) for (const secret of this.#echoes) if (key.includes(secret) && !WORD.test(secret)) return true;
    return false;
  }

  #text(text: string): string {
    if (!this.#echoes) return withoutCredentials(text, this.#names?.endsPath);
    return this.#echoes.reduce((rest, secret) => rest.replaceAll(secret, SECRET_PLACEHOLDER), text);
  }

  #items(items: readonly unknown[]): readonly unknown[] {
    const shown = items.map((item, at) => {
      const name = at % 2 === 1 && typeof item === 'string' && items[at - 1];
      if (typeof name === 'string' && SECRET_HEADER.test(name)) return this.#hide(item);
      const isEntry = entryName(item) !== undefined && typeof (item as unknown[])[1] === 'string';
      return isEntry ? this.#entries(items, [item as [string, string]])[0] : this.#value(item);
    });
    return shown.every((item, at) => Object.is(item, items[at])) ? items : shown;
  }

  #entries(holder: object, entries: readonly (readonly [unknown, unknown])[]): [unknown, unknown][] {
    return entries.map(([key, value], at) => {
      if (typeof key !== 'string') return [this.#value(key), this.#value(value)];
      const isHidden =
        typeof value !== 'boolean' &&
        ((isHiddenInTrace(holder, key, value) && !this.#names?.exempts([...this.#path, key])) ||
          (key === 'value' && this.#names?.hidesValueOf(this.#path, holder)));
      const name = this.#isEchoKey(key)
        ? `${this.#text(key)} #${at + 1}`
        : keyWithoutCredentials(key, at, this.#names?.endsPath);
      return [name, isHidden ? this.#hide(value) : this.#plainField(value, key)];
    });
  }

  /** An empty value stays, because guards test for it. */
  #hide(value: unknown): unknown {
    if ((value ?? '') === '') return value;
    this.#hidden ??= { direct: new Set(), nested: new Set() };
    collectEchoes(value, this.#hidden[typeof value === 'string' ? 'direct' : 'nested']);
    return SECRET_PLACEHOLDER;
  }
}
