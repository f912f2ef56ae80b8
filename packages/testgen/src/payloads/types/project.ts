import { type FileSystemCallbacks, serverFS } from 'typescript/fs';
import type { API, ParsedCommandLine, Program } from 'typescript/sync';
import { Configs, optionsFor } from './config.ts';
import { Observations } from './observations.ts';

type Compiler = typeof import('typescript/sync');

/** The compiler parses a file once, as long as a program has it. Each open program costs memory. */
const MAX_PROGRAMS = 4;

/** The programs of one compiler. It does not notice changes to files. */
export class TypeScriptPrograms {
  readonly observations = new Observations();
  readonly #compiler: Compiler;
  readonly #api: API;
  readonly #configs: Configs;
  readonly #expected: readonly string[];
  /** The open programs by their files and options. The last one was used last. */
  readonly #open = new Map<string, Program>();
  readonly #global = new Map<string, boolean>();

  /** The `expected` modules of a project share a program, which resolves XState's types once. */
  constructor(compiler: Compiler, expected: readonly string[] = []) {
    this.#compiler = compiler;
    this.#api = new compiler.API({ cwd: process.cwd(), fs: observedFileSystem(this.observations) });
    this.#configs = new Configs(this.#api, this.observations);
    this.#expected = expected;
  }

  /** Returns a program with a module and `more`, their imports, and the project's files that declare global types. */
  of(file: string, more: readonly string[] = []): Program {
    const config = this.#configs.of(file);
    const options = this.#optionsFor(file, config);
    const ambient = (config?.fileNames ?? []).filter(
      (name) => /\.d\.[cm]?ts$/.test(name) || (/\.[cm]?tsx?$/.test(name) && this.#mayDeclareGlobals(name)),
    );
    const own = this.#program([...ambient, file, ...more], options, config);
    const group = this.#expected.filter((each) => this.#configs.of(each) === config);
    if (!group.includes(file) || more.length > 0) return own;
    const shared = this.#program([...ambient, ...group], options, config);
    return this.#canReplace(shared, own) ? shared : own;
  }

  /** Returns a program with all files of a module's project, and `more`. Any may import a package with global types. */
  ofProject(file: string, more: readonly string[] = []): Program {
    const config = this.#configs.of(file);
    const options = this.#optionsFor(file, config);
    return this.#program([...(config?.fileNames ?? []), file, ...more], { types: ['*'], ...options }, config);
  }

  close(): void {
    this.#api.close();
  }

  #optionsFor(file: string, config: ParsedCommandLine | undefined): ParsedCommandLine['options'] {
    const version = this.observations.observe('typeScriptVersion', file) ?? 6;
    return optionsFor(this.#compiler, Number.parseInt(String(version), 10), config?.options);
  }

  /** Whether a larger program gives the same types. The order of files decides the order of a union's members. */
  #canReplace(shared: Program, own: Program): boolean {
    const names = new Set(own.getSourceFileNames());
    const seen = shared.getSourceFileNames().filter((name) => names.has(name) || this.#mayDeclareGlobals(name));
    return seen.join('\n') === [...names].join('\n');
  }

  #mayDeclareGlobals(file: string): boolean {
    if (!this.#global.has(file) && !file.endsWith('.json'))
      this.#global.set(file, !this.observations.observe('hasOnlyLocalTypes', file));
    return this.#global.get(file) === true;
  }

  #program(
    files: readonly string[],
    options: ParsedCommandLine['options'],
    config: ParsedCommandLine | undefined,
  ): Program {
    const roots = [...new Set(files)];
    const key = JSON.stringify([roots, options]);
    const references = { projectReferences: [...(config?.projectReferences ?? [])] };
    const program = this.#open.get(key) ?? this.#api.createProgram(roots, options, references);
    this.#open.delete(key);
    this.#open.set(key, program);
    for (const [oldKey, old] of [...this.#open].slice(0, -MAX_PROGRAMS)) {
      this.#open.delete(oldKey);
      old.dispose();
    }
    return program;
  }
}

/** Notes each access of the compiler before it happens, so that a later change cannot go unnoticed. */
function observedFileSystem(observations: Observations): FileSystemCallbacks {
  const noting =
    (probe: Parameters<Observations['observe']>[0]) =>
    (path: string): typeof serverFS.useOS => {
      observations.observe(probe, path);
      return serverFS.useOS;
    };
  return {
    directoryExists: noting('kind'),
    fileExists: noting('kind'),
    stat: noting('kind'),
    getAccessibleEntries: noting('entries'),
    readFile: noting('content'),
    realpath: noting('realPath'),
    writeFile: serverFS.useOS,
    removeFile: serverFS.useOS,
  };
}
