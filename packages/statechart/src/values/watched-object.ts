import type { EventObject } from 'xstate';
import { isSenderKey, senderOf } from '../authoring/sender.ts';
import { isDate } from '../base/dates.ts';
import { isBytes, isError, isMap, isPlainObject, isSet } from '../base/realms.ts';
import { emptyLike } from './copy-data.ts';
import { thrownObjects } from './salvage.ts';
import { type Fields, isActor, NodeBuffer } from './storable.ts';
import { addItems, itemsOf } from './traits.ts';

/** What one object holds, as a flat list: its items, its keys and values in turn, its time, or a copy of its bytes. */
export type Contents = readonly unknown[];

export const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** The access to the contents of one kind of object. */
interface Kind<T> {
  read(object: T): unknown[];
  /** Compares without a copy. Default: it compares the result of `read`. */
  holds?(object: T, contents: Contents): boolean;
  write(object: T, contents: Contents): void;
}

/** The same as `Object.is`, but faster. */
const isSame = (a: unknown, b: unknown): boolean => (a === b && a !== 0) || Object.is(a, b);

export function isSameList(list: ArrayLike<unknown>, other: ArrayLike<unknown>): boolean {
  if (list.length !== other.length) return false;
  for (let at = 0; at < list.length; at++) if (!isSame(list[at], other[at])) return false;
  return true;
}

/** `keys` are the present ones. Fields keep their order, so they are all replaced if a key differs. */
function writeFields(object: Fields, contents: Contents, keys: readonly string[]): void {
  if (keys.some((key, at) => key !== contents[2 * at])) for (const key of keys) Reflect.deleteProperty(object, key);
  for (let at = 0; at < contents.length; at += 2) setField(object, contents[at] as string, contents[at + 1]);
}

function setField(object: object, key: string, value: unknown): void {
  // An assignment is much faster than a definition, but this one would set the prototype.
  if (key === '__proto__') defineField(object, key, value);
  else (object as Fields)[key] = value;
}

const defineField = (object: object, key: string, value: unknown): boolean =>
  Reflect.defineProperty(object, key, { value, writable: true, enumerable: true, configurable: true });

function holdsFields(object: Fields, contents: Contents): boolean {
  let at = 0;
  for (const key in object) if (contents[at++] !== key || !isSame(contents[at++], object[key])) return false;
  return at === contents.length;
}

/**
 * The contents of an object are cut from this list. After a burst, V8 would allocate a list of their own in the old
 * generation, where it keeps a whole context alive.
 */
const SCRATCH: unknown[] = [];

const FIELDS: Kind<Fields> = {
  read(object) {
    let at = 0;
    for (const key in object) {
      SCRATCH[at++] = key;
      SCRATCH[at++] = object[key];
    }
    const contents = SCRATCH.slice(0, at);
    while (at > 0) SCRATCH[--at] = undefined;
    return contents;
  },
  holds: holdsFields,
  write: (object, contents) => writeFields(object, contents, Object.keys(object)),
};

const dataKeysOf = (object: object): string[] =>
  Object.keys(object).filter((key) => 'value' in (Object.getOwnPropertyDescriptor(object, key) ?? {}));

/** A getter is not called, because it may return another value each time. */
const FIELDS_BESIDE_GETTERS: Kind<Fields> = {
  read: (object) => dataKeysOf(object).flatMap((key) => [key, object[key]]),
  write: (object, contents) => writeFields(object, contents, dataKeysOf(object)),
};

const ITEMS: Kind<unknown[]> = {
  read: (list) => list.slice(),
  holds: isSameList,
  write(list, contents) {
    list.length = contents.length;
    for (let at = 0; at < list.length; at++) {
      if (contents[at] !== undefined || at in contents) list[at] = contents[at];
      else Reflect.deleteProperty(list, at);
    }
  },
};

const ENTRIES: Kind<Map<unknown, unknown> | Set<unknown>> = {
  read: itemsOf,
  holds(entries, contents) {
    let at = 0;
    if (isMap(entries)) {
      for (const [key, value] of entries)
        if (!Object.is(contents[at++], key) || !Object.is(contents[at++], value)) return false;
    } else for (const item of entries) if (!Object.is(contents[at++], item)) return false;
    return at === contents.length;
  },
  write(entries, contents) {
    entries.clear();
    addItems(entries, contents);
  },
};

const TIME: Kind<Date> = {
  read: (date) => [date.getTime()],
  write: (date, [time]) => void date.setTime(time as number),
};

const BYTES: Kind<Uint8Array> = {
  read: (bytes) => [new Uint8Array(bytes)],
  holds: (bytes, [copy]) => (NodeBuffer ? NodeBuffer.compare(bytes, copy) === 0 : isSameList(bytes, copy as Contents)),
  write: (bytes, [copy]) => bytes.set(copy as Uint8Array),
};

function kindOf(object: object): Kind<never> {
  if (Array.isArray(object)) return ITEMS;
  if (object.constructor === Object) return FIELDS;
  if (isMap(object) || isSet(object)) return ENTRIES;
  if (isDate(object)) return TIME;
  return isBytes(object) ? BYTES : FIELDS;
}

export const contentsOf = (object: object): unknown[] => kindOf(object).read(object as never);

/** An event in a context is stored with its sender and receipt time. */
const holdsSender = (object: object, key: PropertyKey): boolean =>
  isSenderKey(key) && 'type' in object && senderOf(object as EventObject) !== undefined;

