import { existsSync, readFileSync } from 'node:fs';
import { basename, dirname, extname, join, relative, resolve } from 'node:path';
import { readText } from '@synod/files/internal';
import { isSynodError, SynodError } from '@synod/protocol';
import { stringLiteral } from '@synod/protocol/internal/values';
import { shapeCommand } from '@synod/statechart/internal/host';
import type { Program } from 'typescript/sync';
import * as compiler from 'typescript/sync';
import { type LoadedMachine, loadMachine } from '../load/machine.ts';
import { machineType } from '../payloads/types/exports.ts';
import { TypeScriptPrograms } from '../payloads/types/project.ts';
import { isSameShape, MachineChanges } from './changes.ts';
import { isModuleName, MACHINE_LINE, modulesBeside, orphansIn } from './module-files.ts';
import {
  dataOf,
  FOOTER_LINE,
  footerOf,
  headerOf,
  type ModuleSubject,
  migrationOf,
  openQuestionsLineOf,
  sectionOf,
  withMigratedTypes,
} from './module-text.ts';
import { MachineReader, type MachineVersion, unreadableError } from './read-machine.ts';
import { damagedError, VersionsModule } from './read-module.ts';
import { fieldOf, isSameType, presentOf, type StoredType } from './stored-type.ts';
import { filesWithVersions, findHandWritten } from './take-over.ts';
import type { Question } from './value-changes.ts';

// Compares a machine with its module of versions, and computes the new text of that. It writes nothing.

export interface ShapeUpdate {
  /** The module of versions, relative to the working directory. */
  readonly module: string;
  /**
   * - `current`: the module has the machine's shape.
   * - `created`: there was no module.
   * - `updated`: the shape has changed within its version, so a rollback stays possible.
   * - `raised`: the shape has a new version.
   */
  readonly outcome: 'current' | 'created' | 'updated' | 'raised';
  readonly version: number;
  readonly questions: readonly Question[];
  readonly notes: readonly string[];
  /** The new content of the module, unless that is current. */
  readonly text?: string;
}

const WAKE_NOTE =
  'Sleeping rows of synod/stored get the new timers, invokes and eventless transitions only with their next call. After the deployment, call wake(id) once for each unfinished row, or set the wakeAt of those rows to now. Entities start new timers by themselves, and new invokes with migrateAll().';

const shown = (path: string): string => relative(process.cwd(), path) || path;

/** Opens one compiler for any number of machines. It does not notice later changes to files. */
export class ShapeUpdater {
  readonly #programs = new TypeScriptPrograms(compiler);
  /** The machine of each module that it has created. The caller may not have written these yet. */
  readonly #created = new Map<string, unknown>();

  close(): void {
    this.#programs.close();
  }

  /**
   * `reference` is a module of versions, or a machine such as `order.ts#machine`. `raises` asks for a new version.
   * @throws SynodError `SHAPE_UNANSWERED`, `SHAPE_UNREADABLE`, `SHAPE_MODULE_INVALID`, and as `loadMachine`.
   */
  async update(reference: string, raises = false): Promise<ShapeUpdate> {
    const known = isModuleName(reference) ? resolve(reference) : undefined;
    const [, given = reference] = /^(.*?)#/.exec(reference) ?? [];
    // The machine's module may import its versions, and then does not load while they have open questions.
    for (const each of known ? [known] : modulesBeside(resolve(given))) this.#checkAnswered(each);
    const source = known ? machineReferenceIn(known) : reference;
    const loaded = await loadUnchecked(source);
    if (loaded.isLocal || !/\.[cm]?[jt]sx?$/.test(loaded.file))
      throw unreadableError(
        `The machine must be an export of a TypeScript or JavaScript module, so that its module of versions can refer to its type.`,
      );
    const path =
      known ?? modulePathOf(loaded, (each) => (this.#created.get(each) ?? loaded.machine) !== loaded.machine);
    this.#created.set(path, loaded.machine);
    const name = /#(.*\))$/s.exec(source)?.[1] ?? loaded.name;
    const subject = { specifier: `./${basename(loaded.file)}`, name, isJavaScript: /js$/.test(path) };
    return existsSync(path) ? this.#change(loaded, path, subject, raises) : this.#create(loaded, path, subject);
  }

  #open(path: string, program: Program): VersionsModule {
    return new VersionsModule(program, path, shown(path), readText(path));
  }

  #checkAnswered(path: string): void {
    const text = readText(path);
    if (/^<{7} /m.test(text))
      throw damagedError(
        shown(path),
        'two branches have changed it; take the file of the branch that is deployed first, and run "npx synod shape" again for the other change',
      );
    if (!/\bTODO\b|^throw /m.test(text)) return;
    const { openLines, guardLine } = this.#open(path, this.#programs.of(path));
    if (openLines.length > 0)
      throw new SynodError(
        'SHAPE_UNANSWERED',
        `${shown(path)} has open questions; replace TODO in line ${[...new Set(openLines)].join(', ')} by your answer.`,
      );
    if (guardLine)
      throw new SynodError(
        'SHAPE_UNANSWERED',
        `${shown(path)} has all its answers; now delete its line ${guardLine}, which keeps it from loading.`,
      );
  }

