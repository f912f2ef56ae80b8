import type { ContextChange } from '@synod/protocol/internal/observer';
import { isObject, isPlain } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import * as xstate from 'xstate';
import { SNAPSHOT_FIELDS } from '../model/app/values.ts';
import { encodeLeafObject } from './leaf-values.ts';
import { INSTANCE_LEVELS, limitsOf, type RecordingOptions, untracked, type ValueLimits } from './options.ts';
import { GETTER, isVueRef, itemsOf, ownValue, readable, vueRefValue } from './quiet-reads.ts';

/** The sizes, keys and primitive values within a value, as far as the limits reach. A listing overwrites the last. */
class Content {
  readonly #items: unknown[] = [];
  #length = 0;
  #differs = false;

  push(item: unknown): void {
    const at = this.#length++;
    if (at < this.#items.length && Object.is(this.#items[at], item)) return;
    this.#items[at] = item;
    this.#differs = true;
  }

  /** Ends a listing. Returns whether it differs from the last one. */
  end(): boolean {
    const differs = this.#differs || this.#length < this.#items.length;
    if (differs) this.#items.length = this.#length;
    this.#length = 0;
    this.#differs = false;
    return differs;
  }
}

interface Field {
  readonly value: unknown;
  readonly content: Content;
}

/** Finds the fields of one actor's context that were replaced or mutated. */
export class ContextChanges {
  readonly #limits: Required<ValueLimits>;
  readonly #isUntracked: boolean;
  readonly #options: RecordingOptions;
  /** The objects that enclose the current one. */
  readonly #around: object[] = [];
  #context: object = {};
  #fields = new Map<string, Field>();
  #left = 0;

  constructor(context: unknown, options: RecordingOptions) {
    this.#options = options;
    this.#limits = limitsOf(options);
    this.#isUntracked = options.untrack !== undefined;
    this.next(context);
  }

  /** Returns the changes since the previous call. */
  next(context: unknown): ContextChange {
    return untracked(this.#options, () => this.#compare(context));
  }

  #compare(given: unknown): ContextChange {
    const context = readable(Object(given), this.#isUntracked) ?? {};
    const fields = new Map<string, Field>();
    const keys = Object.keys(context);
    const changed: Record<string, unknown> = keys.includes('__proto__') ? Object.create(null) : {};
    const inPlace: string[] = [];
    for (const key of keys) {
      const value = ownValue(context, key);
      const old = this.#fields.get(key);
      if (value === GETTER) continue;
      const content = old?.content ?? new Content();
      this.#left = this.#limits.values;
      this.#list(value, 1, content);
      fields.set(key, { value, content });
      const isKept = old !== undefined && Object.is(old.value, value);
      if (!content.end() && isKept) continue;
      changed[key] = value;
      // `context.count++` writes to the previous context.
      if (isKept || (Object.hasOwn(this.#context, key) && Object.is(ownValue(this.#context, key), value)))
        inPlace.push(key);
    }
    this.#context = context;
    this.#fields = fields;
    return inPlace.length > 0 ? { changed, inPlace } : { changed };
  }

  #list(given: unknown, depth: number, content: Content): void {
    if (--this.#left < 0) return;
    if (!isObject(given)) return void content.push(given);
    const value = depth <= this.#limits.depth && readable(given, this.#isUntracked);
    if (!value || this.#around.includes(value)) return;
    this.#around.push(value);
    try {
      if (isPlain(value) || ArrayBuffer.isView(value)) this.#listFields(value, depth, content);
      else this.#listInstance(value, depth, content);
    } catch {
      // An unreadable part, such as a revoked proxy, has no content.
    }
    this.#around.pop();
  }

  #listInstance(value: object, depth: number, content: Content): void {
    if (isVueRef(value)) return this.#list(vueRefValue(value), depth, content);
    const leaf = encodeLeafObject(value);
    // The attributes of a DOM node are not the machine's data.
    if (leaf)
      return void content.push(leaf.$ === 'date' || leaf.$ === 'temporal' || leaf.$ === 'url' ? leaf.text : value);
    const hasKeys = isMap(value);
    if (!hasKeys && !isSet(value)) return this.#listFields(value, depth + INSTANCE_LEVELS - 1, content);
    content.push(Reflect.get((hasKeys ? Map : Set).prototype, 'size', value));
    let count = 0;
    for (const item of itemsOf(value)) {
      if (count++ >= this.#limits.items) return;
      for (const part of hasKeys ? (item as unknown[]) : [item]) this.#list(part, depth + 1, content);
    }
  }

  #listFields(value: object, depth: number, content: Content): void {
    const isList = Array.isArray(value) || ArrayBuffer.isView(value);
    const keys = isList ? undefined : xstate.isMachineSnapshot(value) ? SNAPSHOT_FIELDS : Object.keys(value);
    const { length } = keys ?? (value as ArrayLike<unknown>);
    content.push(isList);
    content.push(length);
    for (let at = 0; at < length && at < this.#limits.items && this.#left > 0; at++) {
      const key = keys?.[at] ?? at;
      content.push(key);
      this.#list(ownValue(value, key), depth + 1, content);
    }
  }
}
