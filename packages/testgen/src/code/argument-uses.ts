import type { AnyNode } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';
import { astChildren, isFunctionNode, parseFunction, propertyKeyName } from './source.ts';

/** The keys that lead from a function's list of arguments to a value. Undefined stands for a computed key. */
export type ArgumentPath = readonly (string | undefined)[];
type Scope = Map<string, ArgumentPath | undefined>;

/** An action inside `enqueueActions` takes these from the function around it. */
const INHERITED = ['context', 'event', 'self', 'system'];

const keyOf = (key: AnyNode, isComputed: boolean) =>
  isComputed && key.type !== 'Literal' ? undefined : propertyKeyName(key);

/** Lists the parts of its arguments that a function calls, stores or passes on. Parts that it only tests or logs are left out. */
export const argumentUsesOf = memoizeWeak((fn: (...args: never[]) => unknown): readonly ArgumentPath[] => {
  const syntax = parseFunction(fn);
  if (!syntax) return String(fn.name).startsWith('bound ') ? [[]] : [];
  const scope: Scope = new Map(INHERITED.map((name) => [name, ['0', name]]));
  scope.set('arguments', []);
  const bound = syntax.params.flatMap((param, at) => bind(param, param.type === 'RestElement' ? [] : [`${at}`], scope));
  return [...bound, ...usesIn(syntax.body, scope)];
});

/** Declares the variables of a pattern, and returns the uses in its default values. */
function bind(pattern: AnyNode, path: ArgumentPath | undefined, scope: Scope): readonly ArgumentPath[] {
  switch (pattern.type) {
    case 'Identifier':
      scope.set(pattern.name, path);
      return [];
    case 'AssignmentPattern':
      return [...usesIn(pattern.right, scope), ...bind(pattern.left, path, scope)];
    case 'Property':
      return bind(pattern.value, path && [...path, keyOf(pattern.key, pattern.computed)], scope);
    case 'ArrayPattern':
      return astChildren(pattern).flatMap((each) =>
        bind(each, each.type === 'RestElement' ? path : path && [...path, undefined], scope),
      );
    default:
      return astChildren(pattern).flatMap((each) => bind(each, path, scope));
  }
}

function argumentPathOf(node: AnyNode, scope: Scope): ArgumentPath | undefined {
  if (node.type === 'Identifier') return scope.get(node.name);
  if (node.type === 'ChainExpression') return argumentPathOf(node.expression, scope);
  if (node.type === 'MemberExpression') {
    const path = argumentPathOf(node.object, scope);
    return path && [...path, keyOf(node.property, node.computed)];
  }
  if (node.type !== 'CallExpression') return undefined;
  const path = argumentPathOf(node.callee, scope);
  const [id] = node.arguments;
  if (path?.at(-2) === 'system' && path.at(-1) === 'get' && id) return [...path, keyOf(id, true)];
  return path?.at(-1) === 'getSnapshot' ? path : undefined;
}

/** `isRead` means that the value of `node` is only tested or turned into text. */
function usesIn(node: AnyNode, outer: Scope, isRead = false): readonly ArgumentPath[] {
  const path = argumentPathOf(node, outer);
  if (path) return isRead ? [] : [path];
  const scope = isFunctionNode(node) || /^(Block|For)/.test(node.type) ? new Map(outer) : outer;
  if (isFunctionNode(node))
    return [...node.params.flatMap((each) => bind(each, undefined, scope)), ...usesIn(node.body, scope)];
  if (node.type === 'Property') return usesIn(node.value, scope, isRead);
  if (node.type === 'MemberExpression' && !node.computed) return usesIn(node.object, scope);
  if (node.type === 'VariableDeclarator') {
    const alias = node.init ? argumentPathOf(node.init, scope) : undefined;
    return [...(node.init && !alias ? usesIn(node.init, scope) : []), ...bind(node.id, alias, scope)];
  }
  const children = astChildren(node);
  // A function can use a variable that is declared after it.
  for (const child of children) if (child.type === 'VariableDeclaration') usesIn(child, scope);
  return children.flatMap((child) => usesIn(child, scope, onlyReads(node, child, isRead)));
}

function onlyReads(node: AnyNode, child: AnyNode, isRead: boolean): boolean {
  if (node.type === 'CallExpression') return ['console', 'JSON'].includes(Object(node.callee).object?.name);
  if (node.type === 'LogicalExpression') return isRead || (node.operator === '&&' && child === node.left);
  if (/^(ObjectExpression|ArrayExpression|SpreadElement)$/.test(node.type)) return isRead;
  return /^(UnaryExpression|BinaryExpression|TemplateLiteral)$/.test(node.type) || Object(node).test === child;
}
