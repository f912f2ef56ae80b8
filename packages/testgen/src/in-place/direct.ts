import type { AnyNode } from 'acorn';
import { type Callable, type FunctionNode, nodesIn, parseFunction, propertyKeyName } from '../code/source.ts';
import { CHANGING_METHODS } from '../summary/call-models.ts';
import { onlyMutatesContext, summaryOf } from '../summary/summary.ts';

/**
 * Whether tests run a custom action as an assignment. They do so only for a change such as `context.count++`, because
 * generated files expect all other custom actions by name, and without their changes.
 */
export function isAssignmentInTests(action: Callable): boolean {
  const syntax = parseFunction(action);
  const targets = syntax ? nodesIn(syntax).map(targetOf) : [];
  const isDirect = targets.some(
    (each) => syntax && each?.type === 'MemberExpression' && isInContext(each.object, syntax),
  );
  return isDirect && onlyMutatesContext(action) && !summaryOf(action).traits.has('entersMethod');
}

function targetOf(node: AnyNode): AnyNode | undefined {
  if (node.type === 'AssignmentExpression') return node.left;
  if (node.type === 'UpdateExpression' || (node.type === 'UnaryExpression' && node.operator === 'delete'))
    return node.argument;
  if (node.type !== 'CallExpression' || node.callee.type !== 'MemberExpression') return undefined;
  return CHANGING_METHODS.has(propertyKeyName(node.callee.property) ?? '') ? node.callee : undefined;
}

function isInContext(node: AnyNode, action: FunctionNode): boolean {
  const [first] = action.params;
  const isSame = (a: AnyNode | undefined, b: AnyNode) => a?.type === 'Identifier' && a.name === propertyKeyName(b);
  if (node.type === 'ChainExpression') return isInContext(node.expression, action);
  if (node.type === 'MemberExpression')
    return (
      (isSame(first, node.object) && propertyKeyName(node.property) === 'context') || isInContext(node.object, action)
    );
  const fields = first?.type === 'ObjectPattern' ? first.properties : [];
  return fields.some(
    (each) => each.type === 'Property' && propertyKeyName(each.key) === 'context' && isSame(each.value, node),
  );
}
