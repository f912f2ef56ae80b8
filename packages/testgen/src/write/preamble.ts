import { type FileSyntax, isEsModule, ownXStateSpecifier, syntaxOfFile } from '@synod/files/internal/modules';
import { isIdentifier, stringLiteral } from '@synod/protocol/internal/values';
import { formatImports, type ImportClause, importing } from './imports.ts';
import type { ExportedOptions, FileOptions, MachineImport } from './options.ts';
import { RUNNER_SYNTAX } from './runners.ts';
import type { TestSourceWriter } from './steps.ts';

/** The names that a generated file may declare or import for itself. Its constants end in a digit. */
const TAKEN =
  /^(default|adapter|system|forModel|args|loading|play|describe|it|test|vi|input|start|actor|instance|machineAdapter|toMachine|credential|.*\d)$/;

/** The code between the header of a generated file and its tests, which defines `adapter`. */
export class FilePreamble {
  /** The names to import from `synod/testgen/play`, from `synod/testgen/load`, and from the runner. */
  readonly fromPlay: string[] = [];
  readonly fromLoad: string[] = [];
  readonly fromRunner: string[] = [];
  readonly imports: ImportClause[] = [];
  readonly statements: string[] = [];
  /** A module to import before all others. */
  setup: string | undefined;
  /** A remark on settings that the runner's configuration needs. */
  note: string | undefined;
  readonly #options: FileOptions;
  readonly #source: TestSourceWriter;
  readonly #syntax: FileSyntax;
  /** The constants that the tests get from the promise `loading`. */
  readonly #awaited = new Set<string>();

  /** With `machineName`, the code defines the machine under that name, instead of `adapter`. */
  constructor(options: FileOptions, source: TestSourceWriter, machineName?: string) {
    this.#options = options;
    this.setup = options.setup;
    this.#source = source;
    this.#syntax = syntaxOfFile(options.file);
    if (!machineName) this.fromPlay.push('play');
    if (machineName) this.statements.push(`const ${machineName} = ${this.#machine()};`);
    else if (options.adapter) this.#customAdapter(options.adapter);
    else this.#adapt(this.#machine() + (options.role === undefined ? '' : ', { hosted: true }'));
  }

