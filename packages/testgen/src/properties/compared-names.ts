import { isSet } from '@synod/statechart/internal';
import type { AnyNode } from 'acorn';
import { bindPattern } from '../code/bind.ts';
import { calledWith, followCall } from '../code/called.ts';
import { unbound } from '../code/captured.ts';
import { astChildren, isFunctionNode, nodesIn, propertyKeyName } from '../code/source.ts';
import { constantTerm, fieldTerm, memberTerm, type SymbolicTerm, type VariableBindings } from '../code/term.ts';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';

/** A text with which a property compares a state's `status`, its `value`, or a region of that. */
export interface ComparedName {
  readonly field: 'value' | 'status';
  /** The keys after `value`, and then the text. */
  readonly path: readonly string[];
  /** Whether the state is one of `machines`. */
  readonly isDeployed: boolean;
}

/** Finds comparisons such as `state.value === 'open'` in a function of a property, and in its helpers. */
export const namesComparedBy = memoizeWeak((given: (...args: never[]) => unknown): readonly ComparedName[] => {
  // The third argument of a `step` property is no state.
  const called = calledWith(unbound(given), [fieldTerm('input'), fieldTerm('input')]);
  return called ? comparedIn(called.syntax.body, new Map(called.names)) : [];
});

function comparedIn(node: AnyNode, outer: Map<string, SymbolicTerm>): readonly ComparedName[] {
  const names = isFunctionNode(node) || /^(Block|For)/.test(node.type) ? new Map(outer) : outer;
  if (isFunctionNode(node)) for (const param of node.params) bindPattern(param, undefined, names);
  if (node.type === 'VariableDeclarator') bindPattern(node.id, termOf(node.init, names), names);
  if (node.type === 'AssignmentExpression') bindPattern(node.left, undefined, names);
  const inHelper =
    node.type === 'CallExpression' &&
    node.arguments.some((each) => termOf(each, names)?.kind === 'field') &&
    followCall(node, names, termOf, (helper) =>
      // A helper that tests the type of a value also handles nested states.
      hasTypeTest(helper.syntax) ? [] : comparedIn(helper.syntax.body, new Map(helper.names)),
    );
  return [
    ...operandsOf(node).flatMap(([state, name]) => namesOf(termOf(state, names), termOf(name, names))),
    ...(inHelper || []),
    ...astChildren(node).flatMap((child) => comparedIn(child, names)),
  ];
}

const hasTypeTest = (node: AnyNode): boolean =>
  nodesIn(node).some((each) => each.type === 'UnaryExpression' && each.operator === 'typeof');

type Operand = AnyNode | null | undefined;

function operandsOf(node: AnyNode): readonly (readonly Operand[])[] {
  if (node.type === 'SwitchStatement') return node.cases.map(({ test }) => [node.discriminant, test]);
  if (node.type === 'BinaryExpression' && /^[!=]==?$/.test(node.operator)) {
    const sides = [node.left, node.right];
    return [sides, sides.toReversed()];
  }
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return [];
  const isLookup = /^(includes|has)$/.test(propertyKeyName(node.callee.property) ?? '');
  return isLookup ? [[node.arguments[0], node.callee.object]] : [];
}

function namesOf(state: SymbolicTerm, name: SymbolicTerm): readonly ComparedName[] {
  if (state?.kind !== 'field' || name?.kind !== 'known') return [];
  const isDeployed = state.path[0] === 'machines';
  const [field, ...regions] = state.path.slice(isDeployed ? 2 : 0);
  if ((field !== 'value' && field !== 'status') || regions.includes('*')) return [];
  return (isSet(name.value) ? [...name.value] : [name.value].flat())
    .filter((text) => typeof text === 'string')
    .map((text) => ({ field, path: [...regions, text], isDeployed }));
}

/** Resolves only expressions whose value is certain. The guesses of `resolveTerm` would refuse valid properties. */
function termOf(node: Operand, names: VariableBindings): SymbolicTerm {
  const constantOf = (part: Operand): unknown => asRecord(termOf(part, names)).value;
  switch (node?.type) {
    case 'Identifier':
      return names.get(node.name);
    case 'Literal':
      return constantTerm(node.value);
    case 'ArrayExpression':
      return constantTerm(node.elements.map(constantOf));
    case 'ChainExpression':
      return termOf(node.expression, names);
    case 'CallExpression':
      return /^(String|Object)$/.test(String(asRecord(node.callee).name))
        ? termOf(node.arguments[0], names)
        : undefined;
    case 'MemberExpression': {
      const key = node.computed ? constantOf(node.property) : propertyKeyName(node.property);
      return memberTerm(termOf(node.object, names), String(key ?? '*'));
    }
    default:
      return undefined;
  }
}
