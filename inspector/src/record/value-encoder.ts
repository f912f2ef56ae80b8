// Values are encoded without a library, because one pass must redact them, stop at limits, and be able to resume.

import { SECRET_PLACEHOLDER, type SecretPolicy } from '@synod/protocol/internal/secrets';
import { isPlainObject } from '@synod/protocol/internal/values';
import { describeError, isError, isMap, isSet, localPrototypeOf } from '@synod/statechart/internal';
import * as xstate from 'xstate';
import {
  type EncodedFields,
  type EncodedValue,
  encodeFieldName,
  OMITTED_FIELDS_KEY,
  type OmittedValue,
  SNAPSHOT_FIELDS,
} from '../model/app/values.ts';
import { FieldBudget } from './field-budget.ts';
import type { RawRead } from './guard-reads.ts';
import { detachedText } from './kept-values.ts';
import { classNameOf, encodeLeafObject, encodePrimitive } from './leaf-values.ts';
import { isData, OmittedSecrets } from './omitted-secrets.ts';
import { type EncodingOptions, INSTANCE_LEVELS, limitsOf, policyOf, type ValueLimits } from './options.ts';
import { errorKeys, GETTER, isVueRef, itemsOf, listOf, ownValue, readable, vueRefValue } from './quiet-reads.ts';

/** Keeps the function that encodes an omitted part of `owner`, and returns its id. */
export type KeepOmitted = (owner: object, load: () => unknown) => string;

/** `credential`: texts and numbers are hidden, flags are not. `shown`: the default redaction is off. */
type Secrecy = 'default' | 'credential' | 'shown';

type Summary = Pick<OmittedValue, 'count' | 'text'>;

/** Encodes an omitted part. */
type Load = (encoder: ValueEncoder) => unknown;

