import { describeError, isPlainObject, SECRET_PLACEHOLDER } from '@synod/protocol/internal';
import * as xstate from 'xstate';
import {
  type EncodedFields,
  type EncodedValue,
  encodeFieldName,
  OMITTED_FIELDS_KEY,
  type OmittedValue,
  SNAPSHOT_FIELDS,
} from '../pure/app/values.ts';
import { isCredentialField, withoutCredentials } from './credentials.ts';
import type { RawRead } from './guard-reads.ts';
import { classNameOf, encodeLeafObject, encodePrimitive } from './leaf-values.ts';
import type { RecordingOptions, ValueLimits } from './options.ts';

/** Keeps the function that encodes an omitted part, and returns its id. */
export type KeepOmitted = (load: () => unknown) => string;

/** `credential`: texts and numbers are hidden, flags are not. `shown`: the default redaction is off. */
type Secrecy = 'default' | 'credential' | 'shown';

/** The factor on the limits for a part that is loaded on demand, and for the inputs that a copied test needs. */
export const LARGE_SCALE = 10;
/** This many characters count as one value. */
const CHARACTERS_PER_VALUE = 30;
/** The longest string that is loaded on demand. It fits into a frame. */
const MAX_TEXT = 500_000;
/** A class instance counts as this many levels, because it often leads into a framework's internals. */
const INSTANCE_LEVELS = 3;

/** Encodes one value of an app, within limits and without its secrets. */
export class ValueEncoder {
  readonly #options: RecordingOptions;
  readonly #keep: KeepOmitted;
  readonly #limits: Required<Omit<ValueLimits, 'values'>>;
  readonly #path: string[];
  /** The objects that enclose the current one. */
  readonly #around: object[] = [];
  #secrecy: Secrecy = 'default';
  #left: number;

  constructor(options: RecordingOptions, keep: KeepOmitted, path: string[], scale = 1) {
    const { depth = 10, items = 100, characters = 2_000, values = 2_000 } = options.limits ?? {};
    this.#options = options;
    this.#keep = keep;
    this.#path = path;
    this.#limits = { depth, items: items * scale, characters: characters * scale };
    this.#left = values * scale;
  }

