import { existsSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { unlessThrown } from '@synod/statechart/internal';
import type { API, ParsedCommandLine, Program } from 'typescript/sync';

type Compiler = typeof import('typescript/sync');
type Options = ParsedCommandLine['options'];

/** The compiler parses a file once, as long as a program has it. Each open program costs memory. */
const MAX_PROGRAMS = 4;

/** The programs of one compiler. Each module has its own, so that it sees no global types that others import. */
export class TypeScriptPrograms {
  #api: API | undefined;
  readonly #open: { readonly file: string; readonly program: Program }[] = [];

  of(compiler: Compiler, file: string): Program {
    if (this.#open[0]?.file === file) return this.#open[0].program;
    this.#api ??= new compiler.API({ cwd: process.cwd() });
    const program = typeScriptProgramOf(compiler, this.#api, file);
    if (this.#open.unshift({ file, program }) > MAX_PROGRAMS) this.#open.pop()?.program.dispose();
    return program;
  }

  close(): void {
    this.#api?.close();
  }
}

/**
 * Creates a TypeScript program of one module and its imports, using its tsconfig.json.
 * The rest of the project is not read.
 */
function typeScriptProgramOf({ ModuleKind, ModuleResolutionKind }: Compiler, api: API, file: string): Program {
  const config = configOf(api, file);
  // Include the declaration files, which no module imports. They declare `import.meta.env`, for example.
  const ambient = config?.fileNames.filter((name) => /\.d\.[cm]?ts$/.test(name)) ?? [];
  const own = config?.options ?? {};
  return api.createProgram([file, ...ambient], {
    ...own,
    ...pathsOf(own),
    // Bundler resolution finds every module that the other modes find, and more.
    module: ModuleKind.Preserve,
    moduleResolution: ModuleResolutionKind.Bundler,
    allowImportingTsExtensions: true,
    allowJs: true,
    noEmit: true,
    // Without this option, `'a' | null` collapses to `'a'`.
    strictNullChecks: true,
  });
}

/** Converts `baseUrl`, which TypeScript 7 no longer supports, to `paths`. */
function pathsOf(own: Options): Pick<Options, 'paths'> {
  const { baseUrl, paths = {} } = own as Options & { readonly baseUrl?: string };
  if (baseUrl === undefined) return {};
  const whole = Object.entries({ '*': ['*'], ...paths }).map(([name, targets]) => [
    name,
    targets.map((target) => resolve(baseUrl, target)),
  ]);
  return { paths: Object.fromEntries(whole) };
}

/**
 * Finds the tsconfig that includes the file.
 * It follows references, because the root tsconfig of Vite's templates has nothing else.
 */
function configOf(api: API, file: string): ParsedCommandLine | undefined {
  const path = nearest(dirname(file));
  if (path === undefined) return undefined;
  const whole = read(api, path);
  const has = (config: ParsedCommandLine | undefined): boolean =>
    config?.fileNames.some((name) => resolve(name) === file) === true;
  if (!whole || has(whole)) return whole;
  const others = (whole.projectReferences ?? []).map((other) => {
    const at = other.path.endsWith('.json') ? other.path : join(other.path, 'tsconfig.json');
    return read(api, at);
  });
  return others.find(has) ?? whole;
}

/** Returns undefined if the tsconfig is unreadable or extends a missing package. */
const read = (api: API, path: string): ParsedCommandLine | undefined => unlessThrown(() => api.parseConfigFile(path));

function nearest(folder: string): string | undefined {
  const found = ['tsconfig.json', 'jsconfig.json'].map((name) => join(folder, name)).find((path) => existsSync(path));
  if (found !== undefined) return found;
  return dirname(folder) === folder ? undefined : nearest(dirname(folder));
}
