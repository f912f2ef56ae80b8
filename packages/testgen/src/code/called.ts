import type { AnyNode, CallExpression } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';
import { withBindings } from './bind.ts';
import { type Callee, calleeOf, isCallee } from './callee.ts';
import { firstVariablesOf, pathOf } from './captured.ts';
import {
  type Callable,
  type FunctionNode,
  isCallable,
  isFunctionNode,
  parseFunction,
  propertyKeyName,
} from './source.ts';
import { constantTerm, type SymbolicTerm, tryReadProperty, type VariableBindings } from './term.ts';

type Resolve = (node: AnyNode, names: VariableBindings) => SymbolicTerm;

/** A called function with its variable bindings. */
export interface ResolvedCallee {
  readonly syntax: FunctionNode;
  readonly names: VariableBindings;
}

/** Maximum source length of a function to analyse. Longer ones are mostly library code, and not worth the time. */
const MAX_SOURCE_LENGTH = 6_000;
/** Limits on the depth of calls, and on the total calls followed from one outermost call. */
const MAX_DEPTH = 6;
const MAX_CALLS = 200;

/** Returns the bindings that a function captures in its closure. */
export const closureBindings = memoizeWeak(
  (fn: Callable): VariableBindings =>
    new Map([...firstVariablesOf(fn)].map(([name, value]) => [name, constantTerm(value)])),
);

/** Binds the closure and the parameters of a function. Returns undefined if it has no readable source. */
export function calledWith(fn: Callable, args: readonly SymbolicTerm[]): ResolvedCallee | undefined {
  const syntax = parseFunction(fn);
  return syntax && { syntax, names: withBindings(closureBindings(fn), syntax.params, args) };
}

const active: FunctionNode[] = [];
let followed = 0;

/** Resolves a call of a function from a closure. */
export function calleeAt({ callee }: CallExpression, names: VariableBindings): Callee | undefined {
  const [name = '', ...keys] = pathOf(callee) ?? [];
  const term = names.get(name);
  const value = term?.kind === 'known' ? keys.reduce(tryReadProperty, term.value) : undefined;
  return isCallable(value) ? calleeOf(value) : undefined;
}

/** Whether a call is one of `callerOf`. */
export const isCallerCall = (node: CallExpression, names: VariableBindings): boolean =>
  calleeAt(node, names)?.kind === 'caller';

/**
 * Calls `work` with the callee of a call.
 * Returns undefined if the callee is unknown or recursive, or a limit is reached.
 */
export function followCall<T>(
  node: CallExpression,
  names: VariableBindings,
  resolve: Resolve,
  work: (called: ResolvedCallee) => T,
): T | undefined {
  if (active.length === 0) followed = 0;
  if (active.length >= MAX_DEPTH || followed >= MAX_CALLS) return undefined;
  const found = functionOf(node.callee, names, resolve);
  if (!found) return undefined;
  const { syntax } = found;
  const args = node.arguments.map((each) => resolve(each, names));
  if (active.includes(syntax)) return undefined;
  followed += 1;
  active.push(syntax);
  try {
    return work({ syntax, names: withBindings(found.names, syntax.params, args) });
  } finally {
    active.pop();
  }
}

function functionOf(callee: AnyNode, names: VariableBindings, resolve: Resolve): ResolvedCallee | undefined {
  if (callee.type === 'ChainExpression') return functionOf(callee.expression, names, resolve);
  // Compilers emit calls of imported functions as `(0, module.check)(…)`.
  if (callee.type === 'SequenceExpression') return functionOf(callee.expressions.at(-1) as AnyNode, names, resolve);
  if (callee.type === 'Identifier') {
    const term = names.get(callee.name);
    if (term?.kind === 'named' && isFunctionNode(term.node)) return { syntax: term.node, names: term.names };
    return term?.kind === 'known' ? written(term.value) : undefined;
  }
  if (callee.type !== 'MemberExpression') return undefined;
  const owner = resolve(callee.object, names);
  const key = callee.computed ? undefined : propertyKeyName(callee.property);
  if (owner?.kind !== 'known' || key === undefined) return undefined;
  const found = written(tryReadProperty(owner.value, key));
  return found && { ...found, names: new Map([...found.names, ['this', owner]]) };
}

function written(value: unknown): ResolvedCallee | undefined {
  if (typeof value !== 'function' || Function.prototype.toString.call(value).length > MAX_SOURCE_LENGTH)
    return undefined;
  const syntax = isCallee(value, 'caller') || isCallee(value, 'host') ? undefined : parseFunction(value as Callable);
  return syntax && { syntax, names: closureBindings(value as Callable) };
}
