import type { AnyNode } from 'acorn';
import { nodesIn, parseFunction, propertyKeyName } from '../code/source.ts';
import { defaultFieldValues } from '../payloads/defaults.ts';
import { loadParameterTypes } from '../payloads/types/machine.ts';
import { fillUnknownParts, samplesOfType } from '../payloads/types/samples.ts';
import { withoutOptionalFields } from '../payloads/types/shape.ts';
import { membersUsedByFunction } from '../summary/used.ts';
import { returns } from '../values/returns.ts';
import { dottedNameOf } from './module-syntax.ts';
import type { MachineFactory } from './to-machine.ts';

/**
 * Returns lists of arguments to try on a factory: from its types, from its use of its parameters, and none.
 * Defaults stay in force.
 */
export async function inferFactoryArguments(
  factory: MachineFactory,
  file: string,
  name: string,
): Promise<readonly (readonly unknown[])[]> {
  if (factory.length === 0) return [[]];
  const syntax = parseFunction(factory);
  const nodes = syntax ? nodesIn(syntax.body) : [];
  const used = syntax?.params.slice(0, factory.length).map((pattern) => valueFor(pattern, nodes)) ?? [];
  const types = await loadParameterTypes(file, name, membersUsedByFunction(factory));
  const typed = types?.slice(0, factory.length).map(([key, shape], at) => {
    const isOptional =
      shape.kind === 'union' && shape.members.some((each) => each.kind === 'literal' && each.value === undefined);
    return isOptional
      ? undefined
      : fillUnknownParts(samplesOfType(withoutOptionalFields(shape), undefined, [key])?.plain, used[at]);
  });
  return [...(typed ? [typed] : []), used, []];
}

const LIST_METHOD = /^(map|flatMap|forEach|filter|reduce|some|every|find|length)$/;
const STRING_METHOD = /^(trim|toLowerCase|toUpperCase|startsWith|endsWith|split|replace|includes)$/;
/** Limits the nesting, because a variable may shadow the one that it is taken from. */
const MAX_DEPTH = 5;

/** Returns a value for a pattern or an expression that suits its uses among `nodes`. */
function valueFor(node: AnyNode, nodes: readonly AnyNode[], depth = MAX_DEPTH): unknown {
  const objectOf = (parts: readonly (readonly [key: AnyNode, value: AnyNode])[]) =>
    Object.fromEntries(
      [...new Map(parts.map(([key, part]) => [propertyKeyName(key), part]))]
        .map(([key, part]) => [key, valueFor(part, nodes, depth - 1)])
        .filter(([, value]) => value !== undefined),
    );
  if (node.type === 'ObjectPattern') return objectOf(partsOf(node));
  const path = dottedNameOf(node);
  if (path === undefined || depth === 0) return undefined;
  const is = (other: AnyNode | null | undefined) => dottedNameOf(other) === path;
  if (nodes.some((each) => each.type === 'LogicalExpression' && each.operator === '??' && is(each.left)))
    return undefined;
  if (nodes.some((each) => each.type === 'CallExpression' && is(each.callee))) return returns(true);
  const parts = nodes.flatMap((each) => {
    if (each.type === 'MemberExpression' && !each.computed && is(each.object)) return [[each.property, each] as const];
    return each.type === 'VariableDeclarator' && is(each.init) ? partsOf(each.id) : [];
  });
  const has = (names: RegExp) => parts.some(([key]) => names.test(propertyKeyName(key) ?? ''));
  if (has(STRING_METHOD)) return 'a';
  if (has(LIST_METHOD)) return ['a', 'b'];
  if (parts.length > 0) return objectOf(parts);
  const isNumber =
    /delay|timeout|interval|limit|max|retries|attempts/i.test(path) ||
    nodes.some(
      (each) =>
        each.type === 'BinaryExpression' && /^[-<>*/%]/.test(each.operator) && (is(each.left) || is(each.right)),
    );
  return defaultFieldValues({ path: path.split('.'), kinds: new Set(isNumber ? ['number'] : []) })[0];
}

const partsOf = (pattern: AnyNode): (readonly [key: AnyNode, value: AnyNode])[] =>
  pattern.type === 'ObjectPattern'
    ? pattern.properties.flatMap((each) => (each.type === 'Property' ? [[each.key, each.value] as const] : []))
    : [];
