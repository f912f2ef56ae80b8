import { isDate } from '../base/dates.ts';
import { unlessThrown } from '../base/errors.ts';
import { isBytes, isMap, isPlainObject, isSet } from '../base/realms.ts';
import { isTemporal, isTemporalType, type TemporalType, temporalFrom, temporalTypeOf } from '../base/temporal.ts';
import { ACTOR, CHILD, ERROR, escapeNul, type Fields, hasKeys, type StoredError, TEMPORAL } from './storable.ts';

// Converts encoded values to a form that survives JSON, and back. The values that JSON would change are listed beside
// it, so the form itself is what XState would have stored.

type Kind =
  'undefined' | 'NaN' | 'Infinity' | '-Infinity' | 'bigint' | 'Date' | 'Invalid Date' | 'Map' | 'Set' | TemporalType;

/**
 * A value that JSON changes, with its path. The entry of a Map or a Set follows those of its parts.
 * The entry of an error goes before those of its parts, and holds all that JSON leaves out of the error.
 */
export type TypedPlace = readonly [kind: Kind | StoredError, ...path: string[]];

/** The fields and indexes that lead to a value. */
type Path = (string | number)[];

const placeOf = (path: Path): string => path.join('.').replace(/^snapshot\./, '');

/**
 * Converts a result of `StorageEncoder`, and may share its contexts.
 * A Date stays one, for the databases that have that type.
 */
export function toJsonValue(value: unknown, types: TypedPlace[], path: Path = []): unknown {
  if (Array.isArray(value)) return itemsToJson(value, types, path);
  if (isPlainObject(value) && !(TEMPORAL in value))
    return (ERROR in value ? errorToJson : fieldsToJson)(value as Fields, types, path);
  const [kind, form] = typedForm(value, types, path) ?? [];
  if (!kind) return value;
  types.push([kind, ...path.map(String)]);
  return form;
}

function typedForm(value: unknown, types: TypedPlace[], path: Path): [kind: Kind, form: unknown] | undefined {
  if (value === undefined) return ['undefined', undefined];
  if (typeof value === 'number' && !Number.isFinite(value)) return [String(value) as Kind, null];
  if (typeof value === 'bigint') return ['bigint', String(value)];
  if (isDate(value)) return Number.isNaN(value.getTime()) ? ['Invalid Date', null] : ['Date', value];
  if (isMap(value)) return ['Map', itemsToJson([...value], types, path)];
  if (isSet(value)) return ['Set', itemsToJson([...value], types, path)];
  if (isPlainObject(value)) return value[TEMPORAL] as [TemporalType, string];
  const type = temporalTypeOf(value);
  if (type) return [type, String(value)];
  if (isBytes(value)) throw new Error(`${placeOf(path)} holds bytes, which JSON lacks; use text`);
  return undefined;
}

function itemsToJson(items: readonly unknown[], types: TypedPlace[], path: Path): unknown[] {
  const copy: unknown[] = [];
  for (let at = 0; at < items.length; at++) copy.push(toJsonPart(items[at], at, types, path) ?? null);
  return copy;
}

function fieldsToJson(fields: Fields, types: TypedPlace[], path: Path): Fields {
  // XState finds a child by this mark and its id.
  if (ACTOR in fields) {
    const ids = (fields[ACTOR] as string[]).map((id) => textToJson(id, path));
    return { ...fields, [ACTOR]: ids, [CHILD]: 1, id: ids.at(-1) };
  }
  const copy: Fields = {};
  // The record's own optional fields need no entry.
  const listsUndefined = isWithinValue(path);
  for (const name in fields) {
    const part = fields[name];
    if (part === undefined && !listsUndefined) continue;
    const key = textToJson(name, path);
    const converted = toJsonPart(part, key, types, path);
    if (converted !== undefined) copy[key] = converted;
  }
  return copy;
}

const ERROR_TEXTS = ['name', 'message', 'stack'];

/** Only the enumerable fields of an error stay in its place. */
function errorToJson(stored: Fields, types: TypedPlace[], path: Path): Fields {
  const at = types.length;
  const { [ERROR]: fields, ...rest } = fieldsToJson(stored, types, path) as unknown as StoredError;
  const form: Fields = {};
  const texts: Fields = {};
  for (const [key, part] of Object.entries(fields))
    (ERROR_TEXTS.includes(key) && !rest.listed?.includes(key) ? texts : form)[key] = part;
  types.splice(at, 0, [{ ...rest, [ERROR]: texts }, ...path.map(String)]);
  return form;
}

/** What lies outside the snapshot becomes JSON text, which has an escape for NUL. */
const textToJson = (text: string, path: Path): string => (path[0] === 'snapshot' ? escapeNul(text) : text);

