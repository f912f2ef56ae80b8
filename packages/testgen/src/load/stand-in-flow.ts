import type { ModuleRecord } from '@synod/files/internal/modules';
import type { AnyNode } from 'acorn';
import { astChildren, isFunctionNode } from '../code/source.ts';
import { entryOf } from '../values/memoize.ts';
import { calleeOf, dottedNameOf, ModuleSyntax } from './module-syntax.ts';

/** How far code is followed: not into functions, into the function or the methods that it is, or into all. */
type Use = 'read' | 'called' | 'all';

type Visit = readonly [syntax: ModuleSyntax, node: AnyNode, use: Use];

/**
 * Finds the stand-in from which a variable was computed while its module was loaded.
 * The value of `Platform.OS === 'ios'` does not show that, so the syntax is followed.
 */
export class StandInFlow {
  readonly #records: ReadonlyMap<string, ModuleRecord>;
  readonly #modules: ReadonlyMap<string, ModuleSyntax | undefined>;
  readonly #found = new Map<string, string | undefined>();

  /** The first of the `records` is that of the machine's module. */
  constructor(records: ReadonlyMap<string, ModuleRecord>) {
    this.#records = records;
    this.#modules = new Map([...records.keys()].map((file) => [file, ModuleSyntax.of(file)]));
  }

  /** Returns the stand-in behind an export or a variable of the machine's module. */
  ofExport(name: string, use: Use): string | undefined {
    const [syntax] = this.#modules.values();
    const [root = ''] = name.split('.');
    if (!syntax) return undefined;
    return entryOf(this.#found, `${use} ${root}`, () =>
      this.#follow([...this.#exported(syntax.file, root, use), ...definitionsOf(syntax, root, use)]),
    );
  }

  /** Returns the stand-in behind a variable that a function reads. Its module is not known, so all are searched. */
  ofVariable(name: string, member: string, use: Use): string | undefined {
    const isRead = (syntax: ModuleSyntax, node: AnyNode) => {
      const text = dottedNameOf(node);
      return text === `${name}.${member}` || (text === name && syntax.importOf(node)?.name !== '*');
    };
    const modules = [...this.#modules.values()].filter((each) => each !== undefined);
    const visitsIn = (syntax: ModuleSyntax) =>
      syntax.nodes.filter((node) => isRead(syntax, node)).map((node): Visit => [syntax, node, use]);
    return entryOf(this.#found, `${use} ${name}.${member}`, () =>
      this.#follow(modules.filter((syntax) => syntax.declarationOf(name)).flatMap(visitsIn)),
    );
  }

  #follow(visits: Visit[]): string | undefined {
    const seen = { read: new Set<AnyNode>(), called: new Set<AnyNode>(), all: new Set<AnyNode>() };
    for (const [syntax, node, use] of visits) {
      if (seen[use].has(node)) continue;
      seen[use].add(node);
      const imported = syntax.importOf(node);
      const standIns = this.#records.get(syntax.file)?.standIns;
      const global = node.type === 'Identifier' ? standIns?.get(node.name) : undefined;
      // The literal may be that of a `require` or an `import()` within an expression.
      const standIn = global?.isGlobal ? global : standIns?.get(imported?.specifier ?? firstLiteralOf(node));
      if (standIn) return standIn.name;
      visits.push(...(imported ? this.#exported(imported.file, imported.name, use) : sourcesOf(syntax, node, use)));
    }
    return undefined;
  }

  #exported(file: string | undefined, name: string, use: Use): readonly Visit[] {
    const visits: Visit[] = [];
    const files = new Set([file ?? '']);
    for (const each of files) {
      const syntax = this.#modules.get(each);
      if (!syntax) continue;
      const isWhole = each === file && !syntax.exports.has(name);
      for (const [key, node] of syntax.exports)
        if (name === '*' || key === name || (isWhole && key === 'default')) visits.push([syntax, node, use]);
      if (syntax.exports.has(name)) visits.push(...definitionsOf(syntax, name, use));
      else for (const other of syntax.reexportedFiles()) files.add(other);
    }
    const modules = [...files].flatMap((each) => this.#modules.get(each) ?? []);
    if (modules.some(({ exports }) => exports.has(name))) return visits;
    // The name may come from `export *` of a package.
    for (const syntax of modules)
      for (const node of syntax.reexportedNamespaces())
        if (!syntax.importOf(node)?.file) visits.push([syntax, node, use]);
    return visits;
  }
}

const firstLiteralOf = (node: AnyNode): string =>
  node.type === 'CallExpression' && node.arguments[0]?.type === 'Literal' ? String(node.arguments[0].value) : '';

/** Returns the code that the value of a node comes from. */
function sourcesOf(syntax: ModuleSyntax, node: AnyNode, use: Use): readonly Visit[] {
  const visit = (nodes: readonly AnyNode[], how: Use) =>
    nodes.map((each): Visit => [syntax, each, use === 'all' ? use : how]);
  if (isFunctionNode(node)) return use === 'read' ? [] : visit([...node.params, node.body], 'read');
  switch (node.type) {
    case 'Identifier':
      return definitionsOf(syntax, node.name, use, node);
    case 'MemberExpression':
      return visit(node.computed ? [node.object, node.property] : [node.object], use);
    case 'Property':
      return visit(node.computed ? [node.key, node.value] : [node.value], node.kind === 'get' ? 'called' : use);
    case 'NewExpression':
    case 'CallExpression': {
      const callee = calleeOf(node) ?? node.callee;
      // XState keeps the functions that it gets. Other code may call them at once.
      const keeps = /^xstate\b/.test(syntax.importOf(callee)?.specifier ?? '');
      const run = keeps ? [] : node.arguments.filter(isFunctionNode);
      return [...visit([callee, ...run], 'called'), ...visit(node.arguments, 'read')];
    }
    default:
      return visit(astChildren(node), use);
  }
}

/** Returns the declaration of a variable, and the top-level statements that may change its value. */
function definitionsOf(syntax: ModuleSyntax, name: string, use: Use, from?: AnyNode): readonly Visit[] {
  const declaration = syntax.declarationOf(name, from);
  if (!declaration) return [];
  const isPart = (node: AnyNode): boolean =>
    node.type === 'MemberExpression' ? isPart(node.object) : dottedNameOf(node) === name;
  const changes = (node: AnyNode): boolean => {
    if (node.type === 'AssignmentExpression') return isPart(node.left);
    const call = node.type === 'ExpressionStatement' ? node.expression : undefined;
    return call?.type === 'CallExpression' && [call.callee, ...call.arguments].some(isPart);
  };
  const statements = syntax.nodes
    .filter(changes)
    .filter((node) => syntax.declarationOf(name, node) === declaration)
    .map((node) => [node, ...syntax.ancestorsOf(node)].at(-2) as AnyNode);
  return [[syntax, declaration, use], ...statements.map((each): Visit => [syntax, each, 'called'])];
}
