import type { AnyNode } from 'acorn';
import { propertyKeyName } from '../../code/source.ts';
import type { SymbolicTerm, VariableBindings } from '../../code/term.ts';
import { constantElements, resolveTerm } from './resolve.ts';
import { isEventType } from './solve.ts';

/** Functions and methods that forward an event. */
const FORWARDING_CALLS = new Set(['send', 'sendTo', 'forwardTo', 'sendParent', 'raise']);

export const isEventTerm = (term: SymbolicTerm): boolean =>
  term?.kind === 'field' && term.root === 'event' && term.path.length === 0 && term.through.length === 0;

const isType = (term: SymbolicTerm): boolean => term?.kind === 'field' && isEventType(term);

/** Returns the string constants in a term. */
const textsOf = (term: SymbolicTerm): readonly string[] =>
  (constantElements(term) ?? (term?.kind === 'known' ? [term.value] : [])).filter((value) => typeof value === 'string');

/** Returns the event types that a call or comparison tests for, and whether it forwards the event. */
export function testedEventTypes(
  node: AnyNode,
  names: VariableBindings,
): { readonly types: readonly string[]; readonly forwards: boolean } {
  if (node.type === 'BinaryExpression' && node.left.type !== 'PrivateIdentifier') {
    const terms = [resolveTerm(node.left, names), resolveTerm(node.right, names)];
    return { types: terms.some(isType) ? terms.flatMap(textsOf) : [], forwards: false };
  }
  if (node.type !== 'CallExpression') return { types: [], forwards: false };
  const { callee } = node;
  const name = propertyKeyName(callee.type === 'MemberExpression' ? callee.property : callee);
  const args = node.arguments.map((each) => resolveTerm(each, names));
  const [first, second] = args;
  if (name === 'assertEvent') return { types: isEventTerm(first) ? textsOf(second) : [], forwards: false };
  if (name === 'includes' && isType(first) && callee.type === 'MemberExpression' && callee.object.type !== 'Super')
    return { types: textsOf(resolveTerm(callee.object, names)), forwards: false };
  return { types: [], forwards: FORWARDING_CALLS.has(name ?? '') && args.some(isEventTerm) };
}
