import type { AnyNode, CallExpression, Super } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';
import { withArguments } from './bind.ts';
import { isCallerOf } from './caller.ts';
import { firstVariablesOf } from './captured.ts';
import { type Callable, type FunctionNode, isFunctionNode, parseFunction, propertyKeyName } from './source.ts';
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

const active: FunctionNode[] = [];
let followed = 0;

/** Whether a call is one of `callerOf`. */
export function isCallerCall({ callee }: CallExpression, names: VariableBindings): boolean {
  const node = callee.type === 'SequenceExpression' ? (callee.expressions.at(-1) as AnyNode) : callee;
  const root = node.type === 'MemberExpression' ? node.object : node;
  const term = root.type === 'Identifier' ? names.get(root.name) : undefined;
  if (term?.kind !== 'known') return false;
  return isCallerOf(
    node.type === 'MemberExpression' ? tryReadProperty(term.value, propertyKeyName(node.property) ?? '') : term.value,
  );
}

/** Calls `work` with the callee of a call. Returns undefined if the callee is unknown or recursive, or a limit is reached. */
export function followCall<T>(
  node: CallExpression,
  names: VariableBindings,
  resolve: Resolve,
  work: (called: ResolvedCallee) => T,
): T | undefined {
  if (active.length === 0) followed = 0;
  if (active.length >= MAX_DEPTH || followed >= MAX_CALLS) return undefined;
  const called = calledBy(node, names, resolve);
  if (!called || active.includes(called.syntax)) return undefined;
  followed += 1;
  active.push(called.syntax);
  try {
    return work(called);
  } finally {
    active.pop();
  }
}

function calledBy(node: CallExpression, names: VariableBindings, resolve: Resolve): ResolvedCallee | undefined {
  const found = functionOf(node.callee, names, resolve);
  if (!found) return undefined;
  const args = node.arguments.map((each) => resolve(each, names));
  return { syntax: found.syntax, names: withArguments(found.names, found.syntax, args) };
}

function functionOf(callee: AnyNode | Super, names: VariableBindings, resolve: Resolve): ResolvedCallee | undefined {
  if (callee.type === 'ChainExpression') return functionOf(callee.expression, names, resolve);
  // Compilers emit calls of imported functions as `(0, module.check)(…)`.
  if (callee.type === 'SequenceExpression') {
    const last = callee.expressions.at(-1);
    return last && functionOf(last, names, resolve);
  }
  if (callee.type === 'Identifier') {
    const term = names.get(callee.name);
    if (term?.kind === 'named' && isFunctionNode(term.node)) return { syntax: term.node, names: term.names };
    return term?.kind === 'known' ? written(term.value) : undefined;
  }
  if (callee.type !== 'MemberExpression' || callee.object.type === 'Super') return undefined;
  const owner = resolve(callee.object, names);
  const key = callee.computed ? undefined : propertyKeyName(callee.property);
  if (owner?.kind !== 'known' || key === undefined) return undefined;
  const found = written(tryReadProperty(owner.value, key));
  return found && { ...found, names: new Map([...found.names, ['this', owner]]) };
}

function written(value: unknown): ResolvedCallee | undefined {
  if (typeof value !== 'function' || Function.prototype.toString.call(value).length > MAX_SOURCE_LENGTH)
    return undefined;
  const syntax = isCallerOf(value) ? undefined : parseFunction(value as Callable);
  return syntax && { syntax, names: closureBindings(value as Callable) };
}
