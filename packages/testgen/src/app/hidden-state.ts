import { isPlainObject } from '@synod/protocol/internal';
import { memoizeWeak } from '../memoize.ts';
import type { ValueInterner } from '../world/values.ts';

const hasPrivateFields: (type: object) => boolean = memoizeWeak(
  (type) =>
    typeof type === 'function' &&
    (/this\.#|classPrivate|__private/.test(String(type)) || hasPrivateFields(Object.getPrototypeOf(type))),
);

/**
 * Creates a function that identifies what a value's id ignores, although a race may change nothing else: the order within records, maps and
 * sets, and private fields. Those cannot be read, so an instance with them equals only itself.
 */
export function hiddenStateIds(values: ValueInterner): (value: unknown) => number {
  let instances = 0;
  const ofObject = memoizeWeak((value: object): number => {
    if (Array.isArray(value)) return value.some(idOf) ? values.ofText(value.map(idOf).join()) : 0;
    const entries =
      value instanceof Map || value instanceof Set
        ? [...value.entries()]
        : isPlainObject(value) && Object.entries(value);
    if (entries) return values.ofText(entries.map(([key, part]) => `${values.of(key)}:${idOf(part)}`).join());
    const isReadable = 'toJSON' in value || 'getSnapshot' in value || Symbol.iterator in value;
    return !isReadable && hasPrivateFields(Object(value.constructor)) ? --instances : 0;
  });
  const idOf = (value: unknown): number => (typeof value === 'object' && value !== null ? ofObject(value) : 0);
  return idOf;
}
