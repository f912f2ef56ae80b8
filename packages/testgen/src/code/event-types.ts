import type { AnyNode } from 'acorn';
import { isCallable, nodesIn, parseFunction, propertyKeyName } from './source.ts';

// These functions only propose event types. They prove nothing about the code.

function nodesOf(fn: unknown): readonly AnyNode[] {
  const syntax = isCallable(fn) ? parseFunction(fn) : undefined;
  return syntax ? nodesIn(syntax.body) : [];
}

function literalsOf(node: AnyNode): readonly string[] {
  if (node.type === 'ConditionalExpression') return [node.consequent, node.alternate].flatMap(literalsOf);
  return node.type === 'Literal' ? [String(node.value)] : [];
}

const isType = (node: AnyNode) => propertyKeyName(node.type === 'MemberExpression' ? node.property : node) === 'type';

/** Returns the literal values of all `type` properties in a function. */
export const typesWrittenIn = (fn: unknown): readonly string[] =>
  nodesOf(fn).flatMap((node) =>
    node.type === 'Property' && !node.computed && isType(node.key) ? literalsOf(node.value) : [],
  );

/** Returns the strings that a function compares a `type` with, as in `event.type === 'STOP'`. */
export const typesComparedIn = (fn: unknown): readonly string[] =>
  nodesOf(fn).flatMap((node) => {
    const cases =
      node.type === 'SwitchStatement' ? [node.discriminant, ...node.cases.flatMap(({ test }) => test ?? [])] : [];
    const operands = node.type === 'BinaryExpression' ? [node.left, node.right] : cases;
    return operands.some(isType) ? operands.flatMap(literalsOf) : [];
  });