  /** Formats the imports and statements. `names` are the functions of the runner that the tests call. */
  format(names: readonly string[], types: readonly string[] = []): string {
    const { module } = RUNNER_SYNTAX[this.#options.runner ?? 'vitest'];
    const ofRunner = new Set([...names.map((name) => name.replace(/\..*/, '')), ...this.fromRunner]);
    const imports = [
      ...[...ofRunner].map((name) => ({ from: module, text: `{ ${name} }` })),
      ...this.fromLoad.map((name) => ({ from: '@synod/testgen/load', text: `{ ${name} }` })),
      ...this.imports,
    ];
    // Node needs the real name of a file, which `tsc` accepts in an import without names.
    const spelt = (path: string) => (this.#options.runner === 'node' ? path : this.#syntax.specifierOf(path));
    const setup = this.setup === undefined ? [] : [`import ${stringLiteral(spelt(this.setup))};`];
    const head = [...setup, formatImports('play', types, this.fromPlay, imports, this.#source, this.#syntax)];
    if (this.#awaited.size === 0) return [...head, ...this.statements].join('\n');
    const isMock = (text: string) => /\n(vi|jest)\.mock\(/.test(text);
    const body = [...this.statements.filter((text) => !isMock(text)), `return { ${[...this.#awaited].join(', ')} };`];
    const loading = `const loading = (async () => {\n${body.join('\n').replaceAll(/^(?=.)/gm, '  ')}\n})();\n`;
    return [...head, ...this.statements.filter(isMock), loading].join('\n');
  }

  /**
   * Returns the expression by which a test reads a constant of the statements.
   * In CommonJS, those that wait run in a function.
   */
  use(name: string): string {
    if (!this.#syntax.isCommonJs || !this.statements.some((text) => /\bawait /.test(text))) return name;
    this.#awaited.add(name);
    return `(await loading).${name}`;
  }

  /** Formats a statement with an `import()`. */
  importing(module: string, format: (specifier: string) => string): string {
    return importing(module, this.#syntax, format, true);
  }

  /** Returns an expression for the URL of a path that is relative to the file. */
  url(path: string): string {
    if (!this.#syntax.isCommonJs) return `new URL(${stringLiteral(path)}, import.meta.url)`;
    if (!this.imports.some(({ from }) => from === 'node:url'))
      this.#import('node:url', 'pathToFileURL', 'pathToFileURL');
    return `new URL(${stringLiteral(path)}, pathToFileURL(__filename))`;
  }

  /** Defines `credential`, by which the tests read the cases. Returns the expression for it. */
  defineCredential({ check, cases }: ExportedOptions): string {
    const lists = [check && `Object(${this.#load(check, 'check')}).cases`, cases && this.#load(cases, 'cases')];
    return this.defineCredentialOf(check && cases ? `{ ...${lists[0]}, ...Object(cases) }` : lists[0] || 'cases');
  }

  /** As `defineCredential`, with the source of the arguments of `credentialsOf`. */
  defineCredentialOf(args: string): string {
    this.statements.push(`const credential = ${this.#call('credentialsOf', args)};\n`);
    return this.use('credential');
  }

  /** Defines `local` by Synod's loader, which reads JSON with comments, and modules that a runner may refuse. */
  loadCases({ module, name }: Pick<MachineImport, 'module' | 'name'>, local = 'cases'): void {
    const url = this.url(isJsonFile(module) ? module : `${module}#${name}`);
    this.statements.push(`const ${local} = await ${this.#call('loadCases', url, this.fromLoad)};\n`);
  }

  /** Defines `local` as an export. The runner imports the machine's module only if it does so for the machine. */
  #load(from: Pick<MachineImport, 'module' | 'name'>, local: string): string {
    const { module, needsDom, inVirtualTime } = this.#options;
    const isOwn = from.module === module;
    const isImported = isOwn
      ? this.imports.some((each) => each.from === module)
      : !needsDom && !inVirtualTime && !needsLoader({ ...this.#options, ...from, isLocal: false });
    if (!isImported) this.loadCases(from, local);
    else {
      // Formatters sort the names of an import.
      const later = this.imports.filter((each) => each.from === from.module && each.text > `{ ${from.name}`);
      this.#import(from.module, from.name, local);
      for (const each of later) this.imports.push(...this.imports.splice(this.imports.indexOf(each), 1));
    }
    return local;
  }

  #customAdapter({ module, name }: NonNullable<FileOptions['adapter']>): void {
    const { model, oldXStateImports } = this.#options;
    // The adapter may import the machine's module, which would then keep the old XState.
    const loaded = model === 'import' && oldXStateImports?.length ? this.#machine() : undefined;
    const local = model ? 'system' : 'adapter';
    if (this.#options.runner === 'node' && !/\.[cm]?js$/i.test(module))
      this.statements.push(
        `const ${local} = await ${this.#call('loadAdapter', this.url(`${module}#${name}`), this.fromLoad)};\n`,
      );
    else this.#import(module, name, local);
    if (!model) return;
    const tied = model === 'import' ? (loaded ?? this.#machine()) : this.#source.setting(model, 'states', 0, 35);
    this.statements.push(`const adapter = ${this.#call('forModel', `system, ${tied}`)};\n`);
  }

  #adapt(machine: string): void {
    this.statements.push(
      '// To run these tests against a class, a service or a page, generate them with --adapter.',
      `const adapter = ${this.#call('machineAdapter', machine)};\n`,
    );
  }

  #call(helper: string, args: string, from = this.fromPlay): string {
    from.push(helper);
    return `${helper}(${args})`;
  }

  #import(from: string, name: string, local: string): void {
    const named = name === local ? name : `${isIdentifier(name) ? name : stringLiteral(name)} as ${local}`;
    this.imports.push({ from, text: name === 'default' ? local : `{ ${named} }` });
  }

  /** Adds the code that loads the machine's module. Returns the expression for the machine. */
  #machine(): string {
    const { module, name, recipe, needsDom, role } = this.#options;
    if (role !== undefined) {
      this.#import(module, 'specification', 'specification');
      return this.#call('machineOf', `specification, ${stringLiteral(role)}`);
    }
    if (needsDom) this.statements.push(`await ${this.#call('installDom', this.url(module), this.fromLoad)};\n`);
    const isReplaced = needsReplacements(this.#options);
    if (this.setup !== undefined && (needsDom || isReplaced)) {
      this.statements.push(
        isReplaced
          ? `await ${this.#call('loadSetup', this.url(this.setup), this.fromLoad)};\n`
          : this.importing(this.setup, (path) => `await import(${path});\n`),
      );
      this.setup = undefined;
    }
    const args = recipe?.args && (recipe.args.length === 0 ? '[]' : 'args');
    if (args === 'args') this.statements.push(`const args = ${this.#source.setting(recipe?.args, args, 0, 12)};\n`);
    if (needsLoader(this.#options)) {
      const given = `${this.url(`${module}#${name}`)}${args ? `, ${args}` : ''}`;
      this.statements.push(`const { machine } = await ${this.#call('loadMachine', given, this.fromLoad)};\n`);
      return 'machine';
    }
    const local = this.#export();
    const made = args ? `${recipe?.isAsync ? 'await ' : ''}${this.#call('callFactory', `${local}, ${args}`)}` : local;
    // The types of an old XState do not fit those of Synod's.
    return recipe || this.#options.oldXStateImports?.length ? this.#call('toMachine', made) : made;
  }

  /** Lets the runner import the machine's module. Returns the local name of the export. */
  #export(): string {
    const { module, name, inVirtualTime, needsDom, runner = 'vitest', empty = [], tsconfigs = [] } = this.#options;
    if (tsconfigs.length > 0 && runner in PATH_SETTINGS)
      this.note = `Imports follow ${tsconfigs.join(' and ')}. ${PATH_SETTINGS[runner]}`;
    if (runner === 'vitest' && empty.length > 0) {
      this.fromRunner.push('vi');
      const mocks = empty.map((path) => `vi.mock(${stringLiteral(path)}, () => ({ default: '' }));\n`);
      this.statements.push(`// Empty in these tests, whatever a bundler makes of them.\n${mocks.join('')}`);
    }
    if (this.#options.lacksGlobals)
      this.statements.push(
        "// The module needs globals that Node lacks. Jest's environment or --setup must define them.\n",
      );
    this.#mockPackages();
    this.#mockXState();
    const local = TAKEN.test(name) ? 'machine' : name;
    if (inVirtualTime) this.statements.push('// The module uses dates, the clock or random numbers as it is loaded.');
    if (inVirtualTime || needsDom) {
      const load = (path: string) => this.#call('inVirtualTime', `() => import(${path})`);
      const named = name === local ? name : `${name}: ${local}`;
      this.statements.push(this.importing(module, (path) => `const { ${named} } = await ${load(path)};\n`));
    } else this.#import(module, name, local);
    return local;
  }

  /** Gives Jest the XState that Synod imports. */
  #mockXState(): void {
    const { oldXStateImports = [] } = this.#options;
    if (oldXStateImports.length === 0) return;
    this.fromRunner.push('jest');
    const mocks = oldXStateImports.flatMap((name) => [
      `jest.mock(${stringLiteral(name)}, () => {`,
      "  const synod = require('node:module').createRequire(require.resolve('@synod/testgen/play'));",
      `  return jest.requireActual(synod.resolve(${stringLiteral(ownXStateSpecifier(name))}));`,
      '});',
    ]);
    this.statements.push(
      `// The installed XState is older than 5.19, so these tests use Synod's.\n${mocks.join('\n')}\n`,
    );
  }

  /** Gives Jest the stand-ins. It moves these calls above the imports. */
  #mockPackages(): void {
    const { standIns = [] } = this.#options;
    if (standIns.length === 0) return;
    this.fromRunner.push('jest');
    const play = "Object(jest.requireActual('@synod/testgen/play'))";
    const mocks = standIns
      .map((name) => stringLiteral(name))
      .map((name) => `jest.mock(${name}, () => ${play}.packageStandIn(${name}), { virtual: true });\n`);
    this.statements.push(`// Node cannot load these packages.\n${mocks.join('')}`);
  }
}

export const isJsonFile = (module: string): boolean => /\.jsonc?$/i.test(module);

const PATH_SETTINGS: Readonly<Record<string, string>> = {
  vitest: 'Vitest must know them, too: with resolve.alias, or resolve.tsconfigPaths of Vite 8.',
  jest: 'Jest must know them, too: with moduleNameMapper.',
};

/**
 * Whether the runner may be unable to import the machine: a variable, JSON with comments, CommonJS in TypeScript,
 * or code for a bundler.
 */
function needsLoader(options: FileOptions): boolean {
  const { module, runner, isLocal } = options;
  return (
    isLocal ||
    /\.(cts|jsonc?)$/i.test(module) ||
    (runner === 'node' && /^[./]/.test(module)) ||
    needsReplacements(options)
  );
}

/** Whether the app needs stand-ins, aliases or XState from Synod's loader. Jest cannot run that as CommonJS. */
export function needsReplacements(options: Omit<FileOptions, 'cases'>): boolean {
  const { runner = 'vitest', file = 'test.js', standIns = [], aliasedBy = [], lacksGlobals } = options;
  if (runner === 'jest' && !isEsModule(file)) return false;
  if (options.oldXStateImports?.length) return true;
  return lacksGlobals || standIns.length > 0 || aliasedBy.some((each) => each !== runner);
}
