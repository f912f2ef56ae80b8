import { actorOf, isSynodError, nodeOf } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import { hostReadOf, isDate } from '@synod/statechart/internal';
import type { AnyNode } from 'acorn';
import { astChildren, type Callable, isCallable, nodesIn } from '../code/source.ts';
import { isFilled } from '../values/filled.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { isComparison, type Report, rewriteConditions, type Site, variablesOf } from './rewrite.ts';

/** A comparison in the source code of a guard, or another operand of `&&` or `||`. */
export interface SourceCondition {
  readonly text: string;
  /** Empty if the condition is not a comparison. */
  readonly operator: string;
  /** Whether an unreached outcome goes unreported. Helpers, for example, also handle cases of other callers. */
  readonly isOptional: boolean;
  /** Whether the comparison is the one that `Math.min`, `Math.max` or `slice` makes. */
  readonly isClamp?: boolean;
  /** Whether the condition is an operand of `&&` or `||`, or with `branches` any test, and no literal. */
  readonly isOperand?: boolean;
  /**
   * Set for a value that `??`, `?:` or a default may choose. Its outcome is whether it has content, and the opposite
   * outcome makes it undefined.
   */
  readonly isValue?: boolean;
  /** Whether the condition tests the type of the event. Most transitions allow only one outcome. */
  readonly isNarrowing?: boolean;
}

interface InstrumentOptions {
  /** Whether the tests of `if` and `?:` and all of `<`, `<=`, `>` and `>=` count as operands, and fallbacks too. */
  readonly branches?: boolean;
  readonly depth?: number;
  /** Set for the function of `sendToActor`, whose own conditions are not the app's: the arguments that it calls. */
  readonly wraps?: readonly unknown[] | undefined;
}

/**
 * Receives a condition's result, and returns the result to use.
 * `distance` is left minus right, if the operands are ordered.
 */
export type ConditionListener = (outcome: boolean, distance: number | undefined) => boolean;

/** Counts the calls in which a copy has thrown, so that the original function gave the result. */
export const failedCopies = { count: 0 };

/** A condition, or a further call of a helper, which has its own boundaries: `within(age, 18) && within(seats, 9)`. */
type InstrumentedSite = Site &
  (
    | { readonly condition: Omit<SourceCondition, 'isOptional'>; reportTo?(test: Report): Report }
    | { readonly name: string; readonly members: readonly string[] }
  );

const LITERALS = new Set(['Literal', 'TemplateLiteral', 'ArrayExpression', 'ObjectExpression']);
/** Limits on the helpers to follow. Deeper and longer ones are mostly library code. */
const MAX_DEPTH = 2;
const MAX_HELPER_LENGTH = 1_500;

/** The conditions of Synod's functions are not the app's to cover. */
const isOfSynod = (fn: unknown): boolean =>
  hostReadOf(fn) !== undefined || fn === isSynodError || fn === nodeOf || fn === actorOf;

/**
 * Compiles a copy of a function and its helpers, in which each condition reports to the listener that `listen` returns
 * for it. Returns the function itself if it has no conditions or cannot be compiled.
 */
export function instrumentConditions<F extends Callable>(
  fn: F,
  listen: (condition: SourceCondition) => ConditionListener,
  { branches = false, depth = 0, wraps }: InstrumentOptions = {},
): F {
  const template = (branches ? templateWithBranchesOf : templateOf)(fn);
  if (!template) return fn;
  const { syntax, sites, closure } = template;
  const reports = sites.map((site) => {
    if (!('condition' in site)) return undefined;
    const isOptional = depth > 0 || site.condition.isClamp === true;
    const listener: ConditionListener = wraps ? (outcome) => outcome : listen({ ...site.condition, isOptional });
    const test: Report = (value, ...operands) => {
      const outcome = listener(Boolean(value), distanceOf(site.condition.operator, operands));
      return outcome === Boolean(value) ? value : outcome;
    };
    return site.reportTo?.(test) ?? test;
  });
  const helper = (value: unknown): unknown => {
    if (!isCallable(value) || isOfSynod(value)) return value;
    if (wraps?.includes(value)) return instrumentConditions(value, listen, { branches });
    return depth < MAX_DEPTH && Function.prototype.toString.call(value).length <= MAX_HELPER_LENGTH
      ? instrumentConditions(value, listen, { branches, depth: depth + 1, wraps })
      : value;
  };
  const values = [...closure].map(([name, value]) => withHelpers(value, membersOf(syntax, name), helper));
  if (!reports.some(Boolean) && [...closure.values()].every((value, at) => value === values[at])) return fn;
  for (const [at, site] of sites.entries()) {
    if ('condition' in site) continue;
    const own = withHelpers(closure.get(site.name), site.members, helper);
    reports[at] = (value) => (values.includes(value) && own) || value;
  }
  const copy = template.create((at) => reports[at] as Report, values);
  return Object.assign(function (this: unknown, ...args: never[]) {
    try {
      return copy.apply(this, args);
    } catch {
      failedCopies.count++;
      return fn.apply(this, args);
    }
  }, fn);
}

