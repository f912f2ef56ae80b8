import { isError, isMap, isSet } from '@synod/statechart/internal';

/** What a number or a reference takes. No header of MessagePack takes more. */
const SLOT_BYTES = 9;

/**
 * Estimates the memory of a value without cycles, in bytes. A character counts as one, so plain data is at most three
 * times as large on the wire.
 */
export function sizeOf(value: unknown): number {
  if (typeof value === 'string') return SLOT_BYTES + value.length;
  if (typeof value === 'bigint') return SLOT_BYTES + value.toString(16).length;
  if (typeof value !== 'object' || value === null) return SLOT_BYTES;
  if (ArrayBuffer.isView(value)) return SLOT_BYTES + value.byteLength;
  let bytes = SLOT_BYTES;
  if (Object.getPrototypeOf(value) !== Object.prototype) {
    if (Array.isArray(value) || isSet(value) || isMap(value)) {
      for (const item of value) bytes += sizeOf(item);
      return bytes;
    }
    if (isError(value)) bytes += sizeOf([value.message, value.stack, value.cause, Reflect.get(value, 'errors')]);
  }
  for (const key in value) bytes += sizeOf(key) + sizeOf(value[key as keyof typeof value]);
  return bytes;
}
