import { SynodError } from '@synod/protocol';
import * as syntax from 'typescript/ast';
import { type Checker, type Program, SymbolFlags } from 'typescript/sync';
import { CompilerTypes } from './compiler-types.ts';
import { Expressions, visitBelow } from './expressions.ts';
import { FOOTER_LINE, type RecordedVersion, type ShapeData, sectionLineOf } from './module-text.ts';
import type { MachineVersion } from './read-machine.ts';
import { ANY, fieldOf, type StoredType } from './stored-type.ts';
import { TODO } from './value-changes.ts';

// Reads a module of versions from its source. It is not loaded, because it may have open questions.

export const damagedError = (file: string, why: string): SynodError =>
  new SynodError('SHAPE_MODULE_INVALID', `${file} cannot be read, because ${why}.`);

function machineOf(
  { states, events, keys, added, delayed = [], children = {} }: ShapeData,
  types: StoredType,
): MachineVersion {
  const childOf = ([src, data]: [string, ShapeData]) =>
    [src, machineOf(data, fieldOf(fieldOf(types, 'actors'), src) ?? ANY)] as const;
  return { states, events, keys, added, delayed, types, children: new Map(Object.entries(children).map(childOf)) };
}

export class VersionsModule {
  /** The first and the last version that have a shape. */
  readonly first: number;
  readonly version: number;
  /** Whether it has migrations from before its first shape. */
  readonly hasEarlier: boolean;
  /** The lines that have `TODO`, and the line that keeps the module from loading. */
  readonly openLines: number[] = [];
  readonly guardLine: number | undefined;
  readonly #name: string;
  readonly #text: string;
  readonly #source: syntax.SourceFile;
  readonly #checker: Checker;
  readonly #types: CompilerTypes;
  readonly #constants = new Map<string, syntax.Node>();

  /**
   * `name` is the path for messages, and `text` the content with plain line ends.
   * @throws SynodError `SHAPE_MODULE_INVALID`.
   */
  constructor(program: Program, file: string, name: string, text: string) {
    this.#name = name;
    this.#text = text;
    const source = program.getSourceFile(file);
    const [error] = source ? program.getSyntacticDiagnostics(file) : [];
    if (!source || error)
      throw damagedError(
        name,
        `it has a syntax error${source && error ? ` in line ${lineAt(source, error.pos)}` : ''}`,
      );
    this.#source = source;
    this.#checker = program.getProject().checker;
    this.#types = new CompilerTypes(this.#checker);
    for (const statement of source.statements) {
      if (syntax.isThrowStatement(statement)) this.guardLine = lineAt(source, statement.getStart());
      for (const each of syntax.isVariableStatement(statement) ? statement.declarationList.declarations : [])
        this.#constants.set(each.name.getText(), each);
    }
    visitBelow(source, (node) => {
      if (syntax.isIdentifier(node) && node.text === TODO && !isName(node))
        this.openLines.push(lineAt(source, node.getStart()));
    });
    const versions = [...this.#constants.keys()].flatMap((each) => /^shapeV(\d+)$/.exec(each)?.[1] ?? []).map(Number);
    if (versions.length === 0) throw damagedError(name, 'it has no shape; restore it from your version control');
    this.first = Math.min(...versions);
    this.version = Math.max(...versions);
    this.hasEarlier = this.#constants.has('earlierMigrations');
  }

  /** @throws SynodError `SHAPE_MODULE_INVALID`. */
  read(version: number): RecordedVersion {
    const declaration = this.#constants.get(`shapeV${version}`);
    const [value] = new Expressions(this.#checker).constantOf(declaration) ?? [];
    const symbol = this.#checker.resolveName(`TypesV${version}`, SymbolFlags.Type, declaration ?? this.#source);
    if (!symbol || !Object(value).states)
      throw damagedError(
        this.#name,
        `TypesV${version} is missing, or shapeV${version} is missing or has more than literals; compute other values in a migration`,
      );
    const { id: _, ...data } = value as ShapeData & { id: string };
    const types = this.#types.of(this.#checker.getDeclaredTypeOfSymbol(symbol));
    const [unknown] = this.#types.unresolved;
    if (unknown !== undefined) throw damagedError(this.#name, `it lacks the type ${unknown}`);
    return { version, data, machine: machineOf(data, types) };
  }

  /** The text before the last version's section, or before the footer. @throws SynodError `SHAPE_MODULE_INVALID`. */
  textBefore(part: 'section' | 'footer'): string {
    const line = part === 'footer' ? FOOTER_LINE : sectionLineOf(this.version);
    const start = this.#text.lastIndexOf(`\n${line}\n`);
    if (start < 0) throw damagedError(this.#name, `it lacks the line "${line}"; put that back`);
    const own = new RegExp(`^(\\w+V${this.version}|migrate|versions|States|isCurrent)$`);
    const offset = this.#source.text.lastIndexOf(`\n${line}`);
    // A rewrite would lose the app's own code.
    const foreign = this.#source.statements.find((each) => {
      const declaration = syntax.isVariableStatement(each) ? each.declarationList.declarations[0] : each;
      return each.getStart() > offset && !own.test(Object(declaration).name?.text ?? '');
    });
    if (foreign)
      throw damagedError(
        this.#name,
        `line ${lineAt(this.#source, foreign.getStart())} is in the part that the command rewrites; move it above "${line}"`,
      );
    return this.#text.slice(0, start + 1);
  }
}

const lineAt = (source: syntax.SourceFile, position: number): number =>
  source.text.slice(0, position).split('\n').length;

/** Whether an identifier names a field or a state, and is no value. */
const isName = (node: syntax.Node): boolean =>
  Object(node.parent).name === node && !syntax.isShorthandPropertyAssignment(node.parent);
