import { isObject, isPlain } from '@synod/protocol/internal/values';
import { isMap, isSet } from '@synod/statechart/internal';
import { encodeLeafObject } from './leaf-values.ts';
import { isVueRef, itemsOf, ownValue, readable, vueRefValue } from './quiet-reads.ts';

const SLOT_BYTES = 16;
const OBJECT_BYTES = 48;
/** The number of items, and of fields, from which the others are extrapolated. */
const SAMPLED_ITEMS = 8;
const SAMPLED_FIELDS = 64;
const MAX_OBJECTS = 1_000;
const UNKNOWN = Number.POSITIVE_INFINITY;

/**
 * Estimates from samples how many bytes a value keeps alive. Infinite if the value is too intricate, or leads to
 * something that cannot be measured, such as an actor or a DOM node. Closures and private fields are not counted.
 */
export function estimateBytes(given: unknown, seen = new Set<object>()): number {
  if (!isObject(given)) return SLOT_BYTES + (typeof given === 'string' ? 2 * given.length : 0);
  const value = readable(given, false);
  if (!value || seen.size > MAX_OBJECTS) return UNKNOWN;
  if (seen.has(value)) return SLOT_BYTES;
  seen.add(value);
  try {
    return OBJECT_BYTES + (isPlain(value) ? fieldBytes(value, seen) : instanceBytes(value, seen));
  } catch {
    return UNKNOWN;
  }
}

function instanceBytes(value: object, seen: Set<object>): number {
  if (ArrayBuffer.isView(value)) return value.buffer.byteLength;
  if (value instanceof ArrayBuffer) return value.byteLength;
  if (isMap(value) || isSet(value)) return fieldBytes([...itemsOf(value)], seen);
  if (isVueRef(value)) return estimateBytes(vueRefValue(value), seen);
  const leaf = encodeLeafObject(value);
  if (!leaf) return fieldBytes(value, seen);
  if (leaf.$ === 'file') return leaf.size;
  return leaf.$ === 'actor' || leaf.$ === 'node' || leaf.$ === 'opaque' ? UNKNOWN : 0;
}

function fieldBytes(value: object, seen: Set<object>): number {
  const keys = Array.isArray(value) ? undefined : Object.keys(value);
  const { length } = keys ?? (value as unknown[]);
  const samples = Math.min(length, keys ? SAMPLED_FIELDS : SAMPLED_ITEMS);
  let bytes = 0;
  for (let sample = 0; sample < samples && bytes < UNKNOWN; sample++) {
    const at = Math.floor((sample * length) / samples);
    bytes += estimateBytes(ownValue(value, keys?.[at] ?? at), seen);
  }
  return samples && Math.round((bytes * length) / samples);
}