  /** Encodes all fields of a context or an event. */
  fields(holder: object, keys = Object.keys(holder), depth = 0): EncodedFields {
    const fields: Record<string, EncodedValue> = Object.create(null);
    for (const [at, key] of keys.entries()) {
      if (depth > 0 && this.#isFull(at)) {
        fields[OMITTED_FIELDS_KEY] = this.#omit({ count: keys.length - at }, (next) =>
          next.fields(holder, keys.slice(at), 1),
        );
        break;
      }
      fields[encodeFieldName(key)] = this.#field(holder, key, depth);
    }
    return fields;
  }

  /** Encodes a value that a guard read. It is hidden if an object around it is hidden, or loses it in `serialize`. */
  read({ path, holders }: RawRead): EncodedValue {
    let holder = holders[1] as object;
    for (const key of path.slice(1, -1)) {
      this.#path.push(key);
      const inner = this.#prepare(holder, key, Reflect.get(holder, key));
      if (typeof inner !== 'object' || inner === null) return SECRET_PLACEHOLDER;
      holder = inner;
    }
    const key = path.at(-1) ?? '';
    return key in Object(holders.at(-1)) && !(key in holder) ? SECRET_PLACEHOLDER : this.#field(holder, key, 1);
  }

  /** Applies `redact` and `serialize` to the field at the current path, and sets its secrecy. */
  #prepare(holder: object, key: string, value: unknown): unknown {
    const { redact, serialize } = this.#options;
    const isHidden = typeof redact === 'function' ? redact(value, [...this.#path]) : redact?.includes(key) || undefined;
    if (isHidden) return SECRET_PLACEHOLDER;
    if (isHidden === false || (key === 'value' && xstate.isMachineSnapshot(holder))) this.#secrecy = 'shown';
    else if (this.#secrecy === 'default' && isCredentialField(holder, key, value)) this.#secrecy = 'credential';
    return serialize ? serialize(value, [...this.#path]) : value;
  }

  #field(holder: object, key: string, depth: number): EncodedValue {
    const secrecy = this.#secrecy;
    this.#path.push(key);
    try {
      return this.#value(this.#prepare(holder, key, (holder as Record<string, unknown>)[key]), depth + 1);
    } catch (error) {
      return `(unreadable: ${describeError(error)})`;
    } finally {
      this.#path.pop();
      this.#secrecy = secrecy;
    }
  }

  #value(value: unknown, depth: number): EncodedValue {
    this.#left--;
    if (typeof value === 'string') return this.#string(value);
    if (this.#secrecy === 'credential' && (typeof value === 'number' || typeof value === 'bigint'))
      return SECRET_PLACEHOLDER;
    if (typeof value !== 'object' || value === null) return encodePrimitive(value);
    const isPlain = Array.isArray(value) || isPlainObject(value);
    const leaf = isPlain ? undefined : encodeLeafObject(value);
    if (leaf) return leaf.$ === 'url' ? { ...leaf, text: this.#redacted(leaf.text) } : leaf;
    if (this.#around.includes(value)) return { $: 'cycle' };
    if (depth > this.#limits.depth || this.#left < 0)
      return this.#omit({ text: classNameOf(value) }, (next) => next.#value(value, 1));
    this.#around.push(value);
    try {
      if (Array.isArray(value)) return this.#items(value, depth);
      if (xstate.isMachineSnapshot(value)) return this.fields(value, SNAPSHOT_FIELDS, depth);
      return isPlain ? this.fields(value, Object.keys(value), depth) : this.#instance(value, depth);
    } finally {
      this.#around.pop();
    }
  }

  #redacted(text: string): string {
    if (this.#secrecy === 'shown' || text === '') return text;
    return this.#secrecy === 'credential' ? SECRET_PLACEHOLDER : withoutCredentials(text);
  }

  #string(value: string): EncodedValue {
    const { characters } = this.#limits;
    this.#left -= Math.floor(Math.min(value.length, characters) / CHARACTERS_PER_VALUE);
    if (value.length <= characters || this.#secrecy === 'credential') return this.#redacted(value);
    // Redact beyond the cut, which may be in the middle of a credential.
    const text = `${this.#redacted(value.slice(0, characters + 2_000)).slice(0, characters)}…`;
    return this.#omit(
      { text },
      (next) => next.#redacted(value).slice(0, MAX_TEXT) + (value.length > MAX_TEXT ? '…' : ''),
    );
  }

  #instance(value: object, depth: number): EncodedValue {
    if (value instanceof Error) {
      const keys = Object.getOwnPropertyNames(value).filter((key) => !['name', 'message', 'stack'].includes(key));
      const text = (part: unknown) => this.#redacted(String(part ?? '')).slice(0, this.#limits.characters);
      const fields = this.fields(value, keys, depth);
      return { $: 'error', name: String(value.name), message: text(value.message), stack: text(value.stack), fields };
    }
    const name = classNameOf(value);
    if (ArrayBuffer.isView(value)) return { $: 'list', name, items: this.#items(value as Uint8Array, depth) };
    // Other iterables may be endless, or be consumed by reading.
    if (Symbol.iterator in value && ('has' in value || 'length' in value)) {
      const items = Array.from(value as Iterable<unknown>);
      const custom = 'has' in value && value.constructor !== Map && value.constructor !== Set;
      if ('get' in value && 'set' in value && !('push' in value) && items.every(Array.isArray))
        return { $: 'map', entries: this.#entries(items, depth), ...(custom && { custom }) };
      return { $: 'list', name, items: this.#items(items, depth), ...(custom && { custom }) };
    }
    // A class may define `toJSON` to keep fields private.
    const shown: unknown = 'toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON() : value;
    const holder = typeof shown === 'object' && shown !== null ? shown : { value: shown };
    return { $: 'instance', name, fields: this.fields(holder, Object.keys(holder), depth + INSTANCE_LEVELS - 1) };
  }

  #items(list: ArrayLike<unknown>, depth: number): EncodedValue[] {
    return this.#page(list.length, 0, depth, (encoder, at, level) => encoder.#field(list, String(at), level));
  }

  #entries(entries: readonly unknown[][], depth: number) {
    return this.#page(entries.length, 0, depth, (encoder, at, level) => {
      const [key, value] = entries[at] ?? [];
      const name = typeof key === 'string' ? key : String(at);
      return [encoder.#value(key, level + 1), encoder.#field({ [name]: value }, name, level)] as const;
    });
  }

  /** Encodes the elements from `start` that fit, followed by a marker for the rest. */
  #page<T>(
    length: number,
    start: number,
    depth: number,
    encode: (encoder: ValueEncoder, at: number, depth: number) => T,
  ): (T | OmittedValue)[] {
    const page: T[] = [];
    for (let at = start; at < length; at++) {
      if (this.#isFull(page.length))
        return [...page, this.#omit({ count: length - at }, (next) => next.#page(length, at, 1, encode))];
      page.push(encode(this, at, depth));
    }
    return page;
  }

  #isFull(count: number): boolean {
    return count >= this.#limits.items || this.#left <= 0;
  }

  #omit(summary: Pick<OmittedValue, 'count' | 'text'>, load: (encoder: ValueEncoder) => unknown): OmittedValue {
    const [path, secrecy] = [[...this.#path], this.#secrecy];
    const id = this.#keep(() => {
      const encoder = new ValueEncoder(this.#options, this.#keep, [...path], LARGE_SCALE);
      encoder.#secrecy = secrecy;
      return load(encoder);
    });
    return { $: 'more', id, ...summary };
  }
}
