// The types of stored values, as plain data. A recursive type is a graph with a cycle, so no part of it is cut off.

import type { TemporalType } from '@synod/statechart/internal';

export type StoredType =
  /**
   * `any` is not compared. `object` is an object whose fields are not, such as an actor or a class with methods.
   * The others are primitives, `Date`, and the types of Temporal.
   */
  | {
      readonly kind:
        | 'any'
        | 'object'
        | 'string'
        | 'number'
        | 'bigint'
        | 'null'
        | 'undefined'
        | 'Date'
        | `Temporal.${TemporalType}`;
    }
  | { readonly kind: 'literal'; readonly value: string | number | bigint | boolean }
  /** Without members, it is `never`. */
  | { readonly kind: 'union'; readonly members: readonly StoredType[] }
  /** The parts are the item of a list or Set, the key and the value of a Map, or the items of a tuple. */
  | { readonly kind: 'list' | 'set' | 'map' | 'tuple'; readonly parts: StoredType[]; readonly name?: string }
  | FieldsType;

export interface FieldsType {
  readonly kind: 'fields';
  /** An optional field has `undefined` in its type. */
  readonly fields: Map<string, StoredType>;
  /** The type of all other fields, as in `Record<string, number>`. */
  others?: StoredType;
  /** The app's name for the type. */
  readonly name?: string;
  /** Whether an interface or a type lists the fields. The keys of an object literal or a `Record` may be data. */
  readonly isDeclared?: boolean;
}

export const ANY: StoredType = { kind: 'any' };
export const UNDEFINED: StoredType = { kind: 'undefined' };

export const fieldsType = (fields: Iterable<readonly [string, StoredType]> = []): FieldsType => ({
  kind: 'fields',
  fields: new Map(fields),
});

export const membersOf = (type: StoredType): readonly StoredType[] => (type.kind === 'union' ? type.members : [type]);

export const fieldOf = (type: StoredType | undefined, name: string): StoredType | undefined =>
  type?.kind === 'fields' ? type.fields.get(name) : undefined;

const isPrimitive = (type: StoredType): boolean => !('parts' in type || 'fields' in type || 'members' in type);

/** A flat union without the members that another one covers, as the compiler would make it. */
export function unionOf(types: readonly StoredType[]): StoredType {
  const all = [...new Set(types.flatMap(membersOf))];
  if (all.some(({ kind }) => kind === 'any')) return ANY;
  const kinds = new Set<string>(all.map(({ kind }) => kind));
  const keyOf = (each: StoredType) => (each.kind === 'literal' ? each.value : Symbol.for(each.kind));
  const primitives = all.filter(
    (each) => isPrimitive(each) && !(each.kind === 'literal' && kinds.has(typeof each.value)),
  );
  const members = [
    ...new Map(primitives.map((each) => [keyOf(each), each])).values(),
    ...all.filter((each) => !isPrimitive(each)),
  ];
  return members.length === 1 ? (members[0] as StoredType) : { kind: 'union', members };
}

/** The type of a field that may be missing. Unlike `unionOf`, it shows that for `any` too. */
export const optionalOf = (type: StoredType): StoredType =>
  type.kind === 'any' ? { kind: 'union', members: [type, UNDEFINED] } : unionOf([type, UNDEFINED]);

export const isOptional = (type: StoredType): boolean => membersOf(type).some(({ kind }) => kind === 'undefined');

/** A type without `null` and `undefined`. */
export const presentOf = (type: StoredType): StoredType =>
  unionOf(membersOf(type).filter(({ kind }) => kind !== 'null' && kind !== 'undefined'));

/** The fields that only the first type has. */
export const fieldsOnlyIn = (type: FieldsType, other: FieldsType): string[] =>
  [...type.fields.keys()].filter((name) => !other.fields.has(name));

/** The fields of `old` for which `next` has no place. */
export const goneFields = (old: FieldsType, next: FieldsType): string[] => (next.others ? [] : fieldsOnlyIn(old, next));

