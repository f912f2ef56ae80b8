import { existsSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { stringLiteral } from '@synod/protocol/internal/values';
import type { Node } from 'typescript/ast';
import * as syntax from 'typescript/ast';
import { readSourceFiles } from '../load/project/source-files.ts';
import { braced, commented } from './code.ts';
import { calleeOf, visitBelow } from './expressions.ts';
import { constantOf, type ModuleSubject } from './module-text.ts';
import { type MachineReader, unreadableError } from './read-machine.ts';

// An app that has stored data may pass `version` and `migrate` by hand. Its first module of versions must go on from
// there, or the stored data would look newer than the machine. So the command finds those options, and copies them.

export interface HandWritten {
  readonly version: number;
  /** Where the options stand, such as `src/app.ts:12`. */
  readonly place: string;
  readonly hasMigrations: boolean;
  /** Code that declares `earlierMigrations`, with all that it needs. */
  readonly code: string | undefined;
}

/** The files of a machine's package that may pass it a version. Tests may pass others. */
export function filesWithVersions(file: string): string[] {
  let root = dirname(file);
  while (!existsSync(join(root, 'package.json')) && dirname(root) !== root) root = dirname(root);
  return readSourceFiles(dirname(root) === root ? dirname(file) : root)
    .files.filter(({ isTest, obstacle, code }) => !isTest && !obstacle && /\b(versions?|migrate)\b/.test(code))
    .map(({ realPath }) => realPath);
}

const placeOf = (node: Node): string => {
  const { fileName, text } = node.getSourceFile();
  return `${relative(process.cwd(), fileName)}:${text.slice(0, node.getStart()).split('\n').length}`;
};

/**
 * The highest version that `sources` pass together with a machine, or that its module exports as `versions`.
 * `target` is the module that is being written.
 * @throws SynodError `SHAPE_UNREADABLE`.
 */
export function findHandWritten(
  reader: MachineReader,
  machine: Node,
  exported: Node | undefined,
  sources: readonly Node[],
  target: string,
  subject: ModuleSubject,
): HandWritten | undefined {
  const { expressions } = reader;
  const definitionOf = (node: Node) => reader.definitionOf(node)?.call ?? expressions.resultOf(node);
  const isOwn = (node: Node | undefined) => !!node && definitionOf(node) === definitionOf(machine);
  const options: Node[] = [];
  for (const source of sources)
    visitBelow(source, (node) => {
      if (syntax.isObjectLiteralExpression(node) && isOwn(expressions.fieldsOf(node)?.fields.get('machine')))
        options.push(node);
      if (syntax.isCallExpression(node) && calleeOf(node) === 'spawn' && isOwn(node.arguments[1]))
        options.push(...node.arguments.slice(2));
    });
  const found = [...options, ...(exported ? [exported] : [])].flatMap((node) => {
    const fields = expressions.fieldsOf(node)?.fields;
    const given = fields?.get('version');
    if (!given) return [];
    const [version] = expressions.constantOf(given) ?? [];
    if (fields?.has('shapes'))
      throw unreadableError(
        `${placeOf(node)} already passes this machine the module ${placeOf(given).replace(/:\d+$/, '')}; move that beside the machine, and correct its line "// Machine:".`,
      );
    if (typeof version !== 'number')
      throw unreadableError(
        `The source does not show the machine's version at ${placeOf(given)}; write it there as a number, so that the module can go on from it.`,
      );
    return { version, place: placeOf(given), migrate: fields?.get('migrate') };
  });
  const [highest] = found.sort((a, b) => b.version - a.version || Number(!!b.migrate) - Number(!!a.migrate));
  if (!highest) return undefined;
  const { version, place, migrate } = highest;
  // The versions after the last migration needed no entry. They do once a later migration follows.
  const keys = migrate ? expressions.fieldsOf(migrate) : { fields: new Map(), isOpen: false };
  const last = keys && !keys.isOpen ? Math.max(0, ...[...keys.fields.keys()].map(Number)) : version;
  const empty = Array.from({ length: Math.max(0, version - 1 - last) }, (_, at) => `${last + 1 + at}: {}`);
  const own = migrate && expressions.follow(migrate);
  const value = own && empty.length === 0 ? own.getText() : braced([...(own ? [`...${own.getText()}`] : []), ...empty]);
  const declaration = constantOf('earlierMigrations', 'Record<number, Migration>', value, subject);
  const parts = [
    ...(own ? usesOf(reader, own, target, subject) : []),
    commented('The migrations from before the first shape', declaration),
  ];
  return { version, place, hasMigrations: !!migrate, code: version > 1 ? `${parts.join('\n\n')}\n` : undefined };
}

/** Copies of the imports and the declarations of its file that `migrate` uses. */
function usesOf(reader: MachineReader, migrate: Node, target: string, { isJavaScript }: ModuleSubject): string[] {
  const source = migrate.getSourceFile();
  if (isJavaScript && !/\.[cm]?jsx?$/.test(source.fileName))
    throw unreadableError(
      `The migrations at ${placeOf(migrate)} are TypeScript, and the machine is JavaScript; move them into the machine's module, and export them there as "versions".`,
    );
  const imports = new Set<string>();
  const copied = new Set<Node>();
  const addUsesOf = (outer: Node) => {
    const visit = (node: Node) => {
      const declaration = syntax.isIdentifier(node) ? reader.expressions.localDeclarationOf(node) : undefined;
      if (declaration?.getSourceFile() !== source || contains(outer, declaration)) return;
      const statement = source.statements.find((each) => contains(each, declaration)) as Node;
      if (syntax.isImportDeclaration(statement)) return void imports.add(importOf(statement, declaration, target));
      if (declaration !== statement && declaration.parent.parent !== statement)
        throw unreadableError(
          `The migration at ${placeOf(node)} uses the local name "${node.getText()}"; move the migrations and what they use to the top level of their module.`,
        );
      if (copied.has(statement)) return;
      copied.add(statement);
      addUsesOf(statement);
    };
    visit(outer);
    visitBelow(outer, visit);
  };
  addUsesOf(migrate);
  const statements = source.statements
    .filter((each) => copied.has(each))
    .map((each) => each.getText().replace(/^export /, ''));
  // The header imports this type.
  const lines = [...imports].filter((line) => !/\{ Migration \}/.test(line));
  return [lines.join('\n'), ...statements].filter(Boolean);
}

const contains = (outer: Node, inner: Node): boolean => outer.pos <= inner.pos && inner.end <= outer.end;

/** An import of one name of `statement`, for a module at `target`. */
function importOf(statement: syntax.ImportDeclaration, name: Node, target: string): string {
  const given = (statement.moduleSpecifier as syntax.StringLiteral).text;
  const path = relative(dirname(target), resolve(dirname(statement.getSourceFile().fileName), given)).replaceAll(
    sep,
    '/',
  );
  const from = given.startsWith('.') ? path.replace(/^(?!\.\.\/)/, './') : given;
  const isType = /^import type\b/.test(statement.getText()) || /^type\s/.test(name.getText());
  const clause = syntax.isImportSpecifier(name)
    ? `{ ${name.getText().replace(/^type\s+/, '')} }`
    : syntax.isImportClause(name)
      ? name.name?.getText()
      : name.getText();
  return `import ${isType ? 'type ' : ''}${clause} from ${stringLiteral(from)};`;
}
