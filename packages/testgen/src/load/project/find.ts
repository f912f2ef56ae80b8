import { basename, dirname, parse } from 'node:path';
import type { AnyNode } from 'acorn';
import { isFunctionNode, propertyKeyName } from '../../code/source.ts';
import { asRecord } from '../../values/as-record.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import { calledNameOf, calleeOf, dottedNameOf, lineOf, ModuleSyntax } from '../module-syntax.ts';
import { holderOf, type MachineHolder } from './holder.ts';
import { COMPONENT, readSourceFiles, type SourceFile } from './source-files.ts';

/** A place that defines a machine. */
export interface FoundMachine {
  readonly file: string;
  readonly line?: number;
  /** What follows `#` in a reference to the machine. A file with a syntax error has none. */
  readonly name?: string;
  /** Why the machine cannot be loaded, with advice. */
  readonly reason?: string;
}

export interface ProjectMachines {
  /** Sorted by file and line. */
  readonly machines: readonly FoundMachine[];
  /** The number of source files that were read. */
  readonly files: number;
  /** The folders of build output, and the tests and stories that seem to create machines. */
  readonly excluded: readonly string[];
}

interface Definition extends Partial<MachineHolder> {
  readonly source: SourceFile;
  readonly line?: number;
  readonly reason?: string;
  /** The definition that this one is checked in place of. */
  readonly replaces?: Definition;
}

