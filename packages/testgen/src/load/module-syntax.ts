import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { compileModule, importedFile, isLibrary } from '@synod/files/internal/modules';
import { type AnyNode, type Program, parse } from 'acorn';
import { astChildren, isFunctionNode, propertyKeyName } from '../code/source.ts';
import { entryOf } from '../values/memoize.ts';

/** A name that a module imports. `file` is undefined for installed and missing modules. */
export interface ImportedName {
  readonly specifier: string;
  readonly file: string | undefined;
  readonly name: string;
}

/** Returns `a.b.c` for such an expression. */
export function dottedNameOf(node: AnyNode | null | undefined): string | undefined {
  if (node?.type === 'Identifier') return node.name;
  const owner = node?.type === 'MemberExpression' && !node.computed && dottedNameOf(node.object);
  return owner ? `${owner}.${dottedNameOf(node.property)}` : undefined;
}

/** Returns what a node calls. The compiler writes the call of an import as `(0, _module.name)()`. */
export function calleeOf(node: AnyNode | undefined): AnyNode | undefined {
  if (node?.type !== 'CallExpression') return undefined;
  return node.callee.type === 'SequenceExpression' ? node.callee.expressions.at(-1) : node.callee;
}

/** Returns the name of the function or method that a node calls, or the empty string. */
export function calledNameOf(node: AnyNode | undefined): string {
  const callee = calleeOf(node);
  return (callee && propertyKeyName(callee.type === 'MemberExpression' ? callee.property : callee)) ?? '';
}

/** Returns the export that the target of an assignment stands for. */
export const exportNameOf = (target = ''): string | undefined =>
  target === 'module.exports' ? 'default' : /^(?:module\.)?exports\.([^.]+)$/.exec(target)?.[1];

export const lineOf = (node: AnyNode): number => node.loc?.start.line ?? 1;

/**
 * The syntax of a user's module, which is not run. It is compiled to CommonJS, so it has no types, JSX or path aliases.
 */
export class ModuleSyntax {
  readonly file: string;
  /** All nodes, in source order. */
  readonly nodes: AnyNode[] = [];
  /** The expression of each export. */
  readonly exports = new Map<string, AnyNode>();
  readonly #parents = new Map<AnyNode, AnyNode>();
  readonly #declarations = new Map<string, AnyNode[]>();
  /** The file of each specifier. To resolve a missing package takes hundreds of calls to the file system. */
  readonly #files = new Map<string, string | undefined>();

  /** Returns undefined if the module cannot be read or parsed. */
  static of(file: string, source?: string): ModuleSyntax | undefined {
    try {
      const code = compileModule(file, source ?? readFileSync(file, 'utf8'));
      if (code === undefined) return undefined;
      const lenient = { allowAwaitOutsideFunction: true, allowImportExportEverywhere: true };
      return new ModuleSyntax(file, parse(code, { ecmaVersion: 'latest', locations: true, ...lenient }));
    } catch {
      return undefined;
    }
  }

  private constructor(file: string, program: Program) {
    this.file = file;
    this.#visit(program);
  }

  /** Returns the nodes around a node, innermost first. */
  ancestorsOf(node: AnyNode): readonly AnyNode[] {
    const parent = this.#parents.get(node);
    return parent ? [parent, ...this.ancestorsOf(parent)] : [];
  }

  /** Returns the declaration of a variable, function or class that is visible from a node, or else at the top level. */
  declarationOf(name: string, from?: AnyNode): AnyNode | undefined {
    const all = this.#declarations.get(name) ?? [];
    const blockOf = (node: AnyNode) =>
      this.ancestorsOf(node).find(({ type }) => type === 'BlockStatement' || type === 'Program');
    const blocks = from ? this.ancestorsOf(from) : this.nodes.slice(0, 1);
    return blocks.flatMap((block) => all.filter((each) => blockOf(each) === block))[0];
  }

