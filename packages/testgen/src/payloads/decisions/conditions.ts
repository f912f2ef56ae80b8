import type { AnyNode } from 'acorn';
import { closureOf } from '../../code/closure.ts';
import { astChildren, type FunctionNode, nodesIn, parseFunction } from '../../code/source.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import { calleeNameOf, FunctionScope, ownNodesOf, variablesOf } from './scope.ts';

export type DecisionCode = (args: never, params?: unknown) => unknown;

/** A test in a decision's code that is not composed with `&&`, `||`, `!` or `?:`. */
export interface Condition {
  readonly text: string;
  readonly fn: DecisionCode;
  /** See `FunctionScope`. */
  readonly isSimple: boolean;
  readonly isRelation: boolean;
  readonly usesEarlierReads: boolean;
}

/** Evaluates a condition, and returns its value. */
export type ConditionTap = (condition: Condition, evaluate: () => unknown) => unknown;

/** Compiles a copy of a guard or an `enqueueActions` callback whose conditions go through `tap`. An unreadable guard is one condition. */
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
    const create = (tap: (at: number, evaluate: () => unknown) => unknown): DecisionCode =>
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
  const scope = new FunctionScope(syntax);
  const conditions: Omit<Condition, 'fn'>[] = [];
  const replaced = new Map<AnyNode, string>();
  const tap = (node: AnyNode, switched?: AnyNode): void => {
    const parts = switched ? [switched, node] : [node];
    replaced.set(node, ` $tap(${conditions.length}, () => ${switched ? '$switched === ' : ''}(${textOf(node)}))`);
    conditions.push({
      text: parts.map(textOf).join(' === ').replaceAll(/\s+/g, ' '),
      isSimple: parts.every((each) => scope.isSimple(each)),
      isRelation: scope.isRelation(node) || (switched !== undefined && scope.readsOf(node).length > 0),
      usesEarlierReads: switched !== undefined || scope.usesEarlierReads(node),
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
  if (node.type === 'CallExpression' && calleeNameOf(node) === 'Boolean') return node.arguments.flatMap(conditionsIn);
  return node.type === 'Literal' ? [] : [node];
}
