import { isDate } from '../dates.ts';
import { isBytes, isMap, isPlainObject, isSet } from '../realms.ts';
import { ACTOR, CHILD, type Fields } from './storable.ts';

// Converts encoded values to a form that survives JSON, and back. The values that JSON would change are listed beside
// it, so the form itself is what XState would have stored.

type Kind = 'undefined' | 'NaN' | 'Infinity' | '-Infinity' | 'bigint' | 'Date' | 'Map' | 'Set';

/** A value that JSON changes, with its path. The entry of a container follows those of its parts. */
export type TypedPlace = readonly [kind: Kind, ...path: string[]];

const placeOf = (path: readonly string[]): string => path.join('.').replace(/^snapshot\./, '');

/** Copies a result of `StorageEncoder`. A Date stays one, for the databases that have that type. */
export function toJsonValue(value: unknown, types: TypedPlace[], path: string[] = []): unknown {
  const typed = (kind: Kind, form: unknown) => {
    types.push([kind, ...path]);
    return form;
  };
  if (value === undefined) return typed('undefined', undefined);
  if (typeof value === 'number' && !Number.isFinite(value)) return typed(String(value) as Kind, null);
  if (typeof value === 'bigint') return typed('bigint', String(value));
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return Array.from(value, (item, at) => partToJson(item, String(at), types, path) ?? null);
  if (isDate(value)) return typed('Date', Number.isNaN(value.getTime()) ? null : value);
  if (isMap(value)) return typed('Map', toJsonValue([...value], types, path));
  if (isSet(value)) return typed('Set', toJsonValue([...value], types, path));
  if (isBytes(value)) throw new Error(`${placeOf(path)} holds bytes, which JSON lacks; use text`);
  // XState finds a child by this mark and its id.
  if (ACTOR in value) return { ...value, [CHILD]: 1, id: (value[ACTOR] as string[]).at(-1) };
  const copy: Fields = {};
  for (const key of Object.keys(value)) {
    const part = (value as Fields)[key];
    // The record's own optional fields need no entry.
    if (part === undefined && !isWithinValue(path)) continue;
    const converted = partToJson(part, key, types, path);
    if (converted !== undefined) copy[key] = converted;
  }
  return copy;
}

const VALUE_FIELDS = new Set(['context', 'input', 'output', 'error', 'event', 'fields']);

const isWithinValue = (path: readonly string[]): boolean => path.some((key) => VALUE_FIELDS.has(key));

function partToJson(part: unknown, key: string, types: TypedPlace[], path: string[]): unknown {
  if (typeof part === 'string' || typeof part === 'boolean') return part;
  path.push(key);
  const converted = toJsonValue(part, types, path);
  path.pop();
  return converted;
}

/** Copies a value from the app's storage. Throws for one that the next write would change, such as an `ObjectId`. */
export function copyOfLoaded(value: unknown, path: string[]): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (isDate(value)) return new Date(value);
  const copyPart = (part: unknown, key: string) => {
    if (typeof part !== 'object' || part === null) return part;
    path.push(key);
    const copy = copyOfLoaded(part, path);
    path.pop();
    return copy;
  };
  if (Array.isArray(value)) return Array.from(value, (item, at) => copyPart(item, String(at)));
  if (!isPlainObject(value))
    throw new Error(`${placeOf(path)} is an instance of ${value.constructor?.name || 'a class'}; convert it to JSON`);
  const copy: Fields = {};
  for (const key of Object.keys(value)) {
    if (key === '__proto__') throw new Error(`${placeOf(path)} has a field "__proto__"; rename it`);
    copy[key] = copyPart((value as Fields)[key], key);
  }
  return copy;
}

/** The app may have edited its row, so a value that no longer has the listed form stays as it is. */
function revived(kind: Kind, form: unknown): unknown {
  if (kind === 'undefined') return form ?? undefined;
  if (kind === 'Date') return typeof form === 'string' || form === null ? new Date(form ?? Number.NaN) : form;
  if (kind === 'bigint') return typeof form === 'string' && /^-?\d+$/.test(form) ? BigInt(form) : form;
  if (kind === 'Map') return Array.isArray(form) && form.every(Array.isArray) ? new Map(form as never) : form;
  if (kind === 'Set') return Array.isArray(form) ? new Set(form) : form;
  return form === null ? Number(kind) : form;
}

/** Gives the listed values their types again, in place. */
export function reviveTypes(root: object, types: readonly TypedPlace[]): void {
  for (const [kind, ...path] of types) {
    const key = path.pop() as string;
    let owner: unknown = root;
    for (const part of path) owner = Object.hasOwn(Object(owner), part) ? (owner as Fields)[part] : undefined;
    if (typeof owner !== 'object' || owner === null || key === '__proto__') continue;
    if (kind === 'undefined' || Object.hasOwn(owner, key))
      (owner as Fields)[key] = revived(kind, (owner as Fields)[key]);
  }
}
