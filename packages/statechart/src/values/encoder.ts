import type { EventObject } from 'xstate';
import { receivedAt, senderOf } from '../authoring/sender.ts';
import { isDate, isPlainDate } from '../base/dates.ts';
import { SynodError } from '../base/errors.ts';
import { isBytes, isError, isMap, isSet, localPrototypeOf } from '../base/realms.ts';
import { temporalTypeOf } from '../base/temporal.ts';
import type { TreeActor } from '../tree/actor.ts';
import type { EarlierCopies } from './earlier-copies.ts';
import { ErrorSalvage, thrownObjects } from './salvage.ts';
import {
  ACTOR,
  type ActorLink,
  BUFFER,
  escapeId,
  escapeText,
  type Fields,
  isActor,
  NodeBuffer,
  RESERVED,
  SENDER,
  TEMPORAL,
} from './storable.ts';
import { findTraits, type ValueTraits } from './traits.ts';

export interface EncoderOptions {
  /** Receives each value that will not come back unchanged, such as `context.total` and `its getter`. */
  readonly onLoss?: (place: string, what: string, advice?: string) => void;
  /** Receives the place of each `NaN` and each invalid date. */
  readonly onNaN?: (place: string) => void;
  /** Whether to look for getters, hidden fields and subclasses. That takes longer than the copy itself. */
  readonly audits?: boolean;
  /** The approximate size to which each error is cut. */
  readonly errorBytes?: number;
  /** Whether to leave out the traits, to save space. */
  readonly omitsTraits?: boolean;
}

const MAX_DEPTH = 400;

const ERROR_BYTES = 4_000_000;

/** Listing the fields of bytes creates a string for each index, so an audit skips longer ones. */
const AUDITED_BYTES = 1_024;

