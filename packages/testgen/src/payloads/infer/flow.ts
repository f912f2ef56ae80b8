import type { AnyNode, CallExpression, Property } from 'acorn';
import { ARGUMENTS_TERM, withBindings } from '../../code/bind.ts';
import { followCall } from '../../code/called.ts';
import { type FunctionNode, isFunctionNode, nodesIn, propertyKeyName } from '../../code/source.ts';
import type { VariableBindings } from '../../code/term.ts';
import { reachableAstChildren } from './branches.ts';
import type { DataFlow } from './facts.ts';
import { resolveTerm, withLocalVariables } from './resolve.ts';

/**
 * Returns the data flows of a function whose result is assigned to the context path `to`.
 * An empty path means the whole context.
 */
export function dataFlowsOf(node: FunctionNode, names: VariableBindings, to: readonly string[]): readonly DataFlow[] {
  const inner = withLocalVariables(node.body, names);
  const results = node.body.type === 'BlockStatement' ? returned(node.body, inner) : [node.body];
  return results.flatMap((result) => into(result, inner, to));
}

/** Returns the expressions of a block's `return` statements, ignoring nested functions. */
function returned(node: AnyNode, names: VariableBindings): readonly AnyNode[] {
  if (node.type === 'ReturnStatement') return node.argument ? [node.argument] : [];
  return isFunctionNode(node) ? [] : reachableAstChildren(node, names).flatMap((part) => returned(part, names));
}

/** Returns an action's data flows: those of `enqueue.assign`, and of mutations such as `context.name = event.name`. */
export function actionFlowsOf({ body }: FunctionNode, names: VariableBindings): readonly DataFlow[] {
  const calls = nodesIn(body).filter((node) => node.type === 'CallExpression');
  const enqueued = calls
    .filter(isEnqueuedAssign)
    .flatMap((call) => call.arguments.flatMap((each) => into(each, names, [])));
  const mutated = nodesIn(body).flatMap((node) => {
    if (node.type !== 'AssignmentExpression') return [];
    const target = resolveTerm(node.left, names);
    return target?.kind === 'field' && target.root === 'context' ? into(node.right, names, target.path) : [];
  });
  return [...enqueued, ...mutated];
}

function isEnqueuedAssign({ callee }: CallExpression): boolean {
  if (callee.type !== 'MemberExpression' || callee.object.type !== 'Identifier') return false;
  return callee.object.name !== 'Object' && propertyKeyName(callee.property) === 'assign';
}

function into(node: AnyNode, names: VariableBindings, to: readonly string[]): readonly DataFlow[] {
  switch (node.type) {
    case 'ObjectExpression':
      return node.properties.flatMap((property) =>
        property.type === 'Property' ? ofProperty(property, names, to) : into(property.argument, names, to),
      );
    case 'ArrayExpression':
      return intoItems(node.elements, names, to);
    case 'ConditionalExpression':
      return [...into(node.consequent, names, to), ...into(node.alternate, names, to)];
    case 'LogicalExpression':
      return [...into(node.left, names, to), ...into(node.right, names, to)];
    case 'SequenceExpression':
      return node.expressions.slice(-1).flatMap((last) => into(last, names, to));
  }
  if (isFunctionNode(node))
    return dataFlowsOf(node, withBindings(names, node.params.slice(0, 1), [ARGUMENTS_TERM]), to);
  const term = resolveTerm(node, names);
  if (term?.kind === 'field') return term.root === 'context' ? [] : [{ from: term, to }];
  if (term?.kind === 'shape')
    return [...term.fields].flatMap(([key, part]) =>
      part?.kind === 'field' && part.root !== 'context' ? [{ from: part, to: [...to, term.list ? '*' : key] }] : [],
    );
  if (term?.kind === 'named') return into(term.node, term.names, to);
  // Follow values through calls, such as `context.items.concat(event.item)` or `new Map(context.map).set(event.id,
  // event.item)`.
  if (node.type !== 'CallExpression') return [];
  const followed = followCall(node, names, resolveTerm, (called) => dataFlowsOf(called.syntax, called.names, to));
  return followed ?? intoItems(node.arguments, names, to);
}

const ofProperty = (property: Property, names: VariableBindings, to: readonly string[]): readonly DataFlow[] => {
  if (!property.computed) return into(property.value, names, [...to, propertyKeyName(property.key) ?? '']);
  const key = resolveTerm(property.key, names);
  const flows = into(property.value, names, [...to, key?.kind === 'known' ? String(key.value) : '*']);
  return key?.kind === 'field' && key.root !== 'context' ? flows.map((flow) => ({ ...flow, key })) : flows;
};

const intoItems = (items: readonly (AnyNode | null)[], names: VariableBindings, to: readonly string[]) =>
  items.flatMap((item) =>
    item?.type === 'SpreadElement' ? into(item.argument, names, to) : item ? into(item, names, [...to, '*']) : [],
  );
