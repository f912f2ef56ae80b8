import { catchRejection } from '../authoring/returned-promise.ts';
import { isDate } from '../base/dates.ts';
import { isBytes, isError, isMap, isSet, localPrototypeOf } from '../base/realms.ts';
import { isTemporal } from '../base/temporal.ts';
import type { TreeActor } from '../tree/actor.ts';
import { ERROR, errorClassOf, type Fields, isActor, RESERVED, type StoredError } from './storable.ts';
import { addItems, itemsOf } from './traits.ts';

// An app does not control what its libraries throw.
// So no error is refused; its parts that cannot be stored are left out.

/** The objects with which actors have failed. They count as errors, whatever their class. */
export const thrownObjects = new WeakSet<object>();

const OMITTED = Symbol();

const TEXT_FIELDS = ['name', 'message', 'stack'];

/** Text of this length is never cut. */
const SHORT_TEXT = 200;

/** The estimated size of a value without its content. */
const VALUE_BYTES = 8;

/**
 * An incomplete copy above this size is kept in one place only.
 * A graph with many cycles would otherwise fill all the room.
 */
const REPEATED_BYTES = 1_000;

/** Selects the storable parts of one error. A part that loses nothing is not copied, so that it stays shared. */
export class ErrorSalvage {
  /** The parts that are left out or changed, such as `request` or `the class AxiosError`. */
  readonly lost: string[] = [];
  /** The selected parts of the error, and of each error within it. */
  readonly errors = new Map<unknown, StoredError>();
  readonly #seen = new Map<object, readonly [kept: unknown, bytes: number]>();
  readonly #isOwn: (actor: TreeActor) => unknown;
  #bytes = 0;

  constructor(isOwn: (actor: TreeActor) => unknown) {
    this.#isOwn = isOwn;
  }

  /** Returns the value to encode in place of `thrown`. It has about `maxBytes` at most. */
  select(thrown: object, maxBytes: number): unknown {
    const kept = this.#part([thrown], 0, '', maxBytes, true);
    return kept === OMITTED ? {} : kept;
  }