/** Replaces a function, or an object's used functions. Compilers turn imported helpers into members of an object. */
function withHelpers(value: unknown, members: Iterable<string>, helper: (value: unknown) => unknown): unknown {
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

const templateOf = memoizeWeak((fn: Callable) => rewriteConditions(fn, sitesIn.bind(undefined, false)));
const templateWithBranchesOf = memoizeWeak((fn: Callable) => rewriteConditions(fn, sitesIn.bind(undefined, true)));

function sitesIn(branches: boolean, syntax: AnyNode, textOf: (node: AnyNode) => string): readonly InstrumentedSite[] {
  const sites: InstrumentedSite[] = [];
  const callees = new Set<string>();
  const visit = (node: AnyNode, isOperand: boolean): void => {
    const add = (operator: string) => {
      const text = textOf(node);
      const isNarrowing = /^event\.type [!=]==? /.test(text);
      sites.push({
        node,
        condition: {
          text,
          operator,
          isOperand: (isOperand && !LITERALS.has(node.type)) || (branches && /[<>]/.test(operator)),
          isNarrowing,
        },
      });
    };
    if (node.type === 'CallExpression' && callees.size === callees.add(textOf(node.callee)).size)
      sites.push(...calleeOf(node.callee));
    const clamp = clampOf(node, textOf);
    // A comparison that only narrows a TypeScript type may never be false.
    const compares = isComparison(node) && !/^(typeof |event\.type\b)/.test(textOf(node));
    if (clamp) sites.push(clamp);
    else if (compares) add(node.operator);
    const test = branches && (node.type === 'IfStatement' || node.type === 'ConditionalExpression') && node.test;
    for (const child of astChildren(node))
      visit(child, child === test || (node.type === 'LogicalExpression' && node.operator !== '??'));
    if (isOperand && !clamp && !compares && node.type !== 'LogicalExpression') add('');
  };
  visit(syntax, false);
  const isFree = (node: AnyNode) => sites.every((site) => site.node !== node);
  const values = branches ? nodesIn(syntax).flatMap(choicesOf).filter(isFree) : [];
  return [...sites, ...values.map((node) => valueSite(node, textOf(node)))];
}

/** Returns the sides of a `??`, a default value, and the branches of a `?:` that pass on a field. */
function choicesOf(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'AssignmentPattern') return [node.right];
  if (node.type === 'LogicalExpression' && node.operator === '??')
    return [node.left, node.right].filter(({ type }) => type !== 'LogicalExpression');
  if (node.type !== 'ConditionalExpression') return [];
  return [node.consequent, node.alternate].filter(({ type }) => /^(Member|Chain)Expression$/.test(type));
}

/** An empty value does not show where it came from. A constant has only one value, so it counts whenever it is used. */
function valueSite(node: AnyNode, text: string): InstrumentedSite {
  const isConstant = variablesOf(node).every((name) => name === 'undefined');
  const reportTo = (test: Report) => (value: unknown) => {
    const outcome = isConstant || isFilled(value);
    if (test(outcome) === outcome) return value;
    return value === undefined ? null : undefined;
  };
  return { node, condition: { text, operator: '', isOperand: true, isValue: true }, reportTo };
}

/** Recognises `name.member`. */
const memberOf = (node: AnyNode) =>
  node.type === 'MemberExpression' && node.object.type === 'Identifier' && node.property.type === 'Identifier'
    ? [{ node: node.object, name: node.object.name, members: [node.property.name] }]
    : [];

const membersOf = (syntax: AnyNode, name: string): ReadonlySet<string> =>
  new Set(nodesIn(syntax).flatMap((node) => memberOf(node).find((each) => each.name === name)?.members ?? []));

/** Recognises `helper`, and the forms `module.helper` and `(0, module.helper)` that compilers write for imports. */
function calleeOf(callee: AnyNode): readonly InstrumentedSite[] {
  const node = callee.type === 'SequenceExpression' ? (callee.expressions.at(-1) as AnyNode) : callee;
  return node.type === 'Identifier' ? [{ node, name: node.name, members: [] }] : memberOf(node);
}

/** Recognises `Math.min(a, b)`, `Math.max(a, b)`, `list.slice(-limit)` and `list.slice(0, limit)`. */
function clampOf(node: AnyNode, textOf: (node: AnyNode) => string): InstrumentedSite | undefined {
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  const { object, property } = node.callee;
  const [first, second] = node.arguments;
  const [, name] = /^Math\.(min|max)$/.exec(textOf(node.callee)) ?? [];
  if (name && node.arguments.length === 2 && node.arguments.every(({ type }) => type !== 'SpreadElement')) {
    const reportTo = (test: Report) => (a: number, b: number) => {
      const result = Math[name as 'min' | 'max'](a, b);
      // If the listener inverts the comparison, the other argument is the result.
      return test(a < b, a, b) === a < b ? result : a + b - result;
    };
    const condition = { text: node.arguments.map(textOf).join(' < '), operator: '<', isClamp: true };
    return { node, parts: node.arguments, condition, reportTo };
  }
  const isSuffix = !second && first?.type === 'UnaryExpression' && first.operator === '-';
  const isPrefix = first?.type === 'Literal' && first.value === 0 && second?.type !== 'UnaryExpression';
  const limit = isSuffix ? first.argument : isPrefix && second;
  if (!limit || textOf(property) !== 'slice') return undefined;
  const reportTo = (test: Report) => (list: unknown[], most: number) => {
    if (test(list.length > most, list.length, most) !== list.length > most) return list.slice(0, 0);
    return isSuffix ? list.slice(-most) : list.slice(0, most);
  };
  const condition = { text: `${textOf(object)}.length > ${textOf(limit)}`, operator: '>', isClamp: true };
  return { node, parts: [object, limit], condition, reportTo };
}