/** The factor on the limits for a part that is loaded on demand, and for the inputs that a copied test needs. */
export const LARGE_SCALE = 10;
/** This many characters count as one value. */
const CHARACTERS_PER_VALUE = 30;
/** The longest string that is loaded on demand. It fits into a frame. */
const MAX_TEXT = 500_000;
const BUILT_IN_TO_JSON = /^function toJSON\(\) \{\s*\[native code\]/;

const unreadable = (error: unknown): string => `(unreadable: ${describeError(error)})`;

/** Encodes one value of an app, within limits and without its secrets. */
export class ValueEncoder {
  readonly #options: EncodingOptions;
  readonly #keep: KeepOmitted;
  readonly #limits: Required<ValueLimits>;
  readonly #path: string[];
  /** The objects that enclose the current one. */
  readonly #around: object[] = [];
  /** The policy for the current value. */
  #policy: SecretPolicy;
  #secrecy: Secrecy = 'default';
  #left: number;
  /** Whether the page has asked for the value. */
  #isOnDemand = false;
  /** Whether the current value is inside a reactive object of Vue, where a ref stands for its value. */
  #unwrapsRefs = false;
  #omitted: OmittedSecrets | undefined;
  /** Set if it only searches an omitted part for secrets. It names the field and its secrecy. */
  #searchedPlace: string | undefined;

  constructor(options: EncodingOptions, keep: KeepOmitted, path: string[], scale = 1) {
    this.#options = options;
    this.#keep = keep;
    this.#path = path;
    this.#policy = policyOf(options);
    this.#limits = limitsOf(options, scale);
    this.#left = this.#limits.values;
  }

  /** Whether no effect can track a read. */
  get #isUntracked(): boolean {
    return this.#isOnDemand || this.#options.untrack !== undefined;
  }

  /** Encodes all fields of a context or an event. */
  fields(given: object): EncodedFields {
    const holder = readable(given, this.#isUntracked);
    this.#unwrapsRefs = holder !== given;
    return holder ? this.#fields(holder, 0) : { [OMITTED_FIELDS_KEY]: this.#omitObject(given) };
  }

  #fields(holder: object, depth: number, keysOf: (holder: object) => string[] = Object.keys, start = 0): EncodedFields {
    const keys = keysOf(holder);
    const outer = this.#policy;
    this.#policy = outer.within(holder, ownValue);
    const fields: Record<string, EncodedValue> = keys.includes('__proto__') ? Object.create(null) : {};
    const values = depth === 0 ? keys.map((key) => ownValue(holder, key)) : undefined;
    const budget = values && new FieldBudget(values, this.#left, limitsOf(this.#options).values);
    for (let at = start; at < keys.length; at++) {
      if (depth > 0 && this.#isFull(at - start)) {
        const count = keys.length - at;
        fields[OMITTED_FIELDS_KEY] = this.#cut(holder, { count }, (next) => next.#fields(holder, 1, keysOf, at));
        break;
      }
      const key = keys[at] as string;
      const name = this.#secrecy === 'shown' ? key : this.#key(key, at);
      const value = values ? values[at] : ownValue(holder, key);
      if (budget) this.#left = budget.allowance;
      fields[encodeFieldName(name)] = this.#field(holder, key, value, depth);
      budget?.charge(value, this.#left);
    }
    this.#policy = outer;
    return fields;
  }

  /** Encodes a value that a guard read. It is hidden if an object around it is hidden, or loses it in `serialize`. */
  read({ path, holders, value }: RawRead): EncodedValue {
    if (path.length === 1) return this.#value(value, 1);
    let holder = holders[1] as object;
    for (let at = 1; ; at++) {
      const key = path[at] ?? '';
      const isLast = at >= path.length - 1;
      const isOriginal = holder === holders[at];
      this.#policy = this.#policy.within(holder, ownValue);
      const found = isOriginal ? (isLast ? value : holders[at + 1]) : Reflect.get(holder, key);
      if (isLast) {
        const isLost = !isOriginal && key in Object(holders[at]) && !(key in holder);
        return isLost ? SECRET_PLACEHOLDER : this.#field(holder, key, found, 1);
      }
      const inner = this.#prepare(holder, key, found);
      if (typeof inner !== 'object' || inner === null) return SECRET_PLACEHOLDER;
      holder = inner;
    }
  }

  /** Adds a field to the current path, applies `redact` and `serialize` to it, and sets its secrecy. */
  #prepare(holder: object, key: string, value: unknown): unknown {
    const { redact, serialize } = this.#options;
    const secrecy = this.#policy.secrecyOf(this.#path, holder, key, value);
    this.#path.push(key);
    const isHidden = typeof redact === 'function' ? redact(value, [...this.#path]) : undefined;
    if (isHidden ?? secrecy === 'named') return (value ?? '') === '' ? value : this.#hide(value);
    if (isHidden === false || (key === 'value' && xstate.isMachineSnapshot(holder))) this.#secrecy = 'shown';
    else if (this.#secrecy === 'default' && secrecy === 'credential') this.#secrecy = secrecy;
    return serialize ? serialize(value, [...this.#path]) : value;
  }

  #field(holder: object, key: string, value: unknown, depth: number): EncodedValue {
    if (value === GETTER) return this.#omitGetter(holder, key);
    const secrecy = this.#secrecy;
    const unwrapsRefs = this.#unwrapsRefs;
    const levels = this.#path.length;
    try {
      return this.#value(this.#prepare(holder, key, value), depth + 1);
    } catch (error) {
      return unreadable(error);
    } finally {
      if (this.#path.length > levels) this.#path.pop();
      this.#secrecy = secrecy;
      this.#unwrapsRefs = unwrapsRefs;
    }
  }

  #value(value: unknown, depth: number): EncodedValue {
    this.#left--;
    if (typeof value === 'string') return this.#string(value);
    if (typeof value === 'number' || typeof value === 'bigint') return this.#number(value);
    if (typeof value !== 'object' || value === null) return encodePrimitive(value);
    const raw = readable(value, this.#isUntracked);
    if (!raw) return this.#omitObject(value);
    this.#unwrapsRefs ||= raw !== value;
    if (this.#searchedPlace === undefined) return this.#object(raw, depth);
    if (!isData(raw)) return null;
    if (this.#around.length > 0) return this.#object(raw, depth);
    this.#omitted?.search(raw, this.#path, this.#searchedPlace, () => this.#object(raw, depth));
    return null;
  }

  #object(value: object, depth: number): EncodedValue {
    const isPlain = Array.isArray(value) || isPlainObject(value);
    const leaf = isPlain ? undefined : encodeLeafObject(value);
    if (leaf?.$ === 'actor') return this.#options.referTo?.(() => value) ?? leaf;
    if (leaf) return leaf.$ === 'url' ? { ...leaf, text: this.#redacted(leaf.text) } : leaf;
    if (this.#around.includes(value)) return { $: 'cycle' };
    if (depth > this.#limits.depth || this.#left < 0)
      return this.#cut(value, { text: classNameOf(value) }, (next) => next.#value(value, 1));
    this.#around.push(value);
    try {
      if (Array.isArray(value)) return this.#items(value, depth);
      if (xstate.isMachineSnapshot(value)) return this.#fields(value, depth, () => SNAPSHOT_FIELDS);
      return isPlain ? this.#fields(value, depth) : this.#instance(value, depth);
    } finally {
      this.#around.pop();
    }
  }

  /** Returns a text without its secrets, however long it is. */
  text(text: string): string {
    return this.#redacted(text);
  }

  #redacted(text: string): string {
    if (this.#secrecy === 'shown' || text === '') return text;
    if (this.#secrecy === 'credential') return this.#hide(text);
    if (this.#isSecret(text)) return SECRET_PLACEHOLDER;
    this.#noteShown(text);
    const { secrets } = this.#options;
    const shown = this.#policy.text(secrets?.withoutQuotations(text) ?? text, this.#noteSecret);
    // An event's type may contain a weak password.
    return this.#path.at(-1) === 'type' ? shown : (secrets?.withoutParts(shown) ?? shown);
  }

  #isSecret(text: string): boolean {
    return this.#secrecy === 'default' ? !!this.#options.secrets?.has(text) : this.#secrecy === 'credential';
  }

  #number(value: number | bigint): EncodedValue {
    if (this.#secrecy === 'credential') return this.#hide(value);
    if (this.#secrecy === 'default' && this.#options.secrets?.hasNumber(value)) return this.#placeholderOf(value);
    this.#noteShown(value);
    return encodePrimitive(value);
  }

  #key(key: string, position: number): string {
    const shown = this.#policy.key(key, position);
    this.#noteShown(shown);
    return this.#options.secrets?.key(shown, position) ?? shown;
  }

  /** Returns the placeholder for a value, and notes it, so that its copies are hidden too. */
  #hide(value: unknown): string {
    this.#noteSecret(value);
    return this.#placeholderOf(value);
  }

  #placeholderOf(value: unknown): string {
    const { nonTextFields, secrets } = this.#options;
    if (typeof value === 'string' || !nonTextFields) return SECRET_PLACEHOLDER;
    for (const key of this.#path.slice(1).map((each) => this.#policy.text(each)))
      if (/\D/.test(key)) nonTextFields.add(secrets?.withoutParts(key) ?? key);
    return SECRET_PLACEHOLDER;
  }

  readonly #noteSecret = (value: unknown): void => this.#options.noteSecret?.(value, this.#path);

  #noteShown(value: string | number | bigint): void {
    if (!this.#isOnDemand) this.#options.shownTexts?.push(value);
  }

  #string(value: string): EncodedValue {
    const { characters } = this.#limits;
    this.#left -= Math.floor(Math.min(value.length, characters) / CHARACTERS_PER_VALUE);
    if (value.length <= characters || this.#isSecret(value)) return this.#redacted(value);
    this.#noteShown(value);
    // Redact beyond the cut, which may be in the middle of a credential.
    const text = `${this.#redacted(value.slice(0, characters + 2_000)).slice(0, characters)}…`;
    const kept = detachedText(value);
    const end = value.length > MAX_TEXT ? '…' : '';
    return this.#omit({ kept }, { text }, (next) => next.#redacted(kept).slice(0, MAX_TEXT) + end);
  }

  #instance(value: object, depth: number): EncodedValue {
    if (isVueRef(value)) return this.#ref(value, depth);
    if (isError(value)) {
      const text = (part: unknown) => this.#redacted(String(part ?? '')).slice(0, this.#limits.characters);
      const fields = this.#fields(value, depth, errorKeys);
      return { $: 'error', name: String(value.name), message: text(value.message), stack: text(value.stack), fields };
    }
    const name = classNameOf(value);
    if (ArrayBuffer.isView(value)) return { $: 'list', name, items: this.#items(value, depth) };
    // Other iterables may be endless, or be consumed by reading.
    if (Symbol.iterator in value && ('has' in value || 'length' in value)) {
      const custom = 'has' in value && ![Map.prototype, Set.prototype].includes(localPrototypeOf(value) as never);
      if (
        'get' in value &&
        'set' in value &&
        !('push' in value) &&
        (isMap(value) || Array.from(itemsOf(value)).every(Array.isArray))
      )
        return { $: 'map', entries: this.#entries(value, depth), ...(custom && { custom, name }) };
      const marks = custom && { custom, ...(isSet(value) && { extendsSet: custom }) };
      return { $: 'list', name, items: this.#items(value, depth), ...marks };
    }
    // A class may define `toJSON` to keep fields private.
    const toJSON = 'toJSON' in value && typeof value.toJSON === 'function' ? value.toJSON : undefined;
    if (toJSON && !this.#isOnDemand && !BUILT_IN_TO_JSON.test(String(toJSON))) return this.#omitObject(value);
    const shown: unknown = toJSON ? toJSON.call(value) : value;
    const holder = (typeof shown === 'object' && shown && readable(shown, this.#isUntracked)) || { value: shown };
    return { $: 'instance', name, fields: this.#fields(holder, depth + INSTANCE_LEVELS - 1) };
  }

  #ref(ref: object, depth: number): EncodedValue {
    const value = vueRefValue(ref);
    const isUnwrapped = this.#unwrapsRefs;
    const encoded = value === GETTER ? this.#omitGetter(ref, 'value') : this.#value(value, depth);
    return isUnwrapped ? encoded : { $: 'instance', name: 'Ref', fields: { value: encoded } };
  }

  #items(owner: object, depth: number): EncodedValue[] {
    return this.#page(owner, 0, depth, (encoder, list, at, level) =>
      encoder.#field(list, String(at), ownValue(list, at), level),
    );
  }

  #entries(owner: object, depth: number) {
    return this.#page(owner, 0, depth, (encoder, entries, at, level) => {
      const [key, value] = entries[at] as unknown[];
      const name = typeof key === 'string' ? key : String(at);
      return [encoder.#value(key, level + 1), encoder.#field({}, name, value, level)] as const;
    });
  }

  /** Encodes the elements from `start` that fit, followed by a marker for the rest. */
  #page<T>(
    owner: object,
    start: number,
    depth: number,
    encode: (encoder: ValueEncoder, list: ArrayLike<unknown>, at: number, depth: number) => T,
  ): (T | OmittedValue)[] {
    const list = listOf(owner);
    const page: T[] = [];
    for (let at = start; at < list.length; at++) {
      if (this.#isFull(page.length))
        return [...page, this.#cut(owner, { count: list.length - at }, (next) => next.#page(owner, at, 1, encode))];
      page.push(encode(this, list, at, depth));
    }
    return page;
  }

  #isFull(count: number): boolean {
    return count >= this.#limits.items || this.#left <= 0;
  }

  #omitObject(value: object): OmittedValue {
    return this.#omit(value, { text: classNameOf(value) }, (next) => next.#value(value, 1));
  }

  #omitGetter(holder: object, key: string): OmittedValue {
    this.#left--;
    return this.#omit(holder, { text: '(getter)' }, (next) => {
      try {
        return next.#field(holder, key, Reflect.get(holder, key), 0);
      } catch (error) {
        return unreadable(error);
      }
    });
  }

  /** Omits what lies beyond a limit, and notes the secrets in it. */
  #cut(owner: object, summary: Summary, load: Load): OmittedValue {
    const { noteSecret } = this.#options;
    const isRecord = noteSecret && !this.#isOnDemand && this.#searchedPlace === undefined;
    if (isRecord && isData(owner) && this.#around.every(isData)) {
      this.#omitted ??= new OmittedSecrets(this.#options, noteSecret);
      const encoder = this.#resumed()(this.#omitted.options, () => '', 1);
      encoder.#omitted = this.#omitted;
      encoder.#searchedPlace = `${this.#secrecy} ${this.#path.slice(0, 2)}`;
      encoder.#left = this.#omitted.left;
      load(encoder);
      this.#omitted.left = encoder.#left;
    }
    return this.#omit(owner, summary, load);
  }

  #omit(owner: object, summary: Summary, load: Load): OmittedValue {
    const resume = this.#resumed();
    const id = this.#keep(owner, () => {
      const encoder = resume(this.#options, this.#keep, LARGE_SCALE);
      encoder.#isOnDemand = true;
      return load(encoder);
    });
    return { $: 'more', id, ...summary };
  }

  /** Returns a function that makes an encoder which goes on at the current place. */
  #resumed() {
    const path = [...this.#path];
    const policy = this.#policy;
    const secrecy = this.#secrecy;
    const unwrapsRefs = this.#unwrapsRefs;
    return (options: EncodingOptions, keep: KeepOmitted, scale: number): ValueEncoder => {
      const encoder = new ValueEncoder(options, keep, [...path], scale);
      encoder.#policy = policy;
      encoder.#secrecy = secrecy;
      encoder.#unwrapsRefs = unwrapsRefs;
      return encoder;
    };
  }
}
