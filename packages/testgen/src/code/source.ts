import { unlessThrown } from '@synod/statechart/internal';
import { type AnyNode, parseExpressionAt } from 'acorn';
import { memoizeWeak } from '../values/memoize.ts';

export type Callable = (...args: never[]) => unknown;

export const isCallable = (value: unknown): value is Callable => typeof value === 'function';

/** Whether a function is built into the engine. A bound function has no name in its text. */
export const isNative = (fn: Callable): boolean =>
  /^function \w+\(\) \{ \[native code\]/.test(Function.prototype.toString.call(fn));

/** Stands for a computed key, or for any field of an object. */
export const ANY_FIELD = '*';

export type FunctionNode = Extract<
  AnyNode,
  { type: 'ArrowFunctionExpression' } | { type: 'FunctionExpression' } | { type: 'FunctionDeclaration' }
>;

export const isFunctionNode = (node: AnyNode | undefined): node is FunctionNode =>
  node?.type === 'ArrowFunctionExpression' ||
  node?.type === 'FunctionExpression' ||
  node?.type === 'FunctionDeclaration';

/**
 * Parses a function's source code. Returns undefined for built-ins, bound functions and classes.
 * A method is not a valid expression, so it is parsed inside an object literal.
 */
export const parseFunction = memoizeWeak((fn: Callable): FunctionNode | undefined => {
  const text = Function.prototype.toString.call(fn);
  const node = parse(`(${text})`) ?? methodOf(parse(`({${text}})`));
  return isFunctionNode(node) ? node : undefined;
});

const parse = (text: string): AnyNode | undefined =>
  unlessThrown(() => parseExpressionAt(text, 0, { ecmaVersion: 'latest' }));

function methodOf(node: AnyNode | undefined): AnyNode | undefined {
  const [property] = node?.type === 'ObjectExpression' ? node.properties : [];
  return property?.type === 'Property' ? property.value : undefined;
}

/** Returns the direct children of an AST node, in source order. */
export const astChildren = memoizeWeak((node: AnyNode): readonly AnyNode[] =>
  (Object.values(node) as unknown[])
    .flat()
    .filter(isNode)
    .sort((a, b) => a.start - b.start),
);

/** Returns an AST node and all nodes within it, in source order. */
export const nodesIn = memoizeWeak((root: AnyNode): readonly AnyNode[] => {
  const found: AnyNode[] = [];
  const visit = (node: AnyNode): void => {
    found.push(node);
    astChildren(node).forEach(visit);
  };
  visit(root);
  return found;
});

const isNode = (value: unknown): value is AnyNode =>
  typeof value === 'object' && value !== null && typeof (value as AnyNode).type === 'string' && 'start' in value;

/** Returns the name of a property key that is an identifier or a literal. */
export function propertyKeyName(key: AnyNode): string | undefined {
  if (key.type === 'Identifier') return key.name;
  return key.type === 'Literal' ? String(key.value) : undefined;
}

/** Returns the expression body of a function, or the value of its final `return`. */
export function finalResultOf({ body }: FunctionNode): AnyNode | null | undefined {
  if (body.type !== 'BlockStatement') return body;
  const last = body.body.at(-1);
  return last?.type === 'ReturnStatement' ? last.argument : undefined;
}
