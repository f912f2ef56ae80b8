import type { Node, SourceFile } from 'typescript/ast';
import type { Checker, Symbol as Member, Type } from 'typescript/sync';
import { type TypeShape, UNKNOWN_SHAPE } from './shape.ts';

type Compiler = typeof import('typescript/sync');
type Syntax = typeof import('typescript/ast');

/**
 * Finds the names of types that the compiler cannot resolve. It follows declarations, because the compiler's result
 * for `Partial<Missing>`, or for an interface that extends `Missing`, shows no error.
 */
export class UnresolvedNames {
  readonly #compiler: Compiler;
  readonly #syntax: Syntax;
  readonly #checker: Checker;
  readonly #known = new Map<Member, readonly string[]>();

  constructor(compiler: Compiler, syntax: Syntax, checker: Checker) {
    this.#compiler = compiler;
    this.#syntax = syntax;
    this.#checker = checker;
  }

  /** The names that a type is built from, without those in its fields. The compiler may have lost a name: `''`. */
  ofType(type: Type): readonly string[] {
    if (type.isErrorType()) return [this.#checker.typeToString(type).replace(/^any$/, '')];
    if (!type.isObjectType()) return [];
    const given = type.getAliasTypeArguments().filter((each) => each.isErrorType());
    return [...this.ofSymbol(type.getAliasSymbol() ?? type.getSymbol()), ...given.flatMap((each) => this.ofType(each))];
  }

  /** The names in the app's declarations of a field or a type. */
  ofSymbol(symbol: Member | undefined): readonly string[] {
    if (!symbol) return [];
    const known = this.#known.get(symbol);
    if (known) return known;
    // A type may refer to itself.
    this.#known.set(symbol, []);
    const isImport = (symbol.flags & this.#compiler.SymbolFlags.Alias) !== 0;
    const names = (isImport ? this.#checker.getAliasedSymbol(symbol) : symbol).declarations
      .filter(({ path }) => !path.includes('/node_modules/'))
      .flatMap((handle) => handle.resolve() ?? [])
      .flatMap((node) => this.#below(node));
    this.#known.set(symbol, names);
    return names;
  }

  /** The names in the `types.events` or `types.input` of a module. One of them turns a whole union into `any`. */
  ofSetup(source: SourceFile, field: 'events' | 'input'): readonly string[] {
    const names: string[] = [];
    const visit = (node: Node): void => {
      if (!this.#syntax.isPropertyAssignment(node) || node.name.getText() !== 'types') node.forEachChild(visit);
      else {
        const type = this.#checker.getTypeAtLocation(node.initializer);
        names.push(...this.ofType(type), ...this.ofSymbol(this.#checker.getPropertyOfType(type, field)));
      }
    };
    visit(source);
    return names;
  }

  #below(node: Node): readonly string[] {
    const names: string[] = [];
    node.forEachChild((child) => void names.push(...this.#at(child)));
    return names;
  }

  #at(node: Node): readonly string[] {
    const is = this.#syntax;
    if (is.isTypeElement(node) || is.isClassElement(node) || is.isPropertyAssignment(node)) return [];
    if (is.isBlock(node) || is.isFunctionTypeNode(node)) return [];
    const name =
      (is.isTypeReferenceNode(node) && node.typeName) ||
      (is.isExpressionWithTypeArguments(node) && node.expression) ||
      (is.isTypeQueryNode(node) && node.exprName) ||
      (is.isImportTypeNode(node) && node.qualifier);
    if (!name || name.getText() === 'const') return this.#below(node);
    const inner = [...this.ofSymbol(this.#checker.getSymbolAtLocation(name)), ...this.#below(node)];
    return inner.length === 0 && this.#checker.getTypeAtLocation(node).isErrorType() ? [name.getText()] : inner;
  }
}

/** Marks a shape as built from unresolved types. An object may then have fields that the compiler does not know. */
export function withUnresolved(shape: TypeShape, names: readonly string[]): TypeShape {
  if (names.length === 0) return shape;
  const open = shape.kind === 'object' ? { others: UNKNOWN_SHAPE, ...shape } : shape;
  return { ...open, unresolved: [...new Set(names)] };
}

/** Lists the unresolved types in a shape. A path has field names, and ends at the first collection. */
export function unresolvedPartsOf(shape: TypeShape): readonly { name: string; path: readonly string[] }[] {
  if (shape.unresolved) return shape.unresolved.map((name) => ({ name, path: [] }));
  const within = (...parts: readonly (TypeShape | undefined)[]) =>
    parts.flatMap((part) => (part ? unresolvedPartsOf(part) : [])).map(({ name }) => ({ name, path: [] }));
  switch (shape.kind) {
    case 'union':
      return shape.members.flatMap(unresolvedPartsOf);
    case 'object':
      return [...shape.fields]
        .flatMap(([key, field]) =>
          unresolvedPartsOf(field.shape).map(({ name, path }) => ({ name, path: [key, ...path] })),
        )
        .concat(within(shape.others));
    case 'list':
    case 'set':
      return within(shape.item);
    case 'tuple':
      return within(...shape.items, shape.rest);
    case 'map':
      return within(shape.key, shape.value);
    case 'function':
      return within(shape.result);
    case 'actor':
      return within(shape.context);
    default:
      return [];
  }
}
