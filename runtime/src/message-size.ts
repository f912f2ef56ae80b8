import { isError, isMap, isSet } from '@synod/statechart/internal';

/** What a number or a reference takes. No header of MessagePack takes more. */
const SLOT_BYTES = 9;

const MAX_DEPTH = 32;

/** Estimates the memory of a value without cycles, in bytes. */
export function sizeOf(value: unknown): number {
  if (typeof value === 'string') return SLOT_BYTES + value.length;
  if (typeof value === 'bigint') return SLOT_BYTES + value.toString(16).length;
  if (typeof value !== 'object' || value === null) return SLOT_BYTES;
  let bytes = SLOT_BYTES;
  if (Object.getPrototypeOf(value) !== Object.prototype) {
    if (ArrayBuffer.isView(value)) return bytes + value.byteLength;
    if (Array.isArray(value) || isSet(value) || isMap(value)) {
      for (const item of value) bytes += sizeOf(item);
      return bytes;
    }
    if (isError(value)) bytes += sizeOf([value.message, value.stack, value.cause, Reflect.get(value, 'errors')]);
  }
  for (const key in value) bytes += key.length + sizeOf(value[key as keyof typeof value]);
  return bytes;
}

/** A quick upper bound for the encoded size of a value. It is infinite for all but the usual kinds of plain data. */
export function maxEncodedSize(value: unknown, depth = 0): number {
  if (typeof value === 'string') return SLOT_BYTES + 3 * value.length;
  if (typeof value === 'number' || typeof value === 'boolean' || value === undefined || value === null)
    return SLOT_BYTES;
  const prototype = depth < MAX_DEPTH && Object.getPrototypeOf(value);
  let bytes = SLOT_BYTES;
  if (prototype === Uint8Array.prototype) return bytes + (value as Uint8Array).length;
  if (prototype === Array.prototype) {
    for (const item of value as unknown[]) {
      bytes += maxEncodedSize(item, depth + 1);
      if (bytes === Number.POSITIVE_INFINITY) break;
    }
    return bytes;
  }
  if (prototype !== Object.prototype) return Number.POSITIVE_INFINITY;
  for (const key in value as object) {
    bytes += SLOT_BYTES + 3 * key.length + maxEncodedSize((value as Record<string, unknown>)[key], depth + 1);
    if (key === '__proto__' || bytes === Number.POSITIVE_INFINITY) return Number.POSITIVE_INFINITY;
  }
  return bytes;
}
