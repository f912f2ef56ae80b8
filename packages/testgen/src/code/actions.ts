import type { AnyNode } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';
import { astChildren, isFunctionNode, parseFunction, propertyKeyName } from './source.ts';

const HARMLESS_METHODS = new Set(
  'send get getSnapshot matches can has forEach map filter find includes at keys values entries'.split(' '),
);

/** Replaces the names that JavaScript and XState give to an inline action. */
export const actionTitle = (name: string): string =>
  ['', '(anonymous)', 'actions', 'entry', 'exit'].includes(name) ? '(inline)' : name;

const nodesIn = (node: AnyNode): readonly AnyNode[] => [node, ...astChildren(node).flatMap(nodesIn)];

/** Returns the variable with which an expression such as `system.get('a').send` begins. */
function variableOf(node: AnyNode): string | undefined {
  if (node.type === 'MemberExpression') return variableOf(node.object);
  if (node.type === 'CallExpression') return variableOf(node.callee);
  if (node.type === 'ChainExpression') return variableOf(node.expression);
  return node.type === 'Identifier' ? node.name : undefined;
}

/** Whether a function calls `send` on something that it got as an argument: never, as its only effect besides logging, or among other effects. */
export const sendingOf = memoizeWeak((fn: (...args: never[]) => unknown): 'never' | 'only' | 'mixed' => {
  const syntax = parseFunction(fn);
  const nodes = syntax ? nodesIn(syntax) : [];
  const patterns = nodes.flatMap((node): AnyNode[] =>
    isFunctionNode(node) ? node.params : node.type === 'VariableDeclarator' ? [node.id] : [],
  );
  const locals = new Set([...patterns.flatMap(nodesIn).flatMap((node) => variableOf(node) ?? []), 'Object']);
  const isLocal = (node: AnyNode) => locals.has(variableOf(node) ?? '');
  const methods = nodes.flatMap((node) => {
    if (node.type !== 'CallExpression' || variableOf(node) === 'console') return [];
    const { callee } = node;
    return (callee.type === 'MemberExpression' && isLocal(callee) && propertyKeyName(callee.property)) || '';
  });
  if (!methods.includes('send')) return 'never';
  const hasEffect = (node: AnyNode) =>
    /^(Assignment|Update|Await|New|TaggedTemplate)Expression$/.test(node.type) ||
    (node.type === 'VariableDeclarator' && node.init && variableOf(node.init) && !isLocal(node.init)) ||
    (node.type === 'ForOfStatement' && !isLocal(node.right));
  return methods.every((name) => HARMLESS_METHODS.has(name)) && !nodes.some(hasEffect) ? 'only' : 'mixed';
});