/** Only files that match are parsed. `Machine` is XState v4's name. */
const MAY_CREATE = /\bcreateMachine\b|\bMachine\s*[(<]/;
const CHECK_EXPORTS = ['properties', 'cases', 'check'];

const UNREACHABLE =
  'No top-level variable holds this machine, and no function returns it; move it into a variable or a factory.';
const AMBIGUOUS = 'Several machines share this name, and only one is checked; give each its own variable or factory.';

const syntaxOf = memoizeWeak(({ realPath, code }: SourceFile) =>
  ModuleSyntax.of(COMPONENT.test(realPath) ? `${realPath}.ts` : realPath, code),
);

/** Finds the machines below a folder, without running any code. */
export function findMachines(folder: string): ProjectMachines {
  const { files, unreadable, built } = readSourceFiles(folder);
  const sources = files.filter(({ isTest }) => !isTest);
  const created = sources.filter(({ code }) => MAY_CREATE.test(code)).flatMap(createdIn);
  const defined = [...created, ...sources.flatMap((source) => derivedIn(source, created))];
  const all = [...defined, ...sources.flatMap((source) => reexportedIn(source, defined))];
  const machines: FoundMachine[] = all
    .filter((each) => !all.some(({ replaces }) => replaces === each))
    .map(({ source, line, name, reason: own }) => {
      const reason = source.obstacle ?? own;
      return { file: source.path, ...(line && { line }), ...(name && { name }), ...(reason && { reason }) };
    });
  machines.push(...unreadable.map(({ path, reason }) => ({ file: path, reason })));
  const tests = files.filter(({ isTest, code }) => isTest && MAY_CREATE.test(code));
  return {
    machines: machines.sort((a, b) => (a.file === b.file ? (a.line ?? 0) - (b.line ?? 0) : a.file < b.file ? -1 : 1)),
    files: sources.length,
    excluded: [...built, ...tests.map(({ path }) => path)],
  };
}

function createsMachine(syntax: ModuleSyntax, node: AnyNode): boolean {
  if (node.type !== 'CallExpression') return false;
  const callee = calleeOf(node);
  const imported = syntax.importOf(callee);
  if (imported?.specifier.includes('xstate') && /^(create)?Machine$/.test(imported.name)) return true;
  if (calledNameOf(node) !== 'createMachine') return false;
  if (callee?.type === 'MemberExpression' && /^(setup|extend)$/.test(calledNameOf(callee.object))) return true;
  // Other functions have this name too, and may order a real machine.
  // So the argument must look like a chart, or the callee's module must use XState.
  const [config] = node.arguments;
  if (config?.type === 'ObjectExpression' && config.properties.some(isChartField)) return true;
  const origin = imported?.file === undefined ? syntax : ModuleSyntax.of(imported.file);
  return origin?.nodes.some((each) => each.type === 'Literal' && each.value === 'xstate') === true;
}

const isChartField = (node: AnyNode): boolean =>
  node.type === 'Property' && /^(states|initial|on|invoke)$/.test(propertyKeyName(node.key) ?? '');

/** Lists the calls of `createMachine`. A machine that only another of its module uses is checked as its child. */
function createdIn(source: SourceFile): readonly Definition[] {
  const syntax = syntaxOf(source);
  // Loading the file reports its syntax error.
  if (!syntax) return /^(?!\s*(\/[/*]|\*)).*\b(create)?Machine\s*[(<]/m.test(source.code) ? [{ source }] : [];
  const calls = syntax.nodes.filter((node) => createsMachine(syntax, node));
  const isInMachine = (node: AnyNode) =>
    syntax.ancestorsOf(node).some((each) => calls.includes(each) || calledNameOf(each) === 'setup');
  const isChild = ({ name }: MachineHolder) => {
    const uses = usesOf(syntax, name);
    // The properties of a module are about the parent, and would be applied to an exported child too.
    const hasOwnRow = syntax.exports.has(name) && !CHECK_EXPORTS.some((each) => syntax.exports.has(each));
    return !hasOwnRow && uses.length > 0 && uses.every(isInMachine);
  };
  const names = new Set<string>();
  return calls.flatMap((call) => {
    const holder = holderOf(syntax, call);
    if (isInMachine(call) || (holder && isChild(holder))) return [];
    const reason = holder ? names.has(holder.name) && AMBIGUOUS : UNREACHABLE;
    if (holder) names.add(holder.name);
    return { source, line: lineOf(call), ...holder, ...(reason && { reason }) };
  });
}

/** Returns the nodes that read a top-level variable, except those in its own declaration. */
const usesOf = (syntax: ModuleSyntax, name: string): readonly AnyNode[] =>
  syntax.nodes.filter((node) => {
    if (dottedNameOf(node) !== name) return false;
    const around = syntax.ancestorsOf(node);
    const { key, value, property } = asRecord(around[0]);
    const own = syntax.declarationOf(name);
    return own && !around.includes(own) && node !== property && (node !== key || node === value);
  });

/** Lists the top-level variables that hold the result of a known factory, or of `provide` on a known machine. */
function derivedIn(source: SourceFile, known: readonly Definition[]): readonly Definition[] {
  const provides = source.code.includes('.provide(');
  const syntax = known.some((each) => (each.isFactory || provides) && mayUse(source, each)) && syntaxOf(source);
  if (!syntax) return [];
  const names = new Set(known.filter((each) => each.source === source).map(({ name }) => name));
  return syntax.nodes.flatMap((node) => {
    const callee = calleeOf(node);
    if (!callee || syntax.ancestorsOf(node).some(isFunctionNode)) return [];
    const isProvided = callee.type === 'MemberExpression' && calledNameOf(node) === 'provide';
    const origin = definitionOf(syntax, isProvided ? callee.object : callee, known);
    const holder = origin && holderOf(syntax, node);
    if (!holder || names.has(holder.name)) return [];
    names.add(holder.name);
    // Real arguments are better than inferred ones.
    const isPrivate = origin.isFactory && origin.source === source && !syntax.exports.has(origin.name ?? '');
    return { source, line: lineOf(node), ...holder, ...(isPrivate && { replaces: origin }) };
  });
}

/** Lists the known machines that a module exports again, together with properties, cases or options for their check. */
function reexportedIn(source: SourceFile, known: readonly Definition[]): readonly Definition[] {
  const others = known.filter((each) => each.source !== source && each.name && !each.reason);
  const mayConfigure = /\bexport\b[^=(;]*\b(properties|cases|check)\b/.test(source.code);
  const syntax = mayConfigure && others.some((each) => mayUse(source, each)) && syntaxOf(source);
  if (!syntax || !CHECK_EXPORTS.some((name) => syntax.exports.has(name))) return [];
  const whole = syntax.reexportedFiles();
  const exportsOf = (each: Definition) => syntaxOf(each.source)?.exports;
  return [
    ...[...syntax.exports].map(([name, value]) => ({ name, origin: definitionOf(syntax, value, others) })),
    ...others
      .filter((each) => whole.includes(each.source.realPath) && each.name !== 'default')
      .map((each) => ({ name: each.name ?? '', origin: each }))
      .filter(({ name, origin }) => exportsOf(origin)?.has(name)),
  ].flatMap(({ name, origin }) => {
    if (!origin) return [];
    const hasOwnCheck = CHECK_EXPORTS.some((each) => exportsOf(origin)?.has(each));
    return { source, name, ...(!hasOwnCheck && { replaces: origin }) };
  });
}

/** Whether a file's text has the name of a definition, or of its module. */
function mayUse(user: SourceFile, { source, name }: Definition): boolean {
  if (name === undefined) return false;
  const stem = parse(source.realPath).name;
  const module = stem === 'index' ? basename(dirname(source.realPath)) : stem;
  return user === source || user.code.includes(`/${module}`) || (name !== 'default' && user.code.includes(name));
}

/**
 * Returns the definition that an expression names.
 * An import through an index file is matched by its name, if that is unique.
 */
function definitionOf(syntax: ModuleSyntax, node: AnyNode, known: readonly Definition[]): Definition | undefined {
  const imported = syntax.importOf(node);
  const { file, name } = imported ?? { file: syntax.file, name: dottedNameOf(node) };
  const named = known.filter((each) => name !== undefined && each.name === name);
  const isUnique = imported?.file !== undefined && name !== 'default' && named.length === 1;
  return isUnique ? named[0] : named.find(({ source }) => source.realPath === file);
}
