import { isObject } from '@synod/protocol/internal/values';
import { isDate, unlessThrown } from '@synod/statechart/internal';
import type { AnyNode } from 'acorn';
import { closureOf } from '../code/closure.ts';
import { astChildren, type Callable, type FunctionNode, parseFunction } from '../code/source.ts';
import { memoizeWeak } from '../values/memoize.ts';

/** A comparison in the source code of a guard, or another operand of `&&` or `||`. */
export interface SourceCondition {
  readonly text: string;
  /** Empty if the condition is not a comparison. */
  readonly operator: string;
  /** Whether an unreached outcome goes unreported. Helpers, for example, also handle cases of other callers. */
  readonly isOptional: boolean;
  /** Whether the comparison is the one that `Math.min`, `Math.max` or `slice` makes. */
  readonly isClamp?: boolean;
  /** Whether the condition is an operand of `&&` or `||`, and no literal. */
  readonly isOperand?: boolean;
}

/**
 * Receives a condition's result, and returns the result to use.
 * `distance` is left minus right, if the operands are ordered.
 */
export type ConditionListener = (outcome: boolean, distance: number | undefined) => boolean;

/** Counts the calls in which a copy has thrown, so that the original function gave the result. */
export const failedCopies = { count: 0 };

const LITERALS = new Set(['Literal', 'TemplateLiteral', 'ArrayExpression', 'ObjectExpression']);
const COMPARISONS = new Set(['<', '<=', '>', '>=', '==', '===', '!=', '!==']);
/** Limits on the helpers to follow. Deeper and longer ones are mostly library code. */
const MAX_DEPTH = 2;
const MAX_HELPER_LENGTH = 1_500;

/**
 * Compiles a copy of a function and its helpers, in which each condition reports to the listener that `listen` returns
 * for it. Returns the function itself if it has no conditions or cannot be compiled.
 */
export function instrumentConditions<F extends Callable>(
  fn: F,
  listen: (condition: SourceCondition) => ConditionListener,
  depth = 0,
): F {
  const template = templateOf(fn);
  if (!template) return fn;
  const listeners = template.conditions.map((each) =>
    listen({ ...each, isOptional: depth > 0 || each.isClamp === true }),
  );
  const helper = (value: unknown): unknown =>
    typeof value === 'function' && depth < MAX_DEPTH && sourceOf(value as Callable).length <= MAX_HELPER_LENGTH
      ? instrumentConditions(value as Callable, listen, depth + 1)
      : value;
  const values = [...template.closure].map(([name, value]) => withHelpers(value, template.members.get(name), helper));
  if (listeners.length === 0 && [...template.closure.values()].every((value, at) => value === values[at])) return fn;
  const report = (at: number, value: unknown, ...operands: unknown[]): unknown => {
    const outcome = listeners[at]?.(Boolean(value), distanceOf(template.conditions[at]?.operator ?? '', operands));
    return outcome === Boolean(value) ? value : outcome;
  };
  // Each call of a helper has its own boundaries, as in `between(age, 18, 65) && between(seats, 1, 9)`.
  const copies = template.laterCalls.map(({ name, member }) => withHelpers(template.closure.get(name), member, helper));
  const forCall = (at: number, value: unknown) => (values.includes(value) && copies[at]) || value;
  const copy = template.create(report, forCall, ...values);
  return Object.assign(function (this: unknown, ...args: never[]) {
    try {
      return copy.apply(this, args);
    } catch {
      failedCopies.count++;
      // The copy may lack a variable, such as the `this` of an arrow function.
      return fn.apply(this, args);
    }
  }, fn);
}

/** Replaces a function, or an object's used functions. Compilers turn imported helpers into members of an object. */
function withHelpers(value: unknown, members: Iterable<string> = [], helper: (value: unknown) => unknown): unknown {
  if (!isObject(value)) return helper(value);
  const changed = [...members].flatMap((name) => {
    const member: unknown = Object.hasOwn(value, name) ? Reflect.get(value, name) : undefined;
    const copy = helper(member);
    return Object.is(copy, member) ? [] : [[name, copy]];
  });
  return changed.length === 0 ? value : { ...value, ...Object.fromEntries(changed) };
}

function distanceOf(operator: string, operands: readonly unknown[]): number | undefined {
  const [left, right] = operands;
  if (typeof left === 'string' && typeof right === 'string' && /[<>]/.test(operator))
    return left === right ? 0 : left < right ? -1 : 1;
  if (!operands.every((each) => typeof each === 'number' || typeof each === 'bigint' || isDate(each))) return undefined;
  const distance = Number(left) - Number(right);
  return Number.isFinite(distance) ? distance : undefined;
}

const sourceOf = (fn: Callable): string => Function.prototype.toString.call(fn);

/** Compiles a function's rewritten source once. `create` binds it to a reporter and to the values of its closure. */
const templateOf = memoizeWeak((fn: Callable) => {
  const syntax = parseFunction(fn);
  if (!syntax) return undefined;
  const { code, conditions, members, laterCalls } = rewrite(sourceOf(fn), syntax);
  const closure = closureOf(fn, [...members.keys()]);
  const compile = () => new Function('$report', '$forCall', ...closure.keys(), `'use strict'; return ${code}`);
  const create = unlessThrown(compile) as ((...values: unknown[]) => Callable) | undefined;
  return create && { conditions, members, laterCalls, closure, create };
});