  /** `limit` is the value that `#bytes` may reach. With `isThrown`, an instance of any class keeps its fields. */
  #part(holder: object, key: string | number, place: string, limit: number, isThrown: boolean): unknown {
    let kept: unknown = OMITTED;
    this.#bytes += VALUE_BYTES + String(key).length;
    try {
      const value = (holder as Fields)[key];
      // A getter may have created a promise that nobody else awaits.
      catchRejection(value, () => {});
      const room = limit - this.#bytes;
      // A part leaves some room for the parts after it. This also limits the depth.
      if (typeof value === 'string') {
        kept = value.slice(0, Math.max(SHORT_TEXT, room / 2));
        this.#bytes += (kept as string).length;
        if (kept !== value) this.lost.push(`some text of ${place}`);
      } else if (typeof value === 'object' && value) kept = this.#once(value, place, limit - room / 4, isThrown);
      else if (typeof value !== 'function' && typeof value !== 'symbol') kept = value;
    } catch {
      // A getter or a proxy has thrown.
    }
    if (kept === OMITTED) this.lost.push(place || 'its content');
    return kept;
  }

  #once(value: object, place: string, limit: number, isThrown: boolean): unknown {
    const before = this.#bytes;
    const [known, bytes] = this.#seen.get(value) ?? [undefined, isBytes(value) ? value.length : 0];
    if (before + bytes > limit || (known && known !== value && bytes > REPEATED_BYTES)) return OMITTED;
    this.#bytes += bytes;
    if (known) return known;
    this.#seen.set(value, [OMITTED, 0]);
    const kept = this.#object(value, place, limit, isThrown);
    this.#seen.set(value, [kept, this.#bytes - before]);
    return kept;
  }

  #object(value: object, place: string, limit: number, isThrown: boolean): unknown {
    if (isBytes(value) || isDate(value) || isTemporal(value)) return value;
    if (Array.isArray(value)) return this.#items(value, place, limit, isThrown);
    if (isMap(value) || isSet(value)) {
      const items = itemsOf(value);
      const kept = this.#items(items, place, limit, false);
      return kept === items ? value : addItems(isMap(value) ? new Map() : new Set(), kept);
    }
    if (isError(value)) return this.#error(value, place, limit);
    if (isActor(value)) return this.#isOwn(value) ? value : OMITTED;
    const prototype = localPrototypeOf(value);
    if (prototype && Object.getPrototypeOf(prototype)) {
      // Other instances are sockets, clients and headers. They are useless as copies, and often hold credentials.
      if (!isThrown) return OMITTED;
      this.lost.push(`the class ${value.constructor?.name}`);
      return this.#fields(value, readableKeysOf(value), place, limit);
    }
    const keys = Object.keys(value);
    const kept = this.#fields(value, keys, place, limit);
    const isKept = (key: string) =>
      Object.hasOwn(kept, key) && Object.is(kept[key], Object.getOwnPropertyDescriptor(value, key)?.value);
    return (!prototype || prototype === Object.prototype) && keys.every(isKept) ? value : kept;
  }

  #items(items: unknown[], place: string, limit: number, isThrown: boolean): unknown[] {
    const kept: unknown[] = [];
    while (kept.length < items.length && this.#bytes < limit) {
      const item = this.#part(items, kept.length, `${place}[${kept.length}]`, limit, isThrown);
      kept.push(item === OMITTED ? undefined : item);
    }
    if (kept.length < items.length) this.lost.push(`some items of ${place || 'it'}`);
    else if (kept.every((item, at) => Object.is(item, items[at]))) return items;
    return kept;
  }

  #fields(value: object, keys: Iterable<string>, place: string, limit: number): Fields {
    const kept: Fields = {};
    for (const key of keys) {
      const inner = place ? `${place}.${key}` : key;
      if (this.#bytes + key.length > limit || RESERVED.has(key)) this.lost.push(inner);
      else {
        const part = this.#part(value, key, inner, limit, key === 'cause' || key === 'errors');
        if (part === OMITTED) continue;
        kept[key] = part;
        const field = Object.getOwnPropertyDescriptor(value, key);
        if (field?.enumerable && !('value' in field)) this.lost.push(`the getter ${inner}`);
      }
    }
    return kept;
  }

  #error(error: Error, place: string, limit: number): Error {
    const keys = new Set(['name', 'message', ...readableKeysOf(error)]);
    // The stack matters least, so it gets the room that is left.
    keys.delete('stack');
    const kept = this.#fields(error, keys.add('stack'), place, limit);
    const listed = new Set(Object.keys(error));
    const stored: StoredError = { [ERROR]: {} };
    for (const key of listed) if (Object.hasOwn(kept, key)) stored[ERROR][key] = kept[key];
    for (const [key, value] of Object.entries({ name: 'Error', message: '', ...kept })) {
      if (TEXT_FIELDS.includes(key)) {
        stored[ERROR][key] = value;
        if (listed.has(key)) stored.listed = [...(stored.listed ?? []), key];
      } else if (listed.has(key)) continue;
      else if (key === 'cause') stored.cause = value;
      else stored.hidden = { ...stored.hidden, [key]: value };
    }
    if (localPrototypeOf(error) !== errorClassOf(kept.name).prototype)
      this.lost.unshift(`the class ${error.constructor?.name}`);
    if (Object.getOwnPropertySymbols(error).length > 0) this.lost.push('its symbol keys');
    this.errors.set(error, stored);
    return error;
  }
}

/** The own fields of an instance, and the getters of its classes, such as `code` of a `DOMException`. */
function readableKeysOf(value: object): string[] {
  const keys = Object.getOwnPropertyNames(value);
  for (let at = Object.getPrototypeOf(value); at && Object.getPrototypeOf(at); at = Object.getPrototypeOf(at))
    for (const [key, { get }] of Object.entries(Object.getOwnPropertyDescriptors(at))) if (get) keys.push(key);
  return keys;
}
