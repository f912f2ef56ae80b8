import type { AnyNode, Pattern } from 'acorn';
import type { FunctionNode } from './source.ts';
import { propertyKeyName } from './source.ts';
import {
  type CompositeTerm,
  compositeTerm,
  constantTerm,
  fieldTerm,
  memberTerm,
  type SymbolicTerm,
  tryReadProperty,
  type VariableBindings,
} from './term.ts';

/** Binds the names in a destructuring pattern, such as `{ event: { value = 1 } }`, to the parts of a term. */
export function bindPattern(pattern: Pattern | AnyNode, term: SymbolicTerm, names: Map<string, SymbolicTerm>): void {
  switch (pattern.type) {
    case 'Identifier':
      names.set(pattern.name, term);
      return;
    case 'AssignmentPattern':
      return bindPattern(pattern.left, term, names);
    case 'ArrayPattern':
      for (const [index, item] of pattern.elements.entries())
        if (item) bindPattern(item, item.type === 'RestElement' ? term : inside(term, String(index), true), names);
      return;
    case 'ObjectPattern':
      for (const property of pattern.properties) {
        if (property.type === 'RestElement') bindPattern(property.argument, term, names);
        else if (!property.computed)
          bindPattern(property.value, inside(term, propertyKeyName(property.key) ?? '', false), names);
      }
      return;
    case 'RestElement':
      return bindPattern(pattern.argument, undefined, names);
    default:
      return;
  }
}

function inside(term: SymbolicTerm, key: string, list: boolean): SymbolicTerm {
  if (term?.kind === 'shape') return term.fields.get(key);
  if (term?.kind === 'known') return constantTerm(tryReadProperty(term.value, key));
  return term?.kind === 'field' ? memberTerm(term, list ? '*' : key) : undefined;
}

/** The term for the first argument that XState passes to a function. `type` is the event's type, if known. */
export const argumentsTerm = (type?: string): CompositeTerm =>
  compositeTerm([
    ['context', fieldTerm('context')],
    ['event', { ...fieldTerm('event'), ...(type !== undefined && { type }) }],
    ['input', fieldTerm('input')],
  ]);

export const ARGUMENTS_TERM: CompositeTerm = argumentsTerm();

/** Converts a concrete value to a term. */
export const termFromValue = (value: unknown): SymbolicTerm => {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return constantTerm(value);
  return compositeTerm(Object.entries(value).map(([key, part]) => [key, termFromValue(part)]));
};

export const withBindings = (
  names: VariableBindings,
  pattern: AnyNode | undefined,
  term: SymbolicTerm,
): VariableBindings => {
  const inner = new Map(names);
  if (pattern) bindPattern(pattern, term, inner);
  return inner;
};

/** Binds the parameters of a function. One without an argument only shadows an outer variable. */
export const withArguments = (names: VariableBindings, { params }: FunctionNode, args: readonly SymbolicTerm[] = []) =>
  params.reduce((before, pattern, index) => withBindings(before, pattern, args[index]), names);
