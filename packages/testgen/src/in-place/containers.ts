import { isObject, isPlainObject } from '@synod/protocol/internal/values';
import { ActorStandIn, isPlainDate, localPrototypeOf } from '@synod/statechart/internal';
import { firstVariablesOf } from '../code/captured.ts';
import { type Callable, isCallable } from '../code/source.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { isActorRef } from '../values/refs.ts';

/** Reads, overwrites and creates objects of one kind. */
export interface ContainerOperations<T = object> {
  /** Returns the contents as a new array. Keys and values alternate. */
  read(value: T): unknown[];
  /** Replaces the contents. */
  write(value: T, contents: readonly unknown[]): void;
  blank(like: T): T;
}

const LIST: ContainerOperations<unknown[]> = {
  read: (list) => [...list],
  write(list, contents) {
    list.length = 0;
    for (const item of contents) list.push(item);
  },
  blank: () => [],
};

const SET: ContainerOperations<Set<unknown>> = {
  read: (set) => [...set],
  write(set, contents) {
    set.clear();
    for (const item of contents) set.add(item);
  },
  blank: () => new Set(),
};

const MAP: ContainerOperations<Map<unknown, unknown>> = {
  read(map) {
    const contents: unknown[] = [];
    for (const [key, item] of map) contents.push(key, item);
    return contents;
  },
  write(map, contents) {
    map.clear();
    for (let at = 0; at < contents.length; at += 2) map.set(contents[at], contents[at + 1]);
  },
  blank: () => new Map(),
};

const DATE: ContainerOperations<Date> = {
  read: (date) => [date.getTime()],
  write: (date, [time]) => void date.setTime(time as number),
  blank: () => new Date(0),
};

const BYTES: ContainerOperations<Uint8Array> = {
  read: (bytes) => [...bytes],
  write: (bytes, contents) => bytes.set(contents as number[]),
  blank: ({ length }) => new Uint8Array(length),
};

const RECORD: ContainerOperations<Record<string, unknown>> = {
  read(record) {
    const contents: unknown[] = [];
    for (const key of Object.keys(record)) contents.push(key, record[key]);
    return contents;
  },
  write(record, contents) {
    for (const key of Object.keys(record)) Reflect.deleteProperty(record, key);
    for (let at = 0; at < contents.length; at += 2) Reflect.set(record, contents[at] as string, contents[at + 1]);
  },
  blank: (like) => Object.create(Object.getPrototypeOf(like)),
};

/** Each key is followed by its value, its getter and its setter. No accessor is called. */
const WITH_ACCESSORS: ContainerOperations<Record<string, unknown>> = {
  read: (record) =>
    Object.entries(Object.getOwnPropertyDescriptors(record)).flatMap(([key, { value, get, set }]) => [
      key,
      value,
      get,
      set,
    ]),
  write(record, contents) {
    RECORD.write(record, []);
    for (let at = 0; at < contents.length; at += 4) {
      const [key, value, get, set] = contents.slice(at, at + 4) as [string, unknown, () => unknown, () => void];
      const field = (get ?? set) === undefined ? { value, writable: true } : { get, set };
      Reflect.defineProperty(record, key, { ...field, enumerable: true, configurable: true });
    }
  },
  blank: RECORD.blank,
};

const BY_PROTOTYPE = new Map<unknown, ContainerOperations>([
  [Array.prototype, LIST],
  [Set.prototype, SET],
  [Map.prototype, MAP],
  [Uint8Array.prototype, BYTES],
]);

/** Returns undefined for objects that cannot be copied: actors, and objects with hidden state. */
export const containerAccessOf = (value: object): ContainerOperations | undefined =>
  isPlainDate(value) ? DATE : (BY_PROTOTYPE.get(localPrototypeOf(value)) ?? (recordAccessOf(value) || undefined));

const recordAccessOf = memoizeWeak((value: object): ContainerOperations | false => {
  if (isActorRef(value) || value instanceof ActorStandIn) return false;
  const fields = Object.getOwnPropertyNames(value).map((name) => Object.getOwnPropertyDescriptor(value, name) ?? {});
  const accessors = fields.flatMap(({ get, set }): unknown[] => [get, set]).filter(isCallable);
  if (fields.some(({ enumerable }) => !enumerable) || !accessors.every(usesOnlyThis)) return false;
  const canCopy =
    isPlainObject(value) || (isOpen(Object.getPrototypeOf(value)) && !fields.some((field) => isBound(field.value)));
  return canCopy && (accessors.length > 0 ? WITH_ACCESSORS : RECORD);
});

/** In a copy, an accessor with an outer object could still use the parts of the original. */
const usesOnlyThis = (fn: Callable): boolean =>
  /\bthis\b/.test(String(fn)) && ![...firstVariablesOf(fn).values()].some(isObject);

/** Whether a class and its base classes have neither native code nor private members, including transpiled ones. */
const isOpen = memoizeWeak((prototype: object): boolean => {
  const hides = /\.#\w|\[native code\]|_private[A-Z]|_classPrivate/.test(String(prototype.constructor));
  return !hides && (isPlainObject(prototype) || isOpen(Object.getPrototypeOf(prototype)));
});

/** Whether a function may be bound to its object. In a copy, it would still act on the original. */
const isBound = (value: unknown): boolean =>
  typeof value === 'function' && /\bthis\b|\[native code\]/.test(String(value));
