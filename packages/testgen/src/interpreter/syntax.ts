import type { AnyNode } from 'acorn';
import {
  astChildren,
  type Callable,
  type FunctionNode,
  isFunctionNode,
  nodesIn,
  parseFunction,
} from '../code/source.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';

/** Whether the analysis of data flow can follow a function. */
export const isSupported = memoizeWeak((syntax: FunctionNode): boolean =>
  nodesIn(syntax).every((node) => {
    if (isFunctionNode(node)) return !node.async && !node.generator;
    if (node.type === 'Identifier') return !/^(arguments|eval|__proto__)$/.test(node.name);
    if (node.type === 'Property' || node.type === 'VariableDeclaration') return /^(init|let|const)$/.test(node.kind);
    return !/^(This|Class|Tagged|Import|Meta|Labeled|With|Super)/.test(node.type);
  }),
);

/** Whether a function names a member through which an actor gives its snapshot. */
export const readsSnapshot = memoizeWeak((fn: Callable) =>
  /\.get(Persisted)?Snapshot\b|\bget(Persisted)?Snapshot\b(?!\()|\b_snapshot/.test(
    Function.prototype.toString.call(fn),
  ),
);

/** Lists the patterns that the body of a function declares with `var`. */
export function hoistedIn(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'VariableDeclaration') return node.kind === 'var' ? node.declarations.map(({ id }) => id) : [];
  return isFunctionNode(node) || node.type.includes('Expression') ? [] : astChildren(node).flatMap(hoistedIn);
}

/** Returns the parts of a node that are evaluated whenever it is, unless their error is caught. */
function certainPartsOf(node: AnyNode): readonly AnyNode[] {
  if (/Function|Class|Chain|Try|While|For|Switch|Labeled|AssignmentPattern/.test(node.type)) return [];
  const parts = astChildren(node);
  if ('test' in node || ('operator' in node && /^(&&|\|\||\?\?)/.test(node.operator))) return parts.slice(0, 1);
  const last = node.type === 'BlockStatement' ? parts.findIndex(mayReturn) : -1;
  return last < 0 ? parts : parts.slice(0, last + 1);
}

const mayReturn = (node: AnyNode): boolean =>
  node.type === 'ReturnStatement' || (!isFunctionNode(node) && astChildren(node).some(mayReturn));

/** Returns the nodes that each call of a function evaluates, each with whether the function reads a member of it. */
export const certainIn = memoizeWeak((fn: Callable): ReadonlyMap<AnyNode, boolean> => {
  const syntax = parseFunction(internFunction(fn));
  const first = syntax && !syntax.async && !syntax.generator ? [...syntax.params, syntax.body] : [];
  const found = new Map<AnyNode, boolean>(first.map((node) => [node, false]));
  for (const [node] of found)
    for (const part of certainPartsOf(node)) found.set(part, node.type === 'MemberExpression' && node.object === part);
  return found;
});

/** Returns the expressions whose value a function ignores, including the target of a statement such as `count++`. */
export const discardedIn = memoizeWeak((fn: Callable): ReadonlySet<AnyNode> => {
  const syntax = parseFunction(internFunction(fn));
  const found = new Set<AnyNode>();
  for (const node of syntax ? nodesIn(syntax) : []) {
    if (node.type === 'ExpressionStatement') found.add(node.expression);
    if (node.type === 'UnaryExpression' && node.operator === 'void') found.add(node.argument);
    if (!found.has(node)) continue;
    if (node.type === 'ChainExpression') found.add(node.expression);
    if (node.type === 'LogicalExpression') found.add(node.right);
    if (node.type === 'UpdateExpression') found.add(node.argument);
    if (node.type === 'AssignmentExpression') found.add(node.left);
  }
  return found;
});
