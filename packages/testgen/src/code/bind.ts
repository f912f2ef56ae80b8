import type { AnyNode } from 'acorn';
import { propertyKeyName } from './source.ts';
import {
  compositeTerm,
  constantTerm,
  fieldTerm,
  memberTerm,
  type SymbolicTerm,
  type VariableBindings,
} from './term.ts';

/** Binds the names in a destructuring pattern, such as `{ event: { value = 1 } }`, to the parts of a term. */
export function bindPattern(pattern: AnyNode, term: SymbolicTerm, names: Map<string, SymbolicTerm>): void {
  switch (pattern.type) {
    case 'Identifier':
      names.set(pattern.name, term);
      return;
    case 'AssignmentPattern':
      return bindPattern(pattern.left, term, names);
    case 'ArrayPattern':
      for (const [index, item] of pattern.elements.entries())
        if (item) bindPattern(item, item.type === 'RestElement' ? term : memberTerm(term, String(index)), names);
      return;
    case 'ObjectPattern':
      for (const property of pattern.properties) {
        if (property.type === 'RestElement') bindPattern(property.argument, term, names);
        else if (!property.computed)
          bindPattern(property.value, memberTerm(term, propertyKeyName(property.key) ?? ''), names);
      }
      return;
    case 'RestElement':
      return bindPattern(pattern.argument, undefined, names);
  }
}

/** The term for the first argument that XState passes to a function. `type` is the event's type, if known. */
export const argumentsTerm = (type?: string) =>
  compositeTerm([
    ['context', fieldTerm('context')],
    ['event', { ...fieldTerm('event'), ...(type !== undefined && { type }) }],
    ['input', fieldTerm('input')],
  ]);

export const ARGUMENTS_TERM = argumentsTerm();

/** Converts a concrete value to a term. */
export const termFromValue = (value: unknown): SymbolicTerm => {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return constantTerm(value);
  return compositeTerm(Object.entries(value).map(([key, part]) => [key, termFromValue(part)]));
};

/** Returns the bindings with those of some patterns added. A pattern without a term only shadows outer variables. */
export function withBindings(
  names: VariableBindings,
  patterns: readonly AnyNode[],
  terms: readonly SymbolicTerm[] = [],
) {
  const inner = new Map(names);
  for (const [index, pattern] of patterns.entries()) bindPattern(pattern, terms[index], inner);
  return inner;
}