  /** Returns the import that an expression reads. The name of a whole module is `*`. */
  importOf(node: AnyNode | undefined): ImportedName | undefined {
    const [local = '', member = '*'] = dottedNameOf(node)?.split('.') ?? [];
    const declaration = this.declarationOf(local);
    if (declaration?.type !== 'VariableDeclarator') return undefined;
    const { id, init } = declaration;
    const call =
      init?.type === 'CallExpression' && calledNameOf(init).startsWith('_interop') ? init.arguments[0] : init;
    const specifier = specifierOf(call ?? undefined);
    if (specifier === undefined) return undefined;
    return { specifier, file: this.#resolve(specifier), name: fieldsOf(id).get(local) ?? member };
  }

  /** Returns the project's files that the module imports. */
  importedFiles(): readonly string[] {
    return this.nodes.flatMap((node) => specifierOf(node) ?? []).flatMap((each) => this.#resolve(each) ?? []);
  }

  /** The project's files that the module exports with `export *`, for which the compiler loops over their keys. */
  reexportedFiles(): readonly string[] {
    return this.reexportedNamespaces().flatMap((node) => this.importOf(node)?.file ?? []);
  }

  /** Returns the imported module of each `export *`. */
  reexportedNamespaces(): readonly AnyNode[] {
    return this.nodes.flatMap((node) => {
      const isLoop = node.type === 'CallExpression' && dottedNameOf(node.callee) === 'Object.keys';
      return isLoop ? node.arguments.filter((each) => this.importOf(each)?.name === '*') : [];
    });
  }

  #resolve(specifier: string): string | undefined {
    return entryOf(this.#files, specifier, () => {
      const file = specifier.startsWith('file:') ? fileURLToPath(specifier) : importedFile(specifier, this.file);
      return file && !isLibrary(file) ? file : undefined;
    });
  }

  #visit(node: AnyNode): void {
    this.nodes.push(node);
    if (/^(VariableDeclarator|FunctionDeclaration|ClassDeclaration)$/.test(node.type) && 'id' in node && node.id)
      for (const name of node.id.type === 'Identifier' ? [node.id.name] : fieldsOf(node.id).keys())
        this.#declarations.set(name, [...(this.#declarations.get(name) ?? []), node]);
    const [name, value] = exportIn(node) ?? [];
    if (name !== undefined && value) this.exports.set(name, value);
    for (const child of astChildren(node)) {
      this.#parents.set(child, node);
      this.#visit(child);
    }
  }
}

function specifierOf(node: AnyNode | undefined): string | undefined {
  const [first] = node?.type === 'CallExpression' && dottedNameOf(node.callee) === 'require' ? node.arguments : [];
  return first?.type === 'Literal' ? String(first.value) : undefined;
}

/** Maps the variables of an object pattern to the fields that they read. */
const fieldsOf = (pattern: AnyNode): ReadonlyMap<string, string | undefined> =>
  new Map(
    (pattern.type === 'ObjectPattern' ? pattern.properties : []).flatMap((each) =>
      each.type === 'Property' && each.value.type === 'Identifier'
        ? [[each.value.name, propertyKeyName(each.key)]]
        : [],
    ),
  );

/** Returns the export that a node defines. The compiler defines a getter for an export of another module. */
function exportIn(node: AnyNode): readonly [name: string | undefined, value: AnyNode | null | undefined] | undefined {
  if (node.type === 'AssignmentExpression') return [exportNameOf(dottedNameOf(node.left)), node.right];
  if (node.type !== 'CallExpression' || calledNameOf(node) !== 'defineProperty') return undefined;
  const [owner, name, descriptor] = node.arguments;
  if (dottedNameOf(owner) !== 'exports' || name?.type !== 'Literal' || !descriptor) return undefined;
  const getter = astChildren(descriptor).flatMap(astChildren).find(isFunctionNode);
  const [statement] = getter ? astChildren(getter.body) : [];
  return statement?.type === 'ReturnStatement' ? [String(name.value), statement.argument] : undefined;
}
