import type { Expression, Node, SourceFile } from 'typescript/ast';

type Syntax = typeof import('typescript/ast');

/** An actor that is invoked inline, as in `invoke: { src: fromPromise(…) }`. */
interface InlineInvocation {
  readonly id: string;
  readonly logic: Expression;
}

/** Finds the inline invocations in a module. They do not appear in the machine's type. */
export function inlineInvocationsIn(syntax: Syntax, file: SourceFile): readonly InlineInvocation[] {
  const found: InlineInvocation[] = [];
  const visit = (node: Node): void => {
    const config = syntax.isCallExpression(node) && isCreateMachine(syntax, node.expression) && node.arguments[0];
    if (config) found.push(...ofState(syntax, config, '(machine)'));
    node.forEachChild((child) => visit(child));
  };
  visit(file);
  return found;
}

/**
 * Returns the invocations of a state and its descendants.
 * Like XState, it derives a missing actor id from the state's id.
 */
function ofState(syntax: Syntax, state: Expression, defaultId: string): readonly InlineInvocation[] {
  const fields = fieldsOf(syntax, state);
  const id = textOf(syntax, fields.get('id')) ?? defaultId;
  const invoke = fields.get('invoke');
  const each = invoke && syntax.isArrayLiteralExpression(invoke) ? [...invoke.elements] : invoke ? [invoke] : [];
  const own = each.flatMap((one, index): readonly InlineInvocation[] => {
    const parts = fieldsOf(syntax, one);
    const logic = parts.get('src');
    return logic ? [{ id: textOf(syntax, parts.get('id')) ?? `${index}.${id}`, logic }] : [];
  });
  const children = [...fieldsOf(syntax, fields.get('states'))];
  return [...own, ...children.flatMap(([key, child]) => ofState(syntax, child, `${id}.${key}`))];
}

/** Matches `createMachine` and `setup(…).createMachine`. */
const isCreateMachine = (syntax: Syntax, called: Expression): boolean =>
  textOfName(syntax, syntax.isPropertyAccessExpression(called) ? called.name : called) === 'createMachine';

/** Returns the properties of an object literal, or none for any other expression. */
function fieldsOf(syntax: Syntax, node: Expression | undefined): ReadonlyMap<string, Expression> {
  if (!node) return new Map();
  if (syntax.isAsExpression(node) || syntax.isSatisfiesExpression(node) || syntax.isParenthesizedExpression(node))
    return fieldsOf(syntax, node.expression);
  const fields = new Map<string, Expression>();
  for (const property of syntax.isObjectLiteralExpression(node) ? node.properties : []) {
    const isShort = syntax.isShorthandPropertyAssignment(property);
    if (!isShort && !syntax.isPropertyAssignment(property)) continue;
    const name = textOfName(syntax, property.name);
    if (name !== undefined) fields.set(name, isShort ? (property.name as Expression) : property.initializer);
  }
  return fields;
}

const textOf = (syntax: Syntax, node: Node | undefined): string | undefined =>
  node && syntax.isStringLiteralLikeNode(node) ? node.text : undefined;

const textOfName = (syntax: Syntax, node: Node): string | undefined =>
  syntax.isIdentifier(node) ? node.text : textOf(syntax, node);
