import type { AnyNode } from 'acorn';
import { astChildren, type FunctionNode, isFunctionNode, nodesIn, propertyKeyName } from '../code/source.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { type Report, rewriteConditions, variablesOf } from './rewrite.ts';

export type DecisionCode = (args: never, params?: unknown) => unknown;

/** A test in a decision's code that is not composed with `&&`, `||`, `!` or `?:`. */
export interface Condition {
  readonly text: string;
  readonly fn: DecisionCode;
  /** Whether it only compares fields and constants. The values that decide it are then in the code or the context. */
  readonly isSimple: boolean;
  /** Whether it has an operator with fields on both sides. */
  readonly isRelation: boolean;
  /** Whether it has a variable that may hold an earlier read of the context or the event. */
  readonly usesEarlierReads: boolean;
}

/** Is called before a condition is evaluated. */
export type ConditionTap = (condition: Condition) => Report;

/**
 * Compiles a copy of a guard or an `enqueueActions` callback whose conditions go through `tap`.
 * An unreadable guard is one condition.
 */
export function tapConditions(fn: DecisionCode, isGuard: boolean, tap: ConditionTap): DecisionCode {
  const whole = { text: `${fn.name}(…)`, fn, isSimple: false, isRelation: false, usesEarlierReads: true };
  const untapped: DecisionCode = (args, params) => isGuard && tap(whole)(fn(args, params));
  const template = (isGuard ? guardTemplateOf : actionTemplateOf)(fn);
  // A function of `...args` only wraps another one.
  if (!template?.sites.length || template.syntax.params[0]?.type === 'RestElement') return untapped;
  const conditions = template.sites.map(({ condition }) => ({ ...condition, fn }));
  const copy = template.create((at) => tap(conditions[at] as Condition)) as DecisionCode;
  return (args, params) => {
    try {
      return copy(args, params);
    } catch {
      return untapped(args, params);
    }
  };
}

const guardTemplateOf = memoizeWeak((fn: DecisionCode) => rewriteConditions(fn, sitesIn.bind(undefined, true)));
const actionTemplateOf = memoizeWeak((fn: DecisionCode) => rewriteConditions(fn, sitesIn.bind(undefined, false)));

function sitesIn(isGuard: boolean, syntax: FunctionNode, textOf: (node: AnyNode) => string) {
  const computed = nodesIn(syntax).flatMap(computedVariablesOf);
  const locals = nodesIn(syntax).flatMap(declaredVariablesOf);
  const localsIn = (node: AnyNode) => variablesOf(node).filter((name) => locals.includes(name));
  const areFields = (nodes: readonly AnyNode[]) => nodes.every((each) => localsIn(each).length > 0);
  const siteOf = (node: AnyNode, switched?: AnyNode) => {
    const parts = switched ? [switched, node] : [node];
    const condition: Omit<Condition, 'fn'> = {
      text: parts.map(textOf).join(' === '),
      isSimple: parts.every((each) => onlyCompares(each) && !localsIn(each).some((name) => computed.includes(name))),
      isRelation: switched
        ? areFields(parts)
        : nodesIn(node).some((each) => each.type === 'BinaryExpression' && areFields(astChildren(each))),
      usesEarlierReads: switched !== undefined || localsIn(node).some((name) => name !== 'context' && name !== 'event'),
    };
    return { node, condition };
  };
  const nodes = isGuard ? ownNodesOf(syntax.body) : nodesIn(syntax.body);
  const tests = nodes.flatMap(isGuard ? testsOfGuard : testsOfAction);
  if (isGuard && syntax.body.type !== 'BlockStatement') tests.push(syntax.body);
  const cases = nodes.flatMap((node) =>
    node.type === 'SwitchStatement'
      ? node.cases.flatMap(({ test }) => (test ? siteOf(test, node.discriminant) : []))
      : [],
  );
  const sites = [...[...new Set(tests.flatMap(conditionsIn))].map((node) => siteOf(node)), ...cases];
  const inner = new Set(sites.flatMap(({ node }) => nodesIn(node).slice(1)));
  return sites.filter(({ node }) => !inner.has(node));
}

function testsOfGuard(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'IfStatement') return [node.test];
  return node.type === 'ReturnStatement' && node.argument ? [node.argument] : [];
}

/** Returns the tests that can decide which actions are enqueued. */
function testsOfAction(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'IfStatement' || node.type === 'ConditionalExpression') return [node.test];
  return node.type === 'LogicalExpression' && variablesOf(node.right).includes('enqueue') ? [node.left] : [];
}

function conditionsIn(node: AnyNode): readonly AnyNode[] {
  const isComposed =
    node.type === 'ConditionalExpression' || ('operator' in node && ['&&', '||', '!'].includes(node.operator));
  if (isComposed) return astChildren(node).flatMap(conditionsIn);
  if (node.type === 'CallExpression' && propertyKeyName(node.callee) === 'Boolean')
    return node.arguments.flatMap(conditionsIn);
  return node.type === 'Literal' ? [] : [node];
}

function onlyCompares(node: AnyNode): boolean {
  if (node.type === 'CallExpression')
    return astChildren(node.callee).map(propertyKeyName).includes('isArray') && node.arguments.every(onlyCompares);
  if (node.type === 'BinaryExpression' && !/^([!=]==?|[<>]=?|in|instanceof)$/.test(node.operator)) return false;
  if (node.type === 'MemberExpression' && node.computed && node.property.type !== 'Literal') return false;
  const isKnown = /^(Identifier|Literal|(Member|Binary|Logical|Chain|Unary)Expression)$/.test(node.type);
  return isKnown && astChildren(node).every(onlyCompares);
}

const declaredVariablesOf = (node: AnyNode): readonly string[] =>
  (isFunctionNode(node) ? node.params : node.type === 'VariableDeclarator' ? [node.id] : []).flatMap(variablesOf);

/** Returns the variables of a declaration, except those that only name a part of the context or the event. */
function computedVariablesOf(node: AnyNode): readonly string[] {
  if (isFunctionNode(node)) return node.params.slice(1).flatMap(variablesOf);
  if (node.type !== 'VariableDeclaration') return [];
  const isPart = (init: AnyNode) => onlyCompares(init) && /^(context|event)$/.test(variablesOf(init).join());
  return node.declarations.flatMap(({ id, init }) =>
    node.kind === 'const' && init && isPart(init) ? [] : variablesOf(id),
  );
}

/** Returns the nodes of a function's body, without those of nested functions. */
const ownNodesOf = (node: AnyNode): readonly AnyNode[] =>
  isFunctionNode(node) ? [] : [node, ...astChildren(node).flatMap(ownNodesOf)];
