import { isBytes, isDate, isMap, isSet, localPrototypeOf, temporalTypeOf } from '@synod/statechart/internal';
import { SecretPolicy } from '../secrets/policy.ts';
import { Sequence } from '../values/sequence.ts';

/**
 * Describes a value that JSON cannot represent: its path in the record, its kind, and the details needed to restore it,
 * for example `[["context", "log"], "Sequence"]`. Values of kind `opaque` cannot be restored; the detail says what the
 * value was.
 */
export type TypeNote = readonly [path: readonly (string | number)[], kind: TypeKind, detail?: unknown];

export type TypeKind =
  | 'bigint'
  /** Detail: `NaN`, `Infinity`, `-Infinity` or `-0`. */
  | 'number'
  | 'undefined'
  /** A date. The note's detail is its milliseconds since 1970, or null for an invalid date. */
  | 'Date'
  /** A Temporal value. Detail: its type, such as `Instant`. */
  | 'Temporal'
  /** Detail: the bytes in base64. */
  | 'bytes'
  /** Detail: the index of the first item, absent when it is 0. */
  | 'Sequence'
  | 'Set'
  /** For all maps, the detail is the list of keys, because JSON converts keys to strings and changes their order. */
  | 'Map'
  | 'ImmutableMap'
  | 'ImmutableOrderedMap'
  | 'ImmutableList'
  | 'ImmutableSet'
  | 'ImmutableOrderedSet'
  | 'opaque';

/** Lists what `plainJson` loses of a value, parents first. Empty for plain data. */
export function typeNotes(value: unknown, path: readonly (string | number)[] = []): TypeNote[] {
  const notes: TypeNote[] = [];
  new Noter(notes).look(value, path);
  return notes;
}

type Path = readonly (string | number)[];
type Flagged = object & { readonly [flag: string]: unknown };

class Noter {
  readonly #notes: TypeNote[];
  readonly #around = new Set<object>();
  /** The policy for the current value. */
  #policy = SecretPolicy.of();

  constructor(notes: TypeNote[]) {
    this.#notes = notes;
  }

  look(value: unknown, path: Path): void {
    switch (typeof value) {
      case 'string':
        return this.#policy.text(value) === value ? undefined : this.#note(path, 'opaque', 'a secret');
      case 'bigint':
        return this.#note(path, 'bigint');
      case 'number':
        if (!Number.isFinite(value) || Object.is(value, -0))
          this.#note(path, 'number', Object.is(value, -0) ? '-0' : String(value));
        return;
      case 'function':
      case 'symbol':
        return this.#note(path, 'opaque', `a ${typeof value}`);
      case 'object':
        return value === null ? undefined : this.#object(value, path);
      default:
    }
  }

  #object(value: object, path: Path): void {
    if (isBytes(value)) return this.#note(path, 'bytes', base64(value));
    if (isDate(value)) return this.#note(path, 'Date', Number.isNaN(value.getTime()) ? null : value.getTime());
    const type = temporalTypeOf(value);
    if (type) return this.#note(path, 'Temporal', type);
    if (this.#around.has(value)) return this.#note(path, 'opaque', 'a value that contains itself');
    this.#around.add(value);
    const outer = this.#policy;
    this.#policy = outer.within(value);
    this.#inside(value as Flagged, path);
    this.#policy = outer;
    this.#around.delete(value);
  }

  #inside(value: Flagged, path: Path): void {
    if (Array.isArray(value)) return this.#items(value, path);
    const prototype: unknown = localPrototypeOf(value);
    if (prototype === Object.prototype || prototype === null) return this.#fields(value, Object.entries(value), path);
    if (isMap(value)) return this.#map(value, 'Map', path);
    const list = listKind(value);
    if (list) {
      this.#note(path, list, value instanceof Sequence && value.start > 0 ? value.start : undefined);
      return this.#items(value as unknown as Iterable<unknown>, path);
    }
    const ordered = value['@@__IMMUTABLE_ORDERED__@@'] === true;
    if (value['@@__IMMUTABLE_MAP__@@'] === true)
      return this.#map(value as unknown as Pairs, ordered ? 'ImmutableOrderedMap' : 'ImmutableMap', path);
    this.#note(path, 'opaque', `an instance of ${value.constructor?.name || 'a class'}`);
  }

  #items(items: Iterable<unknown>, path: Path): void {
    const list = [...items];
    // The note of a hidden entry has the path of the entry, as in all recordings.
    const isEntry = list.length === 2 && typeof path.at(-1) === 'number';
    if (isEntry && this.#policy.hidesInTrace(path, list, 1, list[1])) return this.#note(path, 'opaque', 'a secret');
    for (const [index, item] of list.entries()) {
      if (item === undefined) this.#note([...path, index], 'undefined');
      else this.#part(list, index, item, path);
    }
  }

  #part(holder: object, key: string | number, value: unknown, path: Path): void {
    if (this.#policy.hidesInTrace(path, holder, key, value)) this.#note([...path, key], 'opaque', 'a secret');
    else this.look(value, [...path, key]);
  }

  #hasSecretKey(entries: readonly (readonly [unknown, unknown])[]): boolean {
    return entries.some(([key], at) => typeof key === 'string' && this.#policy.key(key, at) !== key);
  }

  #fields(holder: object, entries: readonly (readonly [string, unknown])[], path: Path): void {
    if (this.#hasSecretKey(entries)) return this.#note(path, 'opaque', 'a secret');
    for (const [key, value] of entries) this.#part(holder, key, value, path);
  }

  #map(pairs: Pairs, kind: TypeKind, path: Path): void {
    const entries = [...pairs];
    if (this.#hasSecretKey(entries)) return this.#note(path, 'opaque', 'a secret');
    const names = new Set(entries.map(([key]) => String(key)));
    const isPlain = entries.every(
      ([key]) => typeof key === 'string' || Number.isFinite(key) || typeof key === 'boolean',
    );
    if (!isPlain || names.size < entries.length) return this.#note(path, 'opaque', 'a map with keys other than texts');
    this.#note(
      path,
      kind,
      entries.map(([key]) => key),
    );
    this.#fields(
      pairs,
      entries.map(([key, value]) => [String(key), value] as const),
      path,
    );
  }

  #note(path: Path, kind: TypeKind, detail?: unknown): void {
    this.#notes.push(detail === undefined ? [path, kind] : [path, kind, detail]);
  }
}

type Pairs = Iterable<readonly [unknown, unknown]>;

function listKind(value: Flagged): TypeKind | undefined {
  if (value instanceof Sequence) return 'Sequence';
  if (isSet(value)) return 'Set';
  if (value['@@__IMMUTABLE_LIST__@@'] === true) return 'ImmutableList';
  if (value['@@__IMMUTABLE_SET__@@'] !== true) return undefined;
  return value['@@__IMMUTABLE_ORDERED__@@'] === true ? 'ImmutableOrderedSet' : 'ImmutableSet';
}

function base64(bytes: Uint8Array): string {
  let text = '';
  for (const byte of bytes) text += String.fromCharCode(byte);
  return btoa(text);
}
