import { isDate, isPlainDate } from '../base/dates.ts';
import { isBuiltInError, isBytes, isError, isMap, isPlainObject, isSet, localPrototypeOf } from '../base/realms.ts';
import { isActor, NodeBuffer } from './storable.ts';
import { itemsOf } from './traits.ts';

/**
 * Copies the objects, arrays, Maps, Sets, Dates, bytes and built-in errors of a value.
 * Unlike `structuredClone`, it keeps actors, functions and instances of other classes.
 * It also keeps the objects that `isKept` selects. The copies belong to this realm.
 */
export function copyData<T>(value: T, isKept?: (part: object) => boolean): T {
  const copies = new Map<object, object>();
  const copyOf = (part: unknown): unknown => {
    if (typeof part !== 'object' || part === null || isKept?.(part)) return part;
    const copy = copies.get(part) ?? emptyLike(part);
    if (copy) copies.set(part, copy);
    return copy ?? part;
  };
  const root = copyOf(value);
  for (const [part, copy] of copies) {
    if (ArrayBuffer.isView(copy)) continue;
    if (copy instanceof Map) for (const [key, item] of part as typeof copy) copy.set(copyOf(key), copyOf(item));
    if (copy instanceof Set) for (const item of part as typeof copy) copy.add(copyOf(item));
    for (const key of Reflect.ownKeys(part)) {
      const field = Object.getOwnPropertyDescriptor(part, key) as PropertyDescriptor;
      if ('value' in field) field.value = copyOf(field.value);
      // An assignment is much faster than a definition.
      if (field.writable && field.enumerable && key !== '__proto__') Object(copy)[key] = field.value;
      else Object.defineProperty(copy, key, field);
    }
  }
  return root as T;
}

/** Dates and bytes come with their content. */
export function emptyLike(part: object): object | undefined {
  const prototype = localPrototypeOf(part);
  if (prototype === Object.prototype) return {};
  if (prototype === Array.prototype) return [];
  if (isPlainDate(part)) return new Date(part);
  if (prototype === null) return Object.create(null);
  const isOf = (each: { prototype: object }) => each.prototype === prototype;
  const type = [Map, Set].find(isOf) as (new () => object) | undefined;
  if (type) return new type();
  if (isOf(Uint8Array)) return new Uint8Array(part as Uint8Array);
  // The `slice` of a Buffer would share its memory.
  if (NodeBuffer?.isBuffer(part)) return Uint8Array.prototype.slice.call(part);
  if (!isBuiltInError(part)) return undefined;
  return Object.assign(Object.setPrototypeOf(new Error(), prototype), { stack: (part as Error).stack });
}

/** The keys and values in an object, as a flat list. It calls no getter, and is empty for an actor. */
function contentsOf(value: object): unknown[] {
  if (isDate(value)) return [value.getTime()];
  if (isMap(value) || isSet(value)) return itemsOf(value);
  if (Array.isArray(value) || isBytes(value)) return Array.from(value);
  if (isActor(value) || (!isPlainObject(value) && !isError(value))) return [];
  return Object.keys(value).flatMap((key) => [key, Object.getOwnPropertyDescriptor(value, key)?.value]);
}

/** The objects that a value consists of, including itself. */
export function objectsIn(value: unknown): Set<object> {
  const objects = new Set<object>();
  const add = (part: unknown) => {
    if (typeof part === 'object' && part !== null) objects.add(part);
  };
  add(value);
  for (const object of objects) if (!ArrayBuffer.isView(object)) contentsOf(object).forEach(add);
  return objects;
}

/** Copies initial values. The objects in `own` keep their identity. */
export function copyOfInitial<T>(values: T, own?: unknown): T {
  const kept = objectsIn(own);
  return copyData(values, (part) => kept.has(part));
}