function rewrite(source: string, syntax: FunctionNode) {
  // Positions refer to the text that `parseFunction` has parsed.
  const isMethod = syntax.start > 1;
  const text = isMethod ? `({${source}})` : `(${source})`;
  const conditions: Omit<SourceCondition, 'isOptional'>[] = [];
  /** Each identifier, with the members that are read from it. */
  const members = new Map<string, Set<string>>();
  const callees = new Set<string>();
  /** The calls of a function after its first one, by the identifier that names the function or its module. */
  const laterCalls: { readonly node: AnyNode; readonly name: string; readonly member: readonly string[] }[] = [];
  const textOf = ({ start, end }: AnyNode): string => text.slice(start, end).replaceAll(/\s+/g, ' ');
  const print = (node: AnyNode, isOperand = false): string => {
    const add = (operator: string): number =>
      conditions.push({ text: textOf(node), operator, isOperand: isOperand && !LITERALS.has(node.type) }) - 1;
    if (node.type === 'Identifier' && !members.has(node.name)) members.set(node.name, new Set());
    const callAt = laterCalls.findIndex((call) => call.node === node);
    if (callAt >= 0) return `$forCall(${callAt}, ${textOf(node)})`;
    if (node.type === 'CallExpression') {
      const callee = calleeOf(node.callee);
      if (callee && callees.has(textOf(node.callee))) laterCalls.push(callee);
      callees.add(textOf(node.callee));
    }
    const cut = limitedSliceOf(node);
    if (cut) {
      const text = `${textOf(cut.list)}.length > ${textOf(cut.limit)}`;
      const id = conditions.push({ text, operator: '>', isClamp: true }) - 1;
      const result = `$report(${id}, a.length > b, a.length, b) === a.length > b ? a.slice(${cut.range}) : a.slice(0, 0)`;
      return ` ((a, b) => (${result}))((${print(cut.list)}), (${print(cut.limit)}))`;
    }
    if (node.type === 'BinaryExpression' && COMPARISONS.has(node.operator) && !narrowsType(node, text))
      return ` $report(${add(node.operator)}, ...((a, b) => [a ${node.operator} b, a, b])((${print(node.left)}), (${print(node.right)})))`;
    if (node.type === 'CallExpression' && /^Math\.(min|max)$/.test(textOf(node.callee)) && isPair(node.arguments)) {
      const id = conditions.push({ text: node.arguments.map(textOf).join(' < '), operator: '<', isClamp: true }) - 1;
      const result = `${textOf(node.callee)}(a, b)`;
      // If the listener inverts the comparison, the other argument is the result.
      return ` ((a, b) => ($report(${id}, a < b, a, b) === a < b ? ${result} : a + b - ${result}))(${node.arguments.map((each) => `(${print(each)})`)})`;
    }
    let [code, at] = ['', node.start];
    for (const child of astChildren(node)) {
      // The key of a shorthand property overlaps its value.
      if (child.start < at) continue;
      code += text.slice(at, child.start) + print(child, node.type === 'LogicalExpression' && node.operator !== '??');
      at = child.end;
    }
    code += text.slice(at, node.end);
    if (node.type === 'MemberExpression' && node.object.type === 'Identifier' && node.property.type === 'Identifier')
      members.get(node.object.name)?.add(node.property.name);
    return isOperand && node.type !== 'LogicalExpression' ? ` $report(${add('')}, (${code}))` : code;
  };
  const code = print(syntax);
  return { code: isMethod ? `function ${code}` : code, conditions, members, laterCalls };
}

/** Recognises `helper`, and the forms `module.helper` and `(0, module.helper)` that compilers write for imports. */
function calleeOf(callee: AnyNode) {
  const node = callee.type === 'SequenceExpression' ? (callee.expressions.at(-1) as AnyNode) : callee;
  if (node.type === 'Identifier') return { node, name: node.name, member: [] };
  if (node.type !== 'MemberExpression' || node.object.type !== 'Identifier' || node.property.type !== 'Identifier')
    return undefined;
  return { node: node.object, name: node.object.name, member: [node.property.name] };
}

/** Recognises `list.slice(-limit)` and `list.slice(0, limit)`. `range` has the arguments, with `b` for the limit. */
function limitedSliceOf(node: AnyNode) {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  const [{ object: list, property }, [first, second]] = [node.callee, node.arguments];
  if (property.type !== 'Identifier' || property.name !== 'slice') return undefined;
  if (!second && first?.type === 'UnaryExpression' && first.operator === '-')
    return { list, limit: first.argument, range: '-b' };
  const isPrefix = first?.type === 'Literal' && first.value === 0 && second && second.type !== 'UnaryExpression';
  return isPrefix ? { list, limit: second, range: '0, b' } : undefined;
}

const isPair = (args: readonly AnyNode[]): boolean =>
  args.length === 2 && args.every(({ type }) => type !== 'SpreadElement');

/** Whether a comparison only narrows a TypeScript type, so that it may never be false. */
const narrowsType = ({ start, end }: AnyNode, text: string): boolean =>
  /^(typeof |event\.type\b)/.test(text.slice(start, end));