const NOTHING: readonly never[] = [];

/** An object of a context, with what it held when it was last looked at. */
export class WatchedObject {
  readonly object: object;
  contents: Contents = NOTHING;
  /** The watched objects in `contents`. */
  parts: readonly WatchedObject[] = NOTHING;
  /** The number of the latest search that has reached it. */
  search = 0;
  /** Whether it has a getter, or a field that is not stored. */
  isIrregular = false;
  #kind: Kind<never>;

  constructor(object: object) {
    this.object = object;
    this.#kind = kindOf(object);
  }

  /** A shallow copy of plain data. Undefined for an actor, an error, and an instance of another class. */
  static copyOf(original: object): WatchedObject | undefined {
    if (isActor(original) || isError(original) || thrownObjects.has(original)) return undefined;
    const isList = Object.getPrototypeOf(original) === Array.prototype;
    const copy = isList ? (original as unknown[]).slice() : emptyLike(original);
    if (!copy) return undefined;
    const watched = new WatchedObject(copy);
    const kind = watched.#kind;
    if ((kind === ITEMS && !isList) || kind === ENTRIES) watched.write(kind.read(original as never));
    // Listing the fields of a list or of bytes would create a text for each index.
    const isBare = kind === BYTES || (kind === ITEMS && Object.keys(original).length === Object(original).length);
    if (!isBare) watched.#copyFields(original);
    return watched;
  }

  /** As `copyOf`, but it may lack hidden fields, and have the values of getters. That is several times faster. */
  static quickCopyOf(original: object): WatchedObject | undefined {
    const prototype: unknown = Object.getPrototypeOf(original);
    const isBare = prototype === Array.prototype || (prototype === Object.prototype && !('type' in original));
    if (!isBare || isActor(original) || thrownObjects.has(original)) return WatchedObject.copyOf(original);
    return new WatchedObject(prototype === Array.prototype ? (original as unknown[]).slice() : { ...original });
  }

  get hasParts(): boolean {
    return this.#kind !== BYTES;
  }

  read(): unknown[] {
    return this.#kind.read(this.object as never);
  }

  holds(contents: Contents): boolean {
    const kind = this.#kind;
    // A direct call can be inlined.
    if (kind === FIELDS) return holdsFields(this.object as Fields, contents);
    return kind.holds ? kind.holds(this.object as never, contents) : isSameList(this.read(), contents);
  }

  /** Leaves an object as it is if the app has sealed or frozen it. */
  write(contents: Contents): void {
    if (Object.isExtensible(this.object)) this.#kind.write(this.object as never, contents);
  }

  /** Replaces its getters by their values, and removes the fields that are not stored. */
  makeRegular(): void {
    const { object } = this;
    for (const key of Reflect.ownKeys(object)) {
      if (this.#isStored(object, key)) defineField(object, key, (object as Fields)[key]);
      else if (!holdsSender(object, key)) Reflect.deleteProperty(object, key);
    }
    this.#kind = kindOf(object);
    this.isIrregular = false;
  }

  #isStored(object: object, key: string | symbol): key is string {
    if (typeof key === 'symbol' || !Object.prototype.propertyIsEnumerable.call(object, key)) return false;
    return this.#kind === ITEMS ? /^\d+$/.test(key) : this.#kind === FIELDS || this.#kind === FIELDS_BESIDE_GETTERS;
  }

  /** The copy keeps what is not stored, so that the rest of its step sees it, and an audit can report it. */
  #copyFields(original: object): void {
    for (const key of Reflect.ownKeys(original)) {
      const field = Object.getOwnPropertyDescriptor(original, key) as PropertyDescriptor;
      if ('value' in field && this.#isStored(original, key)) setField(this.object, key, field.value);
      else if (this.#kind !== ITEMS || key !== 'length') {
        Reflect.defineProperty(this.object, key, { ...field, configurable: true });
        this.isIrregular ||= !holdsSender(original, key);
        if (!('value' in field) && this.#kind === FIELDS) this.#kind = FIELDS_BESIDE_GETTERS;
      }
    }
  }
}

/**
 * Returns `value` with each object replaced for which `replacementOf` has a result. The lists and plain objects that
 * lead to one are copied. `seen` holds the results for these.
 */
export function replaceWithin<T>(
  value: T,
  replacementOf: (part: object) => object | undefined,
  seen = new Map<object, unknown>(),
): T {
  if (!isObject(value)) return value;
  const known = replacementOf(value) ?? seen.get(value);
  if (known) return known as T;
  seen.set(value, value);
  if ((!Array.isArray(value) && !isPlainObject(value)) || isActor(value)) return value;
  const before = contentsOf(value);
  const contents = before.map((part) => replaceWithin(part, replacementOf, seen));
  const copy = isSameList(before, contents) ? undefined : WatchedObject.copyOf(value);
  if (!copy) return value;
  copy.write(contents);
  seen.set(value, copy.object);
  return copy.object as T;
}

/** Keeps hidden fields. It returns an instance of a class as it is. */
export function shallowCopyOf<T extends object>(value: T): T {
  const isBare = Object.getPrototypeOf(value) === Object.prototype && Object.getOwnPropertySymbols(value).length === 0;
  return isBare ? { ...value } : ((WatchedObject.copyOf(value)?.object ?? value) as T);
}
