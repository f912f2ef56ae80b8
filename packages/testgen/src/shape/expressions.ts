import * as syntax from 'typescript/ast';
import { type Node, SyntaxKind } from 'typescript/ast';
import { type Checker, type Symbol as Member, SymbolFlags, TypeFlags } from 'typescript/sync';

// Reads expressions in the app's source without running them. It follows constants, imports and the functions that
// have one `return`, so `context: initialCart` leads to the object literal of `const initialCart = { items: [] }`.

/** The fields of an object literal, with those of the literals that it spreads. */
export interface LiteralFields {
  readonly fields: ReadonlyMap<string, Node>;
  /** The fields that a later spread of another value may replace. */
  readonly replaceable: ReadonlySet<string>;
  /** Whether it may have further fields, from such a spread or a computed key. */
  readonly isOpen: boolean;
  /** Whether it spreads a value whose type does not tell its fields. */
  readonly hasUntypedSpread: boolean;
}

/** A constant may refer to itself through others. */
const MAX_STEPS = 100;

const COPYING = /^(Object\.freeze|structuredClone)$/;

const OPERATORS = new Map<SyntaxKind, (a: number, b: number) => number>([
  [SyntaxKind.PlusToken, (a, b) => a + b],
  [SyntaxKind.MinusToken, (a, b) => a - b],
  [SyntaxKind.AsteriskToken, (a, b) => a * b],
  [SyntaxKind.SlashToken, (a, b) => a / b],
]);

const NAMED_VALUES = new Map<string, unknown>([
  ['true', true],
  ['false', false],
  ['null', null],
  ['undefined', undefined],
  ['Infinity', Infinity],
  ['Number.POSITIVE_INFINITY', Infinity],
]);

const isFunction = (node: Node) =>
  syntax.isArrowFunction(node) ||
  syntax.isFunctionExpression(node) ||
  syntax.isFunctionDeclaration(node) ||
  syntax.isMethodDeclaration(node);

/** Calls `visit` with each node below `node`, except for those below a node for which it returns false. */
export function visitBelow(node: Node, visit: (each: Node) => unknown): void {
  node.forEachChild((child) => void (visit(child) !== false && visitBelow(child, visit)));
}

/** The name of a call's function or method, such as `createMachine`. */
export const calleeOf = ({ expression }: syntax.CallExpression): string =>
  (syntax.isPropertyAccessExpression(expression) ? expression.name : expression).getText();

export class Expressions {
  readonly #checker: Checker;
  readonly #evaluating = new Set<Node>();

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  /** The expression or function that gives `node` its value, as far as the source shows that. */
  follow(node: Node): Node {
    let current = node;
    for (let steps = 0, next = this.#step(node); next && steps < MAX_STEPS; steps++, next = this.#step(next))
      current = next;
    return current;
  }

  /** As `follow`, but a function stands for its result. */
  resultOf(node: Node): Node {
    const own = this.follow(node);
    const returned = returnedBy(own);
    return returned ? this.follow(returned) : own;
  }

  /** The declaration to which a name refers in its own module, which may be an import. */
  localDeclarationOf(name: Node): Node | undefined {
    const symbol = this.#symbolOf(name);
    return symbol && !(symbol.flags & SymbolFlags.ClassMember) ? resolved(symbol) : undefined;
  }

  /** The declaration of a symbol, also through imports and re-exports. */
  declarationOfSymbol(symbol: Member | undefined): Node | undefined {
    return symbol && resolved(symbol.flags & SymbolFlags.Alias ? this.#checker.getAliasedSymbol(symbol) : symbol);
  }

  #symbolOf(name: Node): Member | undefined {
    return syntax.isShorthandPropertyAssignment(name.parent)
      ? this.#checker.getShorthandAssignmentValueSymbol(name.parent)
      : this.#checker.getSymbolAtLocation(name);
  }

  #step(node: Node): Node | undefined {
    const is = syntax;
    if (is.isParenthesizedExpression(node) || is.isAsExpression(node) || is.isSatisfiesExpression(node))
      return node.expression;
    if (is.isNonNullExpression(node) || is.isAwaitExpression(node) || is.isExportAssignment(node))
      return node.expression;
    if (is.isVariableDeclaration(node)) return node.parent.flags & is.NodeFlags.Const ? node.initializer : undefined;
    if (is.isIdentifier(node)) return this.declarationOfSymbol(this.#symbolOf(node));
    if (is.isPropertyAccessExpression(node)) {
      const owner = this.fieldsOf(node.expression);
      if (owner) return owner.replaceable.has(node.name.getText()) ? undefined : owner.fields.get(node.name.getText());
      // A member of an enum, or an export of a module that is imported as a whole.
      const declaration = this.declarationOfSymbol(this.#symbolOf(node.name));
      return declaration && (is.isEnumMember(declaration) || is.isVariableDeclaration(declaration))
        ? declaration
        : undefined;
    }
    if (!is.isCallExpression(node)) return undefined;
    if (COPYING.test(node.expression.getText())) return node.arguments[0];
    return returnedBy(this.follow(node.expression));
  }

  /** Undefined unless the source shows an object literal. */
  fieldsOf(node: Node | undefined): LiteralFields | undefined {
    const literal = node && this.follow(node);
    if (!literal || !syntax.isObjectLiteralExpression(literal)) return undefined;
    return this.#once(literal, () => {
      const fields = new Map<string, Node>();
      const replaceable = new Set<string>();
      let isOpen = false;
      let hasUntypedSpread = false;
      const set = (name: string, value: Node) => fields.set(name, value) && replaceable.delete(name);
      for (const property of literal.properties) {
        if (!syntax.isSpreadAssignment(property)) {
          const name = this.#nameOf(property.name);
          if (name === undefined) isOpen = true;
          else if (syntax.isPropertyAssignment(property)) set(name, property.initializer);
          else set(name, syntax.isShorthandPropertyAssignment(property) ? property.name : property);
          continue;
        }
        const inner = this.fieldsOf(property.expression) ?? this.#spreadOf(property.expression);
        for (const [name, value] of inner.fields) set(name, value);
        for (const name of inner.replaceable) replaceable.add(name);
        isOpen ||= inner.isOpen;
        hasUntypedSpread ||= inner.hasUntypedSpread;
      }
      return { fields, replaceable, isOpen, hasUntypedSpread };
    });
  }

