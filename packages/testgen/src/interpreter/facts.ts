import type { AnyNode } from 'acorn';
import { propertyKeyName } from '../code/source.ts';
import { asRecord } from '../values/as-record.ts';
import { BuiltIn, type Scope } from './scope.ts';
import { type Kind, NULLISH, PRIMITIVE } from './value.ts';

/** The kinds that an expression cannot have in a branch, such as `null` for `user` after `if (user)`. */
export interface Fact {
  readonly name: string | undefined;
  readonly excluded: readonly Kind[];
  /** An `instanceof` or a call that has accepted the expression. */
  readonly passed?: AnyNode;
}

const OBJECTS = ['object', 'array', 'date', 'invalidDate'] as const;
const EXACT: readonly Kind[] = [...PRIMITIVE, ...OBJECTS];

/** Names a variable that is never reassigned, or a chain of its fields. */
export function stableNameOf(node: AnyNode, scope: Scope): string | undefined {
  if (node.type === 'ChainExpression') return stableNameOf(node.expression, scope);
  if (node.type === 'Literal') return node.raw;
  if (node.type === 'Identifier') {
    const variable = scope.variable(node.name);
    return variable && !variable.isReassigned ? `#${variable.id}` : undefined;
  }
  if (node.type !== 'MemberExpression') return undefined;
  const owner = stableNameOf(node.object, scope);
  const key = node.computed ? stableNameOf(node.property, scope) : propertyKeyName(node.property);
  return owner && key && `${owner}[${key}]`;
}

/** Returns what follows if a condition has an outcome. */
export function factsOf(test: AnyNode, outcome: boolean, scope: Scope): readonly Fact[] {
  if (test.type === 'UnaryExpression' && test.operator === '!') return factsOf(test.argument, !outcome, scope);
  if (test.type === 'LogicalExpression')
    return test.operator === (outcome ? '&&' : '||')
      ? [test.left, test.right].flatMap((each) => factsOf(each, outcome, scope))
      : [];
  if (test.type === 'CallExpression' && test.arguments[0] && isArrayTest(test.callee, scope))
    return hasKind(test.arguments[0], ['array'], outcome, scope);
  if (test.type === 'BinaryExpression' && /^[!=]=/.test(test.operator))
    return factsOfEquality(test, outcome === test.operator.startsWith('='), scope);
  const tested = outcome && subjectOf(test);
  if (tested) return [{ name: stableNameOf(tested, scope), excluded: [], passed: test }];
  return hasKind(test, outcome ? NULLISH : OBJECTS, false, scope);
}

function subjectOf(test: AnyNode): AnyNode | undefined {
  if (test.type === 'CallExpression') return test.arguments[0];
  return test.type === 'BinaryExpression' && test.operator === 'instanceof' ? test.left : undefined;
}

function factsOfEquality(
  { left, right, operator }: Extract<AnyNode, { type: 'BinaryExpression' }>,
  isEqual: boolean,
  scope: Scope,
): readonly Fact[] {
  const { value, raw, name, operator: prefix } = asRecord(right);
  if (left.type === 'UnaryExpression' && left.operator === 'typeof')
    return /^(string|number|boolean|undefined|object)$/.test(String(value ?? ''))
      ? hasKind(left.argument, value === 'object' ? [...OBJECTS, 'null'] : [value as Kind], isEqual, scope)
      : [];
  const kind = raw === 'null' ? 'null' : name === 'undefined' || prefix === 'void' ? 'undefined' : undefined;
  return kind ? hasKind(left, operator.length === 2 ? NULLISH : [kind], isEqual, scope) : [];
}

const isArrayTest = (callee: AnyNode, scope: Scope): boolean =>
  callee.type === 'MemberExpression' &&
  propertyKeyName(callee.property) === 'isArray' &&
  scope.read(asRecord(callee.object).name as string) === BuiltIn.named('Array');

function hasKind(node: AnyNode, kinds: readonly Kind[], isTrue: boolean, scope: Scope): readonly Fact[] {
  const excluded = isTrue ? EXACT.filter((kind) => !kinds.includes(kind)) : kinds;
  const inner = node.type === 'ChainExpression' ? node.expression : node;
  // If `a?.b` is defined, so is `a`.
  const hasOwner = inner.type === 'MemberExpression' && excluded.includes('undefined');
  return [
    { name: stableNameOf(node, scope), excluded },
    ...(hasOwner ? hasKind(inner.object, NULLISH, false, scope) : []),
  ];
}
