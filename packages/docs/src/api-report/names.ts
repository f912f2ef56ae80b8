import ts from 'typescript';
import { byName, type Entry } from './entries.ts';

/** A name that an import path exports. */
export interface Exported {
  readonly entry: Entry;
  readonly name: string;
  /** The declaration. Several names can share it. */
  readonly target: ts.Symbol;
  /** Whether the name exists at run time. */
  readonly isValue: boolean;
}

export function exportsOf(entries: readonly Entry[]): Exported[] {
  const modules = entries.filter(({ file }) => !file.endsWith('.json'));
  const program = ts.createProgram(
    modules.map(({ file }) => file),
    { module: ts.ModuleKind.NodeNext, noLib: true },
  );
  const checker = program.getTypeChecker();
  return modules.flatMap((entry) => {
    const source = program.getSourceFile(entry.file);
    const module = source && checker.getSymbolAtLocation(source);
    if (!module) throw new Error(`${entry.name} has no declarations in ${entry.file}`);
    return checker
      .getExportsOfModule(module)
      .toSorted(byName)
      .map((symbol) => ({
        entry,
        name: symbol.name,
        target: symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol,
        isValue: checker.getTypeOfSymbol(module).getProperty(symbol.name) !== undefined,
      }));
  });
}

/**
 * Gives each public declaration a label that is unique in the package. The label is the exported name. Where
 * declarations share a name, the import path is appended, as in `specification$machines_raft`.
 */
export function labelsOf(all: readonly Exported[]): Map<ts.Symbol, Exported & { readonly label: string }> {
  const firsts = all.filter((each) => all.find(({ target }) => target === each.target) === each);
  return new Map(
    firsts.map((each) => {
      const isShared = firsts.some((other) => other !== each && other.name === each.name);
      const path = each.entry.name.replace('synod/', '').replace(/\W/g, '_');
      return [each.target, { ...each, label: isShared ? `${each.name}$${path}` : each.name }];
    }),
  );
}

const KINDS = ['value', 'typeof', 'type'] as const;

/**
 * Spells a name with its numbers of type arguments, as in `Actor<0-1>`. The result is empty if it is not of that kind.
 */
function spellings({ name, target, isValue }: Exported, kind: (typeof KINDS)[number]): string[] {
  if (kind !== 'type' && isValue !== (kind === 'value')) return [];
  const isType = (node: ts.Node) => ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node);
  const all = (target.declarations ?? [])
    .filter((node) => ts.isClassDeclaration(node) || ts.isEnumDeclaration(node) || isType(node) === (kind === 'type'))
    .map((node) => {
      const generic = (ts.isVariableDeclaration(node) && node.type) || node;
      const { typeParameters: parameters } = generic as ts.SignatureDeclaration;
      return parameters ? `${name}<${parameters.filter((each) => !each.default).length}-${parameters.length}>` : name;
    });
  return [...new Set(all)];
}

/** Lists the names of each import path, each on its own line. */
export function namesReport(entries: readonly Entry[], all: readonly Exported[]): string {
  const labels = labelsOf(all);
  const linesOf = (entry: Entry): string[] => {
    if (entry.file.endsWith('.json')) return ['json'];
    const own = all.filter((each) => each.entry === entry);
    if (own.length === 0) return ['value'];
    return KINDS.flatMap((kind) =>
      own.flatMap((each) => {
        const label = labels.get(each.target)?.label;
        return spellings(each, kind).map((name) => `${kind} ${name}${label === each.name ? '' : ` # ${label}`}`);
      }),
    );
  };
  return entries
    .map((entry) =>
      linesOf(entry)
        .map((line) => `${entry.name} ${line}\n`)
        .join(''),
    )
    .join('\n');
}