const VALUE_FIELDS = new Set<Path[number]>(['context', 'input', 'output', 'error', 'event', 'fields']);

const isWithinValue = (path: Path): boolean => path.some((key) => VALUE_FIELDS.has(key));

/** Whether an encoded value needs no conversion. Most contexts need none, and this look is faster than a copy. */
function isJson(value: unknown): boolean {
  if (typeof value === 'string') return !value.includes('\0');
  if (typeof value !== 'object') return typeof value === 'boolean' || Number.isFinite(value);
  if (value === null) return true;
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) if (!isJson(value[at])) return false;
    return true;
  }
  if (value.constructor !== Object) return false;
  for (const key in value)
    if (key === ACTOR || key === ERROR || key === TEMPORAL || key.includes('\0') || !isJson((value as Fields)[key]))
      return false;
  return true;
}

export function toJsonPart(part: unknown, key: Path[number], types: TypedPlace[], path: Path): unknown {
  if (typeof part === 'string') return textToJson(part, path);
  if (typeof part === 'boolean' || Number.isFinite(part)) return part;
  if (isPlainObject(part) && !hasKeys(part)) return {};
  if ((key === 'context' || path[0] !== 'snapshot') && isJson(part)) return part;
  path.push(key);
  const converted = toJsonValue(part, types, path);
  path.pop();
  return converted;
}

/** Throws if a value from the app's storage has a part that the next write would change, such as an `ObjectId`. */
export function checkLoaded(value: unknown, path: Path): void {
  if (typeof value !== 'object' || value === null) return;
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at++) checkPart(value[at], at, path);
  } else if (isPlainObject(value)) {
    for (const key in value) checkPart((value as Fields)[key], key, path);
  } else if (isMap(value) || isSet(value)) {
    checkLoaded([...value], path);
  } else if (!isDate(value) && !isTemporal(value)) {
    throw new Error(`${placeOf(path)} is an instance of ${value.constructor?.name || 'a class'}; convert it to JSON`);
  }
}

function checkPart(part: unknown, key: Path[number], path: Path): void {
  if (key === '__proto__') throw new Error(`${placeOf(path)} has a field "__proto__"; rename it`);
  if (typeof part !== 'object') return;
  path.push(key);
  checkLoaded(part, path);
  path.pop();
}

/** The app may have edited its row, so a value that no longer has the listed form stays as it is. */
function revived(kind: TypedPlace[0], form: unknown, isItem: boolean): unknown {
  if (typeof kind === 'object') return isPlainObject(form) ? { ...kind, [ERROR]: { ...form, ...kind[ERROR] } } : form;
  if (kind === 'undefined') return isItem && form === null ? undefined : form;
  if (kind === 'Date') return typeof form === 'string' && !Number.isNaN(Date.parse(form)) ? new Date(form) : form;
  if (isTemporalType(kind)) return unlessThrown(() => temporalFrom(kind, form)) ? { [TEMPORAL]: [kind, form] } : form;
  if (kind === 'Invalid Date') return form === null ? new Date(Number.NaN) : form;
  if (kind === 'bigint') return typeof form === 'string' && /^-?\d+$/.test(form) ? BigInt(form) : form;
  if (kind === 'Map') return Array.isArray(form) && form.every(Array.isArray) ? new Map(form as never) : form;
  if (kind === 'Set') return Array.isArray(form) ? new Set(form) : form;
  return form === null ? Number(kind) : form;
}

/** Gives the listed values their types again. The parts of `root` belong to the app, so it changes copies of them. */
export function reviveTypes<T extends object>(root: T, types: readonly TypedPlace[]): T {
  const copies = new Set<unknown>();
  for (const [kind, ...path] of types) {
    const key = path.pop() as string;
    let owner = root as Fields | undefined;
    for (const part of path) owner &&= copiedPart(owner, part, copies);
    if (!owner || key === '__proto__') continue;
    if (kind === 'undefined' || Object.hasOwn(owner, key)) owner[key] = revived(kind, owner[key], Array.isArray(owner));
  }
  return root;
}

/** Replaces an array or a plain object by a shallow copy, unless it is one of `copies`. Undefined for other values. */
function copiedPart(owner: Fields, key: string, copies: Set<unknown>): Fields | undefined {
  const part = Object.hasOwn(owner, key) ? owner[key] : undefined;
  if (typeof part !== 'object' || part === null || !(Array.isArray(part) || isPlainObject(part))) return undefined;
  if (!copies.has(part)) owner[key] = Array.isArray(part) ? [...part] : { ...part };
  copies.add(owner[key]);
  return owner[key] as Fields;
}
