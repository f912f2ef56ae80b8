import { isPlainDate } from '@synod/statechart/internal';

const ERRORS = [Error, TypeError, RangeError, SyntaxError, ReferenceError, EvalError, URIError, AggregateError];

/**
 * Copies the objects, arrays, Maps, Sets, Dates, bytes and built-in errors of a value.
 * Unlike `structuredClone`, it keeps actors, functions and instances of other classes.
 */
export function copyData<T>(value: T): T {
  const copies = new Map<object, object>();
  const copyOf = (part: unknown): unknown => {
    if (typeof part !== 'object' || part === null) return part;
    const copy = copies.get(part) ?? emptyLike(part);
    if (copy) copies.set(part, copy);
    return copy ?? part;
  };
  const root = copyOf(value);
  for (const [part, copy] of copies) {
    if (copy instanceof Uint8Array) continue;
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
function emptyLike(part: object): object | undefined {
  if (isPlainDate(part)) return new Date(part);
  const prototype = Object.getPrototypeOf(part);
  if (prototype === null) return Object.create(null);
  const isOf = (each: { prototype: object }) => each.prototype === prototype;
  if ([Object, Array, Map, Set].some(isOf)) return new prototype.constructor();
  // The `slice` of a Buffer would share its memory.
  if (isOf(Uint8Array) || globalThis.Buffer?.isBuffer(part)) return Uint8Array.prototype.slice.call(part);
  if (!ERRORS.some(isOf)) return undefined;
  return Object.assign(Object.setPrototypeOf(new Error(), prototype), { stack: (part as Error).stack });
}
