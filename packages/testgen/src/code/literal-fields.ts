import type { AnyNode } from 'acorn';
import { propertyKeyName } from './source.ts';
import { encodeFieldPath } from './term.ts';

/** Values by the encoded path of their field. */
export type LiteralFields = ReadonlyMap<string, unknown>;

/** With more combinations than this, further fields count as computed. */
const MAX_COMBINATIONS = 32;

/** Returns the parts of an expression that are written as literals, once for each outcome of its conditionals. */
export function literalFieldsOf(node: AnyNode | undefined, path: readonly string[] = []): readonly LiteralFields[] {
  const only = (value: unknown) => [new Map([[encodeFieldPath(path), value]])];
  if (node?.type === 'Literal') return only(node.value);
  if (node?.type === 'ArrayExpression' && node.elements.every((each) => each?.type === 'Literal'))
    return only(node.elements.map(({ value }) => value));
  if (node?.type === 'UnaryExpression' && node.operator === '-' && node.argument.type === 'Literal')
    return only(-(node.argument.value as number));
  if (node?.type === 'ConditionalExpression')
    return [node.consequent, node.alternate].flatMap((each) => literalFieldsOf(each, path));
  let all: readonly LiteralFields[] = [new Map()];
  // A spread or a computed key may replace the fields before it.
  for (const each of node?.type === 'ObjectExpression' ? node.properties.toReversed() : []) {
    if (each.type !== 'Property' || each.computed) break;
    const parts = literalFieldsOf(each.value, [...path, propertyKeyName(each.key) ?? '']);
    if (all.length * parts.length <= MAX_COMBINATIONS)
      all = parts.flatMap((part) => all.map((later) => new Map([...part, ...later])));
  }
  return all;
}

/** Names the fields of an object that are written as objects or lists, and so are neither null nor absent. */
export const objectFieldsOf = (node: AnyNode | undefined): readonly string[] =>
  (node?.type === 'ObjectExpression' ? node.properties : []).flatMap((each) =>
    each.type === 'Property' && !each.computed && /^(Object|Array|New)Expression$/.test(each.value.type)
      ? (propertyKeyName(each.key) ?? [])
      : [],
  );
