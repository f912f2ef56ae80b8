import type { AnyNode } from 'acorn';
import { calleeAt } from '../../code/called.ts';
import { propertyKeyName } from '../../code/source.ts';
import type { SymbolicTerm, VariableBindings } from '../../code/term.ts';
import type { SourceFacts } from './facts.ts';
import { constantElements, resolveTerm } from './resolve.ts';
import { isEventType } from './solve.ts';

/** Functions and methods that forward an event. */
const FORWARDING_CALLS = new Set(['send', 'sendTo', 'forwardTo', 'sendParent', 'raise']);

const isEventTerm = (term: SymbolicTerm): boolean =>
  term?.kind === 'field' && term.root === 'event' && term.path.length === 0 && term.through.length === 0;

const isType = (term: SymbolicTerm): boolean => term?.kind === 'field' && isEventType(term);

/** Returns the string constants in a term. */
const textsOf = (term: SymbolicTerm): readonly string[] =>
  (constantElements(term) ?? (term?.kind === 'known' ? [term.value] : [])).filter((value) => typeof value === 'string');

/** Records the event types that a call or comparison tests for, and whether it forwards the event. */
export function recordEventUse(facts: SourceFacts, node: AnyNode, names: VariableBindings): void {
  const add = (term: SymbolicTerm) => {
    for (const type of textsOf(term)) facts.types.add(type);
  };
  const operands =
    node.type === 'BinaryExpression' ? [node.left, node.right].map((each) => resolveTerm(each, names)) : [];
  if (operands.some(isType)) operands.forEach(add);
  if (node.type !== 'CallExpression') return;
  const { callee } = node;
  const name = propertyKeyName(callee.type === 'MemberExpression' ? callee.property : callee);
  const args = node.arguments.map((each) => resolveTerm(each, names));
  const known = calleeAt(node, names);
  if (known?.kind === 'assertion' && isEventTerm(args[0])) add(args[1]);
  if (name === 'includes' && isType(args[0]) && callee.type === 'MemberExpression')
    add(resolveTerm(callee.object, names));
  const way = known?.kind === 'action' ? known.creator : callee.type === 'MemberExpression' && name;
  facts.forwards ||= FORWARDING_CALLS.has(way || '') && args.some(isEventTerm);
}
