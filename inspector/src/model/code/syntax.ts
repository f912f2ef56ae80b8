import { type AnyNode, type Function as FunctionNode, parseExpressionAt, type Token } from 'acorn';

export interface FunctionSyntax {
  readonly node: AnyNode & FunctionNode;
  /** The text to which the positions of the nodes and tokens refer. */
  readonly text: string;
  readonly tokens: readonly Token[];
}

/** The characters between the names in a text. */
export const NO_NAME = /[^\p{L}\d_$-]+/u;

export function parseFunction(code: string): FunctionSyntax | undefined {
  for (const text of [`({ f: ${code} })`, `({ ${code} })`]) {
    try {
      const tokens: Token[] = [];
      const options = { ecmaVersion: 'latest', allowImportExportEverywhere: true, onToken: tokens } as const;
      const object = parseExpressionAt(text, 0, options);
      const [field] = object.type === 'ObjectExpression' ? object.properties : [];
      if (field?.type === 'Property' && 'params' in field.value) return { node: field.value, text, tokens };
    } catch {
      // A method parses only in the second form, and a bound function in neither.
    }
  }
  return undefined;
}

const parsed = new WeakMap<object, FunctionSyntax | undefined>();

/** Parses a function once. Undefined for any other value, or if the engine keeps no source. */
export function syntaxOf(value: unknown): FunctionSyntax | undefined {
  if (typeof value !== 'function') return undefined;
  if (!parsed.has(value)) {
    const code = Function.prototype.toString.call(value);
    // The placeholder of Hermes is valid JavaScript.
    parsed.set(value, code.includes('[bytecode]') ? undefined : parseFunction(code));
  }
  return parsed.get(value);
}

export const childrenOf = (node: AnyNode): AnyNode[] =>
  Object.values(node)
    .flat()
    .filter((child) => typeof child?.type === 'string');

/** The expression of a function that does nothing but return it. */
export function onlyExpressionOf({ body }: FunctionNode): AnyNode | undefined {
  if (body.type !== 'BlockStatement') return body;
  const [first, ...others] = body.body;
  return first?.type === 'ReturnStatement' && others.length === 0 ? (first.argument ?? undefined) : undefined;
}

const branchesOf = (node: AnyNode): AnyNode[] =>
  node.type === 'ConditionalExpression' ? [node.consequent, node.alternate].flatMap(branchesOf) : [node];

function returnedIn(node: AnyNode): AnyNode[] {
  if (node.type === 'ReturnStatement') return node.argument ? [node.argument] : [];
  return 'params' in node ? [] : childrenOf(node).flatMap(returnedIn);
}

/** All expressions that a function can return. */
export const resultsOf = ({ body }: FunctionNode): AnyNode[] =>
  (body.type === 'BlockStatement' ? returnedIn(body) : [body]).flatMap(branchesOf);

/** The name of a field in an object or a pattern. Undefined for a spread or a computed name. */
export function fieldNameOf(field: AnyNode): string | undefined {
  if (field.type !== 'Property') return undefined;
  if (field.key.type === 'Literal') return String(field.key.value);
  return field.key.type === 'Identifier' && !field.computed ? field.key.name : undefined;
}

/** Whether `node` names the context, which the function takes from its first parameter. */
export function isContext(node: AnyNode, { params: [first] }: FunctionNode): boolean {
  if (first?.type !== 'ObjectPattern') return false;
  const field = first.properties.find((each) => fieldNameOf(each) === 'context');
  if (field?.type !== 'Property') return false;
  return node.type === 'Identifier' && field.value.type === 'Identifier' && field.value.name === node.name;
}
