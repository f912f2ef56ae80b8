import { createRequire } from 'node:module';
import { dirname, join, resolve } from 'node:path';
import { unlessThrown } from '@synod/statechart/internal';
import {
  createFilesMatcher,
  createPathsMatcher,
  findTsconfig,
  getTsconfig,
  parseTsconfig,
  type TsConfigResult,
} from 'get-tsconfig';
import { parse } from 'jsonc-parser';
import { readConfig } from './environment.ts';

/** The TypeScript project settings that affect a file's imports. */
export interface TsProject {
  /** Returns the files that an import may resolve to through `paths` and `baseUrl`, the likeliest first. */
  readonly candidates: (specifier: string) => readonly string[];
  /** The path of the project's configuration. */
  readonly tsconfig: string | undefined;
  readonly compilerOptions: TsConfigResult['config']['compilerOptions'];
  /** The package that provides the JSX runtime. Undefined if it is not installed. */
  readonly jsxSource: string | undefined;
}

/** The cache of get-tsconfig. Its keys name the files that the library looks for. */
class ConfigCache extends Map<string, unknown> {
  readonly paths = new Set<string>();

  override get(key: string): unknown {
    const [, sought, read] = /^existsSync:(.*\.json)$|^readFileSync:(.*):utf8$/.exec(key) ?? [];
    const path = sought ?? read;
    if (path !== undefined) this.paths.add(resolve(path));
    // The library would read each file as UTF-8.
    if (read !== undefined && !this.has(key)) this.set(key, readConfig(read));
    return super.get(key);
  }
}

let parsed = new ConfigCache();

const projects = new Map<string, TsProject>();
/** The nearest configuration by folder. */
const nearestConfigs = new Map<string, TsConfigResult | null>();
/** The `candidates` of each configuration. */
const matchers = new Map<TsConfigResult, TsProject['candidates'] | null>();
/** The configurations that each one refers to, by its path. */
const references = new Map<string, ReturnType<typeof referencesOf>>();
/** Whether an import can be resolved, by folder and import. */
const installed = new Map<string, boolean>();

/** Returns the TypeScript project of a file. The working directory has no effect. */
export const tsProjectOf = (file: string): TsProject => remembered(projects, file, readProject);

/** Makes `tsProjectOf` read the configurations again. */
export function forgetTsProjects(): void {
  parsed = new ConfigCache();
  for (const each of [projects, nearestConfigs, matchers, references, installed]) each.clear();
}

/**
 * Lists the configurations of these files and of all earlier ones, with those that they extend or refer to.
 * It includes the missing ones that would apply.
 */
export function tsconfigPathsOf(files: readonly string[]): readonly string[] {
  for (const file of files) unlessThrown(() => tsProjectOf(file));
  return [...parsed.paths];
}

function readProject(file: string): TsProject {
  const tsconfig = tsconfigOf(file);
  const { jsxImportSource = 'react' } = tsconfig?.config.compilerOptions ?? {};
  return {
    tsconfig: tsconfig?.path,
    compilerOptions: tsconfig?.config.compilerOptions,
    candidates: (tsconfig && remembered(matchers, tsconfig, createPathsMatcher)) ?? (() => []),
    jsxSource: isInstalled(`${jsxImportSource}/jsx-runtime`, file) ? jsxImportSource : undefined,
  };
}

function tsconfigOf(file: string): TsConfigResult | undefined {
  try {
    const nearest = remembered(
      nearestConfigs,
      dirname(file),
      (folder) => getTsconfig(folder, 'tsconfig.json', parsed) ?? getTsconfig(folder, 'jsconfig.json', parsed),
    );
    return nearest ? (referenced(nearest, file) ?? nearest) : undefined;
  } catch {
    return unlessThrown(() => ownPathsOf(file));
  }
}

/** Reads the paths of a tsconfig that extends a missing file, such as one that a framework generates. */
function ownPathsOf(file: string): TsConfigResult | undefined {
  const path = findTsconfig(file) ?? findTsconfig(file, 'jsconfig.json');
  if (path === undefined) return undefined;
  const own = parse(readConfig(path)).compilerOptions;
  if (own.baseUrl === undefined && own.paths === undefined) return undefined;
  // The matcher needs a `baseUrl`, which must not resolve other imports.
  const base = own.baseUrl === undefined && { baseUrl: '.', paths: { '*': [], ...own.paths } };
  return { path, config: { compilerOptions: { ...own, ...base } } };
}

/**
 * Finds the referenced tsconfig that includes the file. Vite's templates have one for the app and one for its tools.
 */
const referenced = (tsconfig: TsConfigResult, file: string): TsConfigResult | undefined =>
  remembered(references, tsconfig.path, () => referencesOf(tsconfig))
    // Match JavaScript files as if they were TypeScript. Bundlers apply the tsconfig to them even without `allowJs`.
    .find(({ includes }) => includes(file.replace(/\.([cm]?)jsx?$/, '.$1ts')))?.tsconfig;

const referencesOf = ({ path, config }: TsConfigResult) =>
  (config.references ?? [])
    .map((reference) => join(dirname(path), reference.path))
    .map((place) => (place.endsWith('.json') ? place : join(place, 'tsconfig.json')))
    .map((place) => ({ path: place, config: parseTsconfig(place, parsed as Map<string, string>) }))
    .map((tsconfig) => ({ tsconfig, includes: createFilesMatcher(tsconfig) }));

const isInstalled = (name: string, from: string): boolean =>
  remembered(installed, join(dirname(from), name), () =>
    Boolean(unlessThrown(() => createRequire(from).resolve(name))),
  );

function remembered<K, T>(known: Map<K, T>, key: K, find: (key: K) => T): T {
  if (!known.has(key)) known.set(key, find(key));
  return known.get(key) as T;
}
