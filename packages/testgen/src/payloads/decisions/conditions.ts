import type { AnyNode } from 'acorn';
import { closureOf } from '../../code/closure.ts';
import {
  astChildren,
  type FunctionNode,
  isFunctionNode,
  nodesIn,
  parseFunction,
  propertyKeyName,
} from '../../code/source.ts';
import { memoizeWeak } from '../../values/memoize.ts';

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

/** The code of a condition. A comparison stores its two sides in `operands`. */
type ConditionCode = (operands: unknown[]) => unknown;

/** Evaluates a condition, and returns its value. */
export type ConditionTap = (condition: Condition, evaluate: ConditionCode) => unknown;

/**
 * Compiles a copy of a guard or an `enqueueActions` callback whose conditions go through `tap`.
 * An unreadable guard is one condition.
 */
export function tapConditions(fn: DecisionCode, isGuard: boolean, tap: ConditionTap): DecisionCode {
  const whole = { text: `${fn.name}(…)`, fn, isSimple: false, isRelation: false, usesEarlierReads: true };
  const untapped: DecisionCode = (args, params) => isGuard && tap(whole, () => fn(args, params));
  const template = (isGuard ? guardTemplateOf : actionTemplateOf)(fn);
  if (!template) return untapped;
  const conditions = template.conditions.map((each) => ({ ...each, fn }));
  const copy = template.create((at, evaluate) => tap(conditions[at] as Condition, evaluate));
  return (args, params) => {
    try {
      return copy(args, params);
    } catch {
      // The copy may lack a variable, such as the `this` of an arrow function.
      return untapped(args, params);
    }
  };
}

const guardTemplateOf = memoizeWeak((fn: DecisionCode) => templateOf(fn, true));
const actionTemplateOf = memoizeWeak((fn: DecisionCode) => templateOf(fn, false));

function templateOf(fn: DecisionCode, isGuard: boolean) {
  const syntax = parseFunction(fn);
  // A function of `...args` only wraps another one.
  if (!syntax || syntax.params[0]?.type === 'RestElement') return undefined;
  const { code, conditions } = rewrite(String(fn), syntax, isGuard);
  if (conditions.length === 0) return undefined;
  const closure = closureOf(fn, [...new Set(variablesOf(syntax))]);
  try {
    const bind = new Function('$tap', ...closure.keys(), `'use strict'; let $switched; return ${code}`);
    const create = (tap: (at: number, evaluate: ConditionCode) => unknown): DecisionCode =>
      bind(tap, ...closure.values());
    return { conditions, create };
  } catch {
    return undefined;
  }
}

function rewrite(source: string, syntax: FunctionNode, isGuard: boolean) {
  // Positions refer to the text that `parseFunction` has parsed.
  const isMethod = syntax.start > 1;
  const text = isMethod ? `({${source}})` : `(${source})`;
  const textOf = ({ start, end }: AnyNode): string => text.slice(start, end);
  const computed = nodesIn(syntax).flatMap(computedVariablesOf);
  const locals = nodesIn(syntax).flatMap(declaredVariablesOf);
  const localsIn = (node: AnyNode) => variablesOf(node).filter((name) => locals.includes(name));
  const areFields = (nodes: readonly AnyNode[]) => nodes.every((each) => localsIn(each).length > 0);
  const conditions: Omit<Condition, 'fn'>[] = [];
  const replaced = new Map<AnyNode, string>();
  const tap = (node: AnyNode, switched?: AnyNode): void => {
    const parts = switched ? [switched, node] : [node];
    const test =
      node.type === 'BinaryExpression' && /^([!=]==?|[<>]=?)$/.test(node.operator)
        ? `($operands[0] = (${textOf(node.left)})) ${node.operator} ($operands[1] = (${textOf(node.right)}))`
        : textOf(node);
    replaced.set(node, ` $tap(${conditions.length}, ($operands) => ${switched ? '$switched === ' : ''}(${test}))`);
    conditions.push({
      text: parts.map(textOf).join(' === ').replaceAll(/\s+/g, ' '),
      isSimple: parts.every((each) => onlyCompares(each) && !localsIn(each).some((name) => computed.includes(name))),
      isRelation: switched
        ? areFields(parts)
        : nodesIn(node).some((each) => each.type === 'BinaryExpression' && areFields(astChildren(each))),
      usesEarlierReads: switched !== undefined || localsIn(node).some((name) => name !== 'context' && name !== 'event'),
    });
  };
  const nodes = isGuard ? ownNodesOf(syntax.body) : nodesIn(syntax.body);
  const tests = nodes.flatMap(isGuard ? testsOfGuard : testsOfAction);
  if (isGuard && syntax.body.type !== 'BlockStatement') tests.push(syntax.body);
  for (const node of new Set(tests.flatMap(conditionsIn))) tap(node);
  for (const node of nodes) {
    if (node.type !== 'SwitchStatement') continue;
    replaced.set(node.discriminant, `($switched = (${textOf(node.discriminant)}), true)`);
    for (const { test } of node.cases) if (test) tap(test, node.discriminant);
  }
  let [code, at] = [isMethod ? 'function ' : '', syntax.start];
  for (const [{ start, end }, replacement] of [...replaced].sort(([a], [b]) => a.start - b.start || b.end - a.end)) {
    if (start < at) continue;
    code += text.slice(at, start) + replacement;
    at = end;
  }
  return { code: code + text.slice(at, syntax.end), conditions };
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

function variablesOf(node: AnyNode): readonly string[] {
  if (node.type === 'MemberExpression' && !node.computed) return variablesOf(node.object);
  if (node.type === 'Property' && !node.computed) return variablesOf(node.value);
  return node.type === 'Identifier' ? [node.name] : astChildren(node).flatMap(variablesOf);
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
