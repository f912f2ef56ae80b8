import { MAX_DEPTH } from '@synod/protocol/internal/host';
import { localPrototypeOf } from '@synod/statechart/internal';

/** A value as plain data, with the paths of the parts that were omitted. */
export interface PlainData {
  readonly data: unknown;
  readonly omitted: readonly string[];
}

/** Copies the serialisable parts of `value`. In a list, other items become `undefined`. */
export function plainData(value: unknown, place: string): PlainData {
  const omitted: string[] = [];
  return { data: copy(value, place, 0, omitted), omitted };
}

function copy(value: unknown, place: string, depth: number, omitted: string[]): unknown {
  if (value === null || value === undefined || typeof value === 'boolean' || typeof value === 'number') return value;
  if (typeof value === 'string' && value.isWellFormed()) return value;
  if (typeof value === 'object' && depth < MAX_DEPTH) {
    const prototype: unknown = localPrototypeOf(value);
    if (prototype === Uint8Array.prototype) return value;
    if (prototype === Array.prototype) {
      return Array.from(value as unknown[], (item, index) => copy(item, `${place}[${index}]`, depth + 1, omitted));
    }
    if (prototype === Object.prototype || prototype === null) return copyFields(value, place, depth, omitted);
  }
  omitted.push(place);
  return undefined;
}

function copyFields(value: object, place: string, depth: number, omitted: string[]): object {
  const fields: Record<string, unknown> = {};
  for (const [key, inner] of Object.entries(value)) {
    const there = `${place}.${key}`;
    if (key === '__proto__' || !key.isWellFormed()) omitted.push(place);
    else {
      const plain = copy(inner, there, depth + 1, omitted);
      if (plain !== undefined || inner === undefined) fields[key] = plain;
    }
  }
  return fields;
}