/** The hidden fields that a host adds to events and inputs. */
const HOST_FIELD = /^Symbol\(synod\./;

/** A field, an index, the entry of a Map for its value, or the index of an entry for its key. */
type PathKey = string | number | readonly [key: unknown, value: unknown] | { readonly keyAt: number };

/** Copies values into their storable form. An object that occurs several times gets one copy. */
export class StorageEncoder {
  /** The number of values that it has copied. */
  count = 0;
  readonly #actor: string;
  readonly #linkTo: (actor: TreeActor) => ActorLink | undefined;
  readonly #options: EncoderOptions | undefined;
  readonly #copies = new Map<object, unknown>();
  /** Takes the place of `#copies`. */
  readonly #earlier: EarlierCopies | undefined;
  /** The key at each depth on the way to the current value. It becomes text only for an error or a loss. */
  readonly #path: PathKey[] = ['', '', '', '', '', ''];
  #shared: Map<unknown, number> | undefined;
  #hasTraits = false;
  /** True within an object that was copied before. */
  #isRepeat = false;
  /** Whether a repeated object is neither stored as such nor reported. */
  readonly #ignoresRepeats: boolean;
  /** Set within an error. */
  #salvage: ErrorSalvage | undefined;

  constructor(
    actor: string,
    linkTo: (actor: TreeActor) => ActorLink | undefined,
    options?: EncoderOptions,
    earlier?: EarlierCopies,
  ) {
    this.#actor = actor;
    this.#linkTo = linkTo;
    this.#options = options;
    this.#ignoresRepeats = !!options?.omitsTraits && !options.onLoss;
    this.#earlier = earlier;
    earlier?.beginSave(!!options?.audits, (copy) => this.#share(copy));
  }

  /** @throws SynodError `NOT_SERIALISABLE` with the place of the value, for example `context.cart.items[2]`. */
  value(value: unknown, place: string, depth = 0): unknown {
    this.#isRepeat = false;
    this.#salvage = undefined;
    for (let at = 0; at < depth; at++) this.#path[at] = '';
    return this.#value(value, place, depth);
  }

  /** As `value`, but undefined for an object that needs a new copy. It spares the caller the text of a place. */
  reused(value: unknown): unknown {
    return typeof value === 'object' && value ? this.#earlier?.reuse(value, MAX_DEPTH, false) : undefined;
  }

  /** As `value`, but undefined for a value that cannot be stored. */
  ifStorable(value: unknown, depth = 0, place = ''): unknown {
    try {
      return this.value(value, place, depth);
    } catch {
      return undefined;
    }
  }

  /** Returns the traits to store beside `encoded`, which is a result of `value` or holds such results. */
  traitsOf(encoded: unknown): ValueTraits | undefined {
    return this.#hasTraits ? findTraits(encoded, this.#shared, this.#earlier?.traitsFor(this.#shared)) : undefined;
  }

  #value(value: unknown, key: PathKey, depth: number): unknown {
    this.count++;
    this.#path[depth] = key;
    if (typeof value === 'object') return value && this.#once(value, depth);
    if (typeof value === 'string') return escapeText(value);
    if (typeof value === 'function' || typeof value === 'symbol') this.#refuse(depth, `a ${typeof value}`);
    else if (Object.is(value, -0)) this.#noteTrait(depth, 'its sign');
    else if (Number.isNaN(value)) this.#noteNaN(depth);
    return value;
  }

  #once(value: object, depth: number): unknown {
    if (depth > MAX_DEPTH) this.#refuse(depth, `a value that contains itself or has more than ${MAX_DEPTH} levels`);
    if (this.#isRepeat || this.#ignoresRepeats) return this.#object(value, depth);
    const earlier = this.#earlier;
    const reused = earlier?.reuse(value, MAX_DEPTH - depth, depth > 0);
    if (reused) return reused;
    const known = (earlier ? earlier.copyOf(value) : this.#copies.get(value)) as Fields | undefined;
    const firstPart = earlier?.beginCopy(depth) ?? 0;
    if (this.#salvage || known) earlier?.spoil(depth);
    // A repeated object is walked again, because it may exceed the depth limit in this place.
    this.#isRepeat = known !== undefined;
    const copy = this.#object(value, depth);
    this.#isRepeat = false;
    if (!known && earlier) earlier.remember(value, copy, depth, firstPart);
    else if (!known) this.#copies.set(value, copy);
    // The path of a running actor already identifies it.
    if (!known || (ACTOR in known && !known.status)) return copy;
    if (this.#options?.omitsTraits) this.#noteTrait(depth, 'its identity with another field');
    else this.#share(known);
    return known;
  }

  #share(copy: unknown): void {
    this.#hasTraits = true;
    this.#shared ??= new Map();
    if (!this.#shared.has(copy)) this.#shared.set(copy, 2 * this.#shared.size + 2);
  }

  #object(value: object, depth: number): unknown {
    if (thrownObjects.has(value) && !this.#salvage) return this.#thrown(value, depth);
    if (Array.isArray(value)) return this.#audited(value, this.#items(value, depth), depth);
    const prototype: unknown = localPrototypeOf(value);
    if (isActor(value)) {
      const { path, status } =
        this.#linkTo(value) ?? this.#refuse(depth, 'an actor outside this machine; keep its address');
      if (status) this.#earlier?.spoil(depth);
      return { [ACTOR]: path, ...(status && { status }) };
    }
    if (prototype !== Object.prototype && prototype !== null) return this.#instance(value, depth);
    if (!prototype) this.#noteTrait(depth, 'its null prototype');
    return this.#audited(value, this.#fields(value as Fields, prototype ? {} : Object.create(null), depth), depth);
  }

  #instance(value: object, depth: number): unknown {
    if (isDate(value)) {
      const copy = new Date(value);
      if (Number.isNaN(copy.getTime())) this.#noteNaN(depth);
      return this.#audited(value, copy, depth);
    }
    if (isSet(value)) return this.#audited(value, new Set(this.#items([...value], depth)), depth);
    if (isMap(value)) {
      const copy = new Map();
      for (const entry of value)
        copy.set(this.#value(entry[0], { keyAt: copy.size }, depth + 1), this.#value(entry[1], entry, depth + 1));
      return this.#audited(value, copy, depth);
    }
    if (isBytes(value)) {
      const copy = new Uint8Array(value);
      return NodeBuffer?.isBuffer(value) ? { [BUFFER]: copy } : this.#audited(value, copy, depth);
    }
    const type = temporalTypeOf(value);
    if (type) return { [TEMPORAL]: [type, String(value)] };
    if (!isError(value))
      this.#refuse(
        depth,
        `an instance of ${value.constructor?.name || 'a class'}; use plain objects, Maps or Sets. Copy the fields that you need, as in { id: row.id }`,
      );
    const stored = this.#salvage?.errors.get(value);
    if (!stored) return this.#thrown(value, depth);
    const parts = Object.entries(stored);
    return Object.fromEntries(
      parts.map(([key, part]) => [key, this.#value(part, key === 'cause' ? key : '', depth + 1)]),
    );
  }

  #thrown(value: object, depth: number): unknown {
    this.#earlier?.spoil(depth);
    const salvage = new ErrorSalvage(this.#linkTo);
    const kept = salvage.select(value, this.#options?.errorBytes ?? ERROR_BYTES);
    const { lost } = salvage;
    if (lost.length > 0) this.#lose(depth, lost.slice(0, 10).join(', ').slice(0, 500));
    this.#salvage = salvage;
    const copy = this.#object(kept as object, depth);
    this.#salvage = undefined;
    return copy;
  }

  #items(items: readonly unknown[], depth: number): unknown[] {
    const copy = new Array(items.length);
    for (let at = 0; at < copy.length; at++) {
      const item = items[at];
      if (item !== undefined || at in items) copy[at] = this.#value(item, at, depth + 1);
      else this.#noteTrait(depth, 'its holes');
    }
    return copy;
  }

  #fields(fields: Fields, copy: Fields, depth: number): Fields {
    for (const key in fields) {
      // biome-ignore lint/suspicious/noPrototypeBuiltins: V8 makes this form free within for-in
      if (!Object.prototype.hasOwnProperty.call(fields, key)) continue;
      this.#path[depth + 1] = key;
      if (RESERVED.has(key)) this.#refuse(depth + 1, 'a field of this name; use a Map');
      copy[escapeText(key)] = this.#value(fields[key], key, depth + 1);
    }
    const event = fields as unknown as EventObject;
    const from = 'type' in fields && senderOf(event);
    if (from) copy[SENDER] = [from, receivedAt(event)];
    return copy;
  }

  /** Reports what `copy` lacks, and returns it. */
  #audited(value: object, copy: object, depth: number): object {
    if (!this.#options?.audits) return copy;
    if (localPrototypeOf(value) !== Object.getPrototypeOf(copy) && !isPlainDate(value))
      this.#lose(depth, `the class ${value.constructor?.name}`);
    if (isBytes(value) && value.length > AUDITED_BYTES) return copy;
    for (const key of Reflect.ownKeys(value)) {
      const field = Object.getOwnPropertyDescriptor(value, key) ?? {};
      const isCopied = Object.hasOwn(copy, escapeId(key));
      if (isCopied ? 'value' in field : !field.enumerable && HOST_FIELD.test(String(key))) continue;
      this.#path[depth + 1] = String(key);
      this.#lose(depth + 1, isCopied ? 'its getter or setter' : 'its value');
    }
    return copy;
  }

  #noteNaN(depth: number): void {
    this.#earlier?.spoil(depth);
    this.#options?.onNaN?.(this.#place(depth, false));
  }

  #noteTrait(depth: number, what: string): void {
    this.#earlier?.spoil(depth);
    if (this.#options?.omitsTraits) this.#lose(depth, `${what}, for lack of space`);
    else this.#hasTraits = true;
  }

  /** A warning goes to the log, so its place omits the keys of Maps. They are data, and may be secret. */
  #place(depth: number, showsKeys: boolean): string {
    let place = '';
    for (const key of this.#path.slice(0, depth + 1)) {
      if (typeof key === 'string') place += place && key ? `.${key}` : key;
      else if (typeof key === 'number') place += `[${key}]`;
      else if ('keyAt' in key) place += `[key ${key.keyAt}]`;
      else place += `[${showsKeys && typeof key[0] !== 'object' ? key[0] : '…'}]`;
    }
    return depth > MAX_DEPTH ? place.slice(0, 100) : place;
  }

  #lose(depth: number, what: string): void {
    this.#earlier?.spoil(depth);
    if (!this.#isRepeat) this.#options?.onLoss?.(this.#place(depth, false), what);
  }

  #refuse(depth: number, what: string): never {
    const place = this.#place(depth, true);
    throw new SynodError('NOT_SERIALISABLE', `Cannot store the actor "${this.#actor}": ${place} holds ${what}.`, {
      details: { actor: this.#actor, place },
    });
  }
}