  /** Reads a machine with the smallest program that resolves its types, because a whole project can take seconds. */
  #read({ machine, file, name }: LoadedMachine, more: readonly string[]) {
    let unresolved: string[] = [];
    for (const open of [() => this.#programs.of(file, more), () => this.#programs.ofProject(file, more)]) {
      const program = open();
      const { checker } = program.getProject();
      const reader = new MachineReader(checker);
      const module = checker.getSymbolOfSourceFile(file);
      const exportOf = (wanted: string) =>
        module && checker.getExportsOfModule(module).find((each) => each.name === wanted);
      const symbol = exportOf(name);
      const node = reader.expressions.declarationOfSymbol(symbol);
      const type = symbol && machineType(checker, [checker.getTypeOfSymbol(symbol)]);
      const version = reader.read({ machine, type, node });
      const states = type && !reader.contradictsCompiler ? reader.statesOf(type) : undefined;
      unresolved = [...reader.types.unresolved];
      const versions = reader.expressions.declarationOfSymbol(exportOf('versions'));
      if (unresolved.length === 0) return { program, reader, node, version, states, versions };
    }
    const names = unresolved.filter(Boolean).join(', ');
    throw unreadableError(
      `TypeScript cannot resolve some types of "${machine.id}"${names && ` (${names})`}; install the packages or generate the files that have them.`,
    );
  }

  #create(loaded: LoadedMachine, path: string, subject: ModuleSubject): ShapeUpdate {
    // A new module would begin at version 1 again, and lack the migrations.
    const [orphan] = orphansIn(dirname(path));
    if (orphan) throw orphanError(orphan);
    const files = filesWithVersions(loaded.file);
    const { program, reader, node, version: machine, states, versions } = this.#read(loaded, files);
    const sources = files.flatMap((file) => program.getSourceFile(file) ?? []);
    const found = node && findHandWritten(reader, node, loaded.isOnly ? versions : undefined, sources, path, subject);
    const version = found?.version ?? 1;
    const section = sectionOf({ version, machine, data: dataOf(machine, undefined, undefined) }, undefined, subject);
    const footer = footerOf(version, version, !!found?.code, section, states, subject);
    const opaque = uncomparedFieldsOf(machine).map(stringLiteral).join(', ');
    const notes = [
      ...(found
        ? [
            `It has taken over version ${version}${found.hasMigrations ? ' and the migrations' : ''} from ${found.place}; delete them there.`,
          ]
        : []),
      ...(loaded.recipe?.args?.length && !subject.name.endsWith(')')
        ? [
            `It has called ${loaded.name} with made-up arguments. If they decide a state or a delay, record the machine that your app makes instead.`,
          ]
        : []),
      ...(opaque
        ? [`No change within ${opaque} will be noticed, because the type of the context does not give their fields.`]
        : []),
    ];
    const text = [headerOf(subject), found?.code, section, footer].filter(Boolean).join('\n');
    return { module: shown(path), outcome: 'created', version, questions: [], notes, text };
  }

  #change(loaded: LoadedMachine, path: string, subject: ModuleSubject, raises: boolean): ShapeUpdate {
    const { program, version: machine, states } = this.#read(loaded, [path]);
    const module = this.#open(path, program);
    const last = module.read(module.version);
    const result = { module: shown(path), version: last.version, questions: [], notes: [] };
    const text = readText(path);
    const isOwn =
      MACHINE_LINE.exec(text)?.[2] === subject.name &&
      (!states || text.includes(subject.specifier, text.lastIndexOf(FOOTER_LINE)));
    if (!raises && isOwn && isSameShape(last.machine, machine)) return { ...result, outcome: 'current' };

    const earlier = Array.from({ length: last.version - module.first }, (_, at) => module.read(module.first + at));
    const names = {
      old: `TypesV${last.version}`,
      next: `TypesV${last.version + 1}`,
      isJavaScript: subject.isJavaScript,
    };
    const changes = new MachineChanges(
      last.machine,
      machine,
      earlier.map((each) => each.machine),
      names,
    );
    const isRaised = raises || changes.raisesVersion;
    const version = last.version + Number(isRaised);
    const data = dataOf(machine, changes, isRaised ? undefined : last.data);
    const section = sectionOf({ version, machine, data }, isRaised ? last : earlier.at(-1), subject);
    const { questions } = changes;
    const remarks = [...changes.notes, ...(changes.gainsWork ? [WAKE_NOTE] : [])];
    const kept = module
      .textBefore(isRaised ? 'footer' : 'section')
      .replace(MACHINE_LINE, () => `// Machine: ${subject.specifier}#${subject.name}`)
      .trimEnd()
      .concat('\n');
    const keepsTypes = isRaised || isSameType(last.machine.types, machine.types);
    const parts = [
      keepsTypes ? kept : withMigratedTypes(kept, last, earlier.at(-1), subject),
      questions.length > 0 && openQuestionsLineOf(basename(path)),
      isRaised && migrationOf(version, changes.migration, remarks, subject),
      section,
      footerOf(module.first, version, module.hasEarlier, section, states, subject),
    ];
    const lineEnd = readFileSync(path, 'utf8').includes('\r\n') ? '\r\n' : '\n';
    return {
      ...result,
      outcome: isRaised ? 'raised' : 'updated',
      version,
      questions,
      notes: [...changes.filled, ...remarks],
      text: parts.filter(Boolean).join('\n').replaceAll('\n', lineEnd),
    };
  }
}