/**
 * How two types are compared:
 * - `fits`: each value of the first is one of the second, and no field of the second may be a new name for another.
 * - `keeps`: it fits, and the second has no field that the first lacks, not even an optional one.
 * - `same`: `any` equals only itself, and both have the same fields.
 */
type Mode = 'fits' | 'keeps' | 'same';

class Comparison {
  readonly #mode: Mode;
  /** A pair that is being compared counts as a match, which ends a cycle. */
  readonly #known = new Map<StoredType, Map<StoredType, boolean>>();
  /** The matches so far, in order. They may rest on a pair that turns out to differ. */
  readonly #assumed: [StoredType, StoredType][] = [];

  constructor(mode: Mode) {
    this.#mode = mode;
  }

  holds(a: StoredType, b: StoredType): boolean {
    if (a === b) return true;
    const known = this.#known.get(a) ?? new Map<StoredType, boolean>();
    const result = known.get(b);
    if (result !== undefined) return result;
    const start = this.#assumed.length;
    this.#known.set(a, known.set(b, true));
    this.#assumed.push([a, b]);
    if (this.#compare(a, b)) return true;
    for (const [left, right] of this.#assumed.splice(start)) this.#known.get(left)?.delete(right);
    known.set(b, false);
    return false;
  }

  #compare(a: StoredType, b: StoredType): boolean {
    const isExact = this.#mode === 'same';
    if (!isExact && (a.kind === 'any' || b.kind === 'any')) return true;
    if (a.kind === 'union' || b.kind === 'union') {
      const [left, right] = [a, b].map(membersOf) as [StoredType[], StoredType[]];
      if (isExact && !right.every((each) => left.some((other) => this.holds(other, each)))) return false;
      return left.every((each) => right.some((other) => this.holds(each, other)));
    }
    if (a.kind === 'literal') return b.kind === 'literal' ? a.value === b.value : !isExact && typeof a.value === b.kind;
    if (a.kind === 'fields' && b.kind === 'fields') return this.#compareFields(a, b);
    if (!isExact && b.kind === 'object') return /^(object|Date|Temporal)/.test(a.kind) || !isPrimitive(a);
    if (!('parts' in a && 'parts' in b)) return a.kind === b.kind;
    if (!isExact && a.kind === 'tuple' && b.kind === 'list')
      return a.parts.every((each) => this.holds(each, b.parts[0] as StoredType));
    const isAlike = a.kind === b.kind && a.parts.length === b.parts.length;
    return isAlike && a.parts.every((each, at) => this.holds(each, b.parts[at] as StoredType));
  }

  #compareFields(a: FieldsType, b: FieldsType): boolean {
    const added = fieldsOnlyIn(b, a);
    const gone = fieldsOnlyIn(a, b);
    if (this.#mode === 'same' && (added.length + gone.length > 0 || !a.others !== !b.others)) return false;
    if (added.length > 0 && (this.#mode === 'keeps' || goneFields(a, b).length > 0)) return false;
    const mayLack = (type: StoredType) => isOptional(type) && (!a.others || this.holds(a.others, type));
    const rest = [...gone.map((name) => a.fields.get(name)), a.others];
    return (
      [...b.fields].every(([name, type]) => {
        const own = a.fields.get(name);
        return own ? this.holds(own, type) : mayLack(type);
      }) && rest.every((each) => !each || !b.others || this.holds(each, b.others))
    );
  }
}

/** Whether each stored value of the type `old` is one of the type `next`, with no field under an earlier name. */
export const fits = (old: StoredType, next: StoredType): boolean => new Comparison('fits').holds(old, next);

/** Whether code for the type `old` can use each value of the type `next`, and finds all of its fields declared. */
export const servesOldCode = (old: StoredType, next: StoredType): boolean => new Comparison('keeps').holds(next, old);

export const isSameType = (a: StoredType, b: StoredType): boolean => new Comparison('same').holds(a, b);
