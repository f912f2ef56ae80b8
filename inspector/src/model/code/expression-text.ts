import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import type { AnyNode } from 'acorn';
import { childrenOf, type FunctionSyntax, isContext, onlyExpressionOf } from './syntax.ts';

export interface ExpressionOptions {
  /** Whether a placeholder replaces each text, pattern and number. */
  readonly hidesLiterals: boolean;
  /** Tests for a name such as `_limits`, which a compiler has given to an imported module. */
  readonly isAlias?: ((name: string) => boolean) | undefined;
}

/** The texts that replace parts of the source, by the start of each part. */
type Edits = Map<number, { readonly end: number; readonly text: string }>;

const VITE_IMPORT = /^__vi\w*_import_\d+__$/;

/** The parts of `owner.name`. */
const memberOf = (node: AnyNode | undefined) =>
  node?.type === 'MemberExpression' && !node.computed && node.property.type === 'Identifier'
    ? { owner: node.object, name: node.property.name }
    : undefined;

function variablesIn(node: AnyNode): string[] {
  if (node.type === 'Identifier') return [node.name];
  const inner = node.type === 'Property' && !node.computed ? node.value : memberOf(node)?.owner;
  return (inner ? [inner] : childrenOf(node)).flatMap(variablesIn);
}

/** A flag, an empty value and the bound of a length are no secrets. */
function mayBeSecret(node: AnyNode, parent: AnyNode): boolean {
  if (node.type !== 'Literal') return node.type === 'TemplateLiteral';
  if (typeof node.value !== 'number')
    return node.value !== '' && node.raw !== 'null' && typeof node.value !== 'boolean';
  // Compilers write `undefined` as `void 0`.
  if (parent.type === 'UnaryExpression') return parent.operator !== 'void' || node.value !== 0;
  return parent.type !== 'BinaryExpression' || memberOf(parent.left)?.name !== 'length';
}

/** The name that the author wrote for an import, which a compiler has turned into a member of its module. */
function importedName(node: AnyNode | undefined, { isAlias }: ExpressionOptions): string | undefined {
  const { owner, name } = memberOf(node) ?? {};
  if (owner?.type !== 'Identifier') return undefined;
  if (owner.name.startsWith('_') && isAlias?.(owner.name)) return name === 'default' ? owner.name.slice(1) : name;
  return VITE_IMPORT.test(owner.name) ? name : undefined;
}

function editsOf(expression: AnyNode, syntax: FunctionSyntax, options: ExpressionOptions): Edits {
  const edits: Edits = new Map();
  const variables = variablesIn(expression);
  const replacementOf = (node: AnyNode, parent: AnyNode): string | undefined => {
    if (options.hidesLiterals && mayBeSecret(node, parent)) return SECRET_PLACEHOLDER;
    const member = memberOf(node);
    if (member && isContext(member.owner, syntax.node) && !variables.includes(member.name)) return member.name;
    return importedName(node, options);
  };
  const visit = (node: AnyNode, parent: AnyNode): void => {
    const text = replacementOf(node, parent);
    if (text !== undefined) edits.set(node.start, { end: node.end, text });
    else for (const child of childrenOf(node)) visit(child, node);
    if (node.type !== 'CallExpression' || node.callee.type !== 'SequenceExpression') return;
    // Compilers call an import as `(0, module.name)(…)`.
    const [first, called, ...others] = node.callee.expressions;
    const name = importedName(called, options) ?? memberOf(called)?.name;
    if (name && first?.type === 'Literal' && others.length === 0)
      edits.set(node.start, { end: syntax.text.indexOf(')', node.callee.end) + 1, text: name });
  };
  visit(expression, syntax.node);
  return edits;
}

/**
 * The only expression of a function, in one line and without comments. Undefined if the function has other statements.
 * A field of the context appears without `context.`, unless the expression has a variable of the same name.
 */
export function expressionText(syntax: FunctionSyntax, options: ExpressionOptions): string | undefined {
  const expression = onlyExpressionOf(syntax.node);
  if (!expression) return undefined;
  const edits = editsOf(expression, syntax, options);
  let line = '';
  let position = expression.start;
  for (const { start, end } of syntax.tokens) {
    if (start < position || end > expression.end) continue;
    const next = edits.get(start) ?? { end, text: syntax.text.slice(start, end) };
    const isJoined = start === position || /[([]$/.test(line) || ['.', '?.', ')', ']'].includes(next.text);
    line += isJoined ? next.text : ` ${next.text}`;
    position = next.end;
  }
  return line.replace(/\r?\n/g, '\\n');
}