/** Loads a machine whose module may call `storedMachine`. Another host would start to work, so that still refuses. */
async function loadUnchecked(reference: string): Promise<LoadedMachine> {
  shapeCommand().isLoading = true;
  try {
    return await loadMachine(reference);
  } catch (error) {
    const cause: unknown = Object(error).cause ?? error;
    if (!isSynodError(cause, 'SHAPE_MISSING') && !isSynodError(cause, 'SHAPE_OUTDATED')) throw error;
    throw unreadableError(
      `Loading ${shown(reference)} starts a stored machine. Move the machine into a module that does not start your app, and does not import one that does.`,
    );
  } finally {
    shapeCommand().isLoading = false;
  }
}

const orphanError = (path: string): SynodError =>
  damagedError(
    shown(path),
    'the file in its line "// Machine:" has gone; keep this module beside its machine and correct that line, or delete the module if the machine is no longer stored',
  );

function machineReferenceIn(path: string): string {
  const [, specifier, name] = MACHINE_LINE.exec(readText(path)) ?? [];
  if (!specifier) throw damagedError(shown(path), 'it lacks a line such as "// Machine: ./order.ts#machine"');
  const file = join(dirname(path), specifier);
  if (!existsSync(file) || dirname(file) !== dirname(path)) throw orphanError(path);
  return `${file}#${name}`;
}

/** The first machine of `order.ts` gets `order.versions.ts`, and a further one `order.NAME.versions.ts`. */
function modulePathOf({ file, name, exports }: LoadedMachine, isTaken: (path: string) => boolean): string {
  const existing = modulesBeside(file).map((path) => ({
    path,
    name: MACHINE_LINE.exec(readText(path))?.[2]?.replace(/\(.*/s, '') ?? '',
  }));
  // A module whose export has gone belongs to the machine that has none.
  const own =
    existing.find((each) => exports[each.name] === exports[name]) ??
    existing.find((each) => !(each.name in exports) && !isTaken(each.path));
  if (own) return own.path;
  const extension = extname(file);
  const isCommonJs =
    extension === '.cjs' || (/^\.jsx?$/.test(extension) && !/^(import|export)\b/m.test(readFileSync(file, 'utf8')));
  const pathWith = (part: string) =>
    `${file.slice(0, -extension.length)}${part}.versions${isCommonJs ? '.mjs' : extension.replace(/x$/, '')}`;
  const path = existsSync(pathWith('')) || isTaken(pathWith('')) ? pathWith(`.${name}`) : pathWith('');
  if (existsSync(path)) throw damagedError(shown(path), `it lacks the line "// Machine: ./${basename(file)}#${name}"`);
  return path;
}

/** The top-level fields of the context whose type is `any` or has functions. */
function uncomparedFieldsOf({ types }: MachineVersion): string[] {
  const context = fieldOf(types, 'context');
  const isOpaque = (type: StoredType): boolean => {
    const own = presentOf(type);
    return (
      own.kind === 'any' ||
      own.kind === 'object' ||
      (own.kind === 'list' && own.parts.some((item) => item.kind === 'any'))
    );
  };
  return [...(context?.kind === 'fields' ? context.fields : [])].flatMap(([name, type]) =>
    isOpaque(type) ? name : [],
  );
}