  #spreadOf(node: Node): LiteralFields {
    const type = this.#checker.getNonNullableType(this.#checker.getTypeAtLocation(node));
    const members = type.isUnionType() ? type.getTypes() : [type];
    const replaceable = new Set(members.flatMap((each) => each.getProperties().map(({ name }) => name)));
    const isRecord = !(type.flags & TypeFlags.AnyOrUnknown) && type.getIndexInfos().length > 0;
    return { fields: new Map(), replaceable, isOpen: true, hasUntypedSpread: replaceable.size === 0 && !isRecord };
  }

  #nameOf(name: Node): string | undefined {
    if (syntax.isIdentifier(name)) return name.text;
    return this.constantOf(syntax.isComputedPropertyName(name) ? name.expression : name)?.map(String)[0];
  }

  /** The value of an expression in a list of one item, if it consists of literals. */
  constantOf(given: Node | undefined): readonly [unknown] | undefined {
    const node = given && this.follow(given);
    if (!node) return undefined;
    if (syntax.isStringLiteral(node) || syntax.isNoSubstitutionTemplateLiteral(node)) return [node.text];
    if (syntax.isNumericLiteral(node)) return [Number(node.text)];
    if (syntax.isBigIntLiteral(node)) return [BigInt(node.text.slice(0, -1))];
    if (syntax.isEnumMember(node)) {
      const value = this.#checker.getConstantValue(node);
      return value === undefined ? undefined : [value];
    }
    const fields = this.fieldsOf(node);
    if (fields) return fields.isOpen ? undefined : this.#once(node, () => this.#objectOf(fields));
    return NAMED_VALUES.has(node.getText())
      ? [NAMED_VALUES.get(node.getText())]
      : this.#once(node, () => this.#computed(node));
  }

  #objectOf({ fields }: LiteralFields): readonly [unknown] | undefined {
    const values = this.#constantsOf([...fields.values()]);
    return values && [Object.fromEntries([...fields.keys()].map((name, at) => [name, values[at]]))];
  }

  #computed(node: Node): readonly [unknown] | undefined {
    if (syntax.isArrayLiteralExpression(node)) {
      const items = this.#constantsOf(node.elements);
      return items && [items];
    }
    if (syntax.isNewExpression(node)) {
      const [items] = this.#constantsOf(node.arguments ?? []) ?? [0];
      const name = node.expression.getText();
      if (items !== undefined && !Array.isArray(items)) return undefined;
      return name === 'Set' ? [new Set(items)] : name === 'Map' ? [new Map(items)] : undefined;
    }
    if (syntax.isPrefixUnaryExpression(node) && node.operator === SyntaxKind.MinusToken) {
      const [value] = this.constantOf(node.operand) ?? [];
      return typeof value === 'number' || typeof value === 'bigint' ? [-value] : undefined;
    }
    const operate = syntax.isBinaryExpression(node) && OPERATORS.get(node.operatorToken.kind);
    const [a, b] = (operate && this.#constantsOf([node.left, node.right])) || [];
    return operate && typeof a === 'number' && typeof b === 'number' ? [operate(a, b)] : undefined;
  }

  #constantsOf(nodes: readonly Node[]): unknown[] | undefined {
    const values = nodes.map((each) => this.constantOf(each));
    return values.every((each) => each !== undefined) ? values.map(([value]) => value) : undefined;
  }

  /** Undefined for an expression that contains itself. */
  #once<T>(node: Node, read: () => T): T | undefined {
    if (this.#evaluating.has(node)) return undefined;
    this.#evaluating.add(node);
    try {
      return read();
    } finally {
      this.#evaluating.delete(node);
    }
  }
}

/** Undefined for a symbol of a declaration file, which has no values. */
function resolved(symbol: Member): Node | undefined {
  const handle = symbol.valueDeclaration ?? symbol.declarations[0];
  return handle && !/\.d\.[cm]?ts$/.test(handle.path) ? handle.resolve() : undefined;
}

/** The expression that a function returns, if it has only one. */
function returnedBy(node: Node): Node | undefined {
  const body = isFunction(node) ? node.body : undefined;
  if (!body || !syntax.isBlock(body)) return body;
  const returns: syntax.ReturnStatement[] = [];
  visitBelow(body, (each) => {
    if (syntax.isReturnStatement(each)) returns.push(each);
    return !isFunction(each);
  });
  return returns.length === 1 ? returns[0]?.expression : undefined;
}
