import { isBytes, isMap, isSet, localPrototypeOf } from '@synod/statechart/internal';
import { isImmutable } from 'immutable';

/** A deep copy of data that is not frozen. Unlike `structuredClone`, it shares strings. Messages turn -0 into 0. */
export function copyOf<T>(value: T): T {
  if (typeof value !== 'object' || value === null) return (value === 0 ? 0 : value) as T;
  if (Array.isArray(value)) return value.map(copyOf) as T;
  if (isBytes(value)) return Uint8Array.prototype.slice.call(value) as T;
  if (localPrototypeOf(value) !== Object.prototype) return structuredClone(value);
  const copy = { ...value };
  for (const key in copy) copy[key] = copyOf(copy[key]);
  return copy;
}

/** The objects that a value has in its fields and collections, except frozen ones and those of Immutable.js. */
function mutableObjectsIn(root: unknown): object[] {
  const objects = new Set<object>([[root]]);
  for (const object of objects) {
    if (ArrayBuffer.isView(object)) continue;
    const items = isMap(object) || isSet(object) ? object.values() : Object.values(object);
    for (const item of items) if (typeof item === 'object' && item !== null && !isImmutable(item)) objects.add(item);
  }
  return [...objects].filter((object) => !Object.isFrozen(object));
}

/** Whether a change in place of one value could show in the other. */
export function shareObjects(one: unknown, other: unknown): boolean {
  const own = new Set(mutableObjectsIn(one));
  return mutableObjectsIn(other).some((object) => own.has(object));
}
