import { unlessThrown } from '@synod/statechart/internal';
import type { AnyNode } from 'acorn';
import { type ContextLookup, type FieldLens, IDENTITY_LENS } from './lens.ts';

/** The object that a field belongs to. */
export type FieldRoot = 'event' | 'context' | 'input';

/** A field, or an expression of one field: `event.name.length` is the field `name` with the `LENGTH_LENS`. */
export interface FieldTerm {
  readonly kind: 'field';
  readonly root: FieldRoot;
  readonly path: readonly string[];
  /** The operations applied to the field, in order. */
  readonly through: readonly FieldLens[];
  /** The event's type, if this term is a whole event of known type. */
  readonly type?: string;
}

export interface ConstantTerm {
  readonly kind: 'known';
  readonly value: unknown;
}

/** An object or array with a symbolic value for each member. */
export interface CompositeTerm {
  readonly kind: 'shape';
  readonly fields: ReadonlyMap<string, SymbolicTerm>;
  readonly list: boolean;
}

/** An expression assigned to a variable. It is analysed where the variable is used. */
export interface DeferredTerm {
  readonly kind: 'named';
  readonly node: AnyNode;
  readonly names: VariableBindings;
}

/** The symbolic value of an expression; undefined if it is unknown. */
export type SymbolicTerm = FieldTerm | ConstantTerm | CompositeTerm | DeferredTerm | undefined;

/** The variables in scope, with their symbolic values. */
export type VariableBindings = ReadonlyMap<string, SymbolicTerm>;

export const constantTerm = (value: unknown): ConstantTerm => ({ kind: 'known', value });
export const compositeTerm = (fields: Iterable<readonly [string, SymbolicTerm]>, list = false): CompositeTerm => ({
  kind: 'shape',
  fields: new Map(fields),
  list,
});

export const fieldTerm = (root: FieldRoot, path: readonly string[] = []): FieldTerm => ({
  kind: 'field',
  root,
  path,
  through: [],
});

/** Returns a nested field, or undefined for a part of a computed value such as `name.split(' ')[0]`. */
export const nestedField = (field: FieldTerm, key: string): FieldTerm | undefined =>
  field.through.every((lens) => lens === IDENTITY_LENS) ? fieldTerm(field.root, [...field.path, key]) : undefined;

/** Returns a representative element of an array or object, preferring one that comes from the event. */
export function elementTerm(term: SymbolicTerm): SymbolicTerm {
  if (term?.kind === 'field') return nestedField(term, '*');
  if (term?.kind !== 'shape') return undefined;
  const items = [...term.fields.values()];
  return items.find((item) => item?.kind === 'field' && item.root !== 'context') ?? items[0];
}

/** Evaluates a member access. An event's `type` becomes a constant if known, and an index of a field becomes `*`. */
export function memberTerm(term: SymbolicTerm, key: string): SymbolicTerm {
  if (term?.kind === 'shape') return term.fields.get(key);
  if (term?.kind === 'known') return constantTerm(tryReadProperty(term.value, key));
  if (term?.kind !== 'field') return undefined;
  if (key === 'type' && term.type !== undefined) return constantTerm(term.type);
  return nestedField(term, /^\d+$/.test(key) ? '*' : key);
}

export const withLens = (field: FieldTerm, lens: FieldLens): FieldTerm => ({
  ...field,
  through: [...field.through, lens],
});

/** Evaluates an expression of a context field. */
export const evaluateField = (field: FieldTerm, look: ContextLookup): readonly unknown[] =>
  field.through.reduce<readonly unknown[]>(
    (values, lens) => values.map((value) => lens.forth(value)),
    look(field.path),
  );

/** Encodes a path as a map key. */
export const encodeFieldPath = (path: readonly string[]): string => path.join('\u0000');
export const decodeFieldPath = (key: string): readonly string[] => (key === '' ? [] : key.split('\u0000'));

/** Reads a property of a captured value. Returns undefined if a getter throws. */
export const tryReadProperty = (value: unknown, key: string): unknown =>
  unlessThrown(() => (value as Record<string, unknown> | null | undefined)?.[key]);

/** Returns an object with the methods of a class. A getter that binds a method must not get the prototype as `this`. */
export function blankInstanceOf(type: unknown): object | undefined {
  const prototype = tryReadProperty(type, 'prototype');
  return typeof prototype === 'object' ? Object.create(prototype) : undefined;
}
