import { MAX_DEPTH } from '@synod/protocol/internal/host';
import { isDate, isMap, isSet, localPrototypeOf } from '@synod/statechart/internal';

/** Marks the plain form of a Set, a Map, a Date or a bigint, none of which a message may have. */
const TYPE = 'synod$$type';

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

/** Undoes the marks of `plainData`. A mark that it cannot read stays an object. */
export function fromPlainData(data: unknown): unknown {
  if (typeof data !== 'object' || data === null || ArrayBuffer.isView(data)) return data;
  if (Array.isArray(data)) return data.map(fromPlainData);
  const fields = Object.fromEntries(Object.entries(data).map(([key, inner]) => [key, fromPlainData(inner)]));
  const { [TYPE]: type, content } = fields;
  if (type === 'Date' && typeof content === 'number') return new Date(content);
  if (type === 'bigint' && typeof content === 'string' && /^-?\d+$/.test(content)) return BigInt(content);
  if (type === 'Set' && Array.isArray(content)) return new Set(content);
  if (type === 'Map' && Array.isArray(content) && content.every(Array.isArray))
    return new Map(content as [unknown, unknown][]);
  return fields;
}

function markedForm(value: unknown): readonly [type: string, content: unknown] | undefined {
  if (typeof value === 'bigint') return ['bigint', String(value)];
  if (isDate(value)) return ['Date', value.getTime()];
  if (isSet(value)) return ['Set', [...value]];
  return isMap(value) ? ['Map', [...value]] : undefined;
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
  // The entries of a Map lie two levels below its mark.
  const marked = depth + 2 < MAX_DEPTH && markedForm(value);
  if (marked) return { [TYPE]: marked[0], content: copy(marked[1], place, depth + 1, omitted) };
  omitted.push(place);
  return undefined;
}

function copyFields(value: object, place: string, depth: number, omitted: string[]): object {
  const fields: Record<string, unknown> = {};
  for (const [key, inner] of Object.entries(value)) {
    const there = `${place}.${key}`;
    if (key === '__proto__' || key === TYPE || !key.isWellFormed()) omitted.push(place);
    else {
      const plain = copy(inner, there, depth + 1, omitted);
      if (plain !== undefined || inner === undefined) fields[key] = plain;
    }
  }
  return fields;
}
