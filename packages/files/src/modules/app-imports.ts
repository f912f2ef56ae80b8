// The imports of an app's modules pass through here, which replaces an old XState and what Node cannot load.
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { join, normalize } from 'node:path';
import { fileURLToPath } from 'node:url';
import { runInThisContext } from 'node:vm';
import { describeError, packageStandIn, unlessThrown } from '@synod/statechart/internal';
import type { Jiti } from 'jiti';
import { type AliasRunner, aliasesFor } from './aliases.ts';
import { mayNeedDom } from './dom.ts';
import { isLibrary, originOf } from './failure.ts';
import { findsOldXState, importOwnXState, oldXStateVersionOf } from './old-xstate.ts';
import { reexportableStandIn, withReexportedNames } from './reexports.ts';
import { fileOfPath } from './resolve.ts';

/** A package or a global that was replaced. */
export interface StandIn {
  readonly name: string;
  readonly reason: string;
  readonly isGlobal?: boolean;
}

/** The imports of one module of an app. */
export interface ModuleRecord {
  readonly imports: Set<string>;
  /** The stand-ins by the text of their import, or by the name of their global. */
  readonly standIns: Map<string, StandIn>;
  /** The runners whose aliases have changed an import. */
  readonly runners: Set<AliasRunner>;
  /** The installed version for each import that got Synod's XState instead. */
  readonly oldXState: Map<string, string>;
  /** Whether its standard decorators were compiled as experimental ones. */
  lacksDecoratorCompiler?: boolean;
}

const records = new Map<string, ModuleRecord>();
/** The packages that have failed, by their file. A second import of one could return half of its exports. */
const failed = new Map<string, StandIn & { readonly value: object }>();
/** The errors of the packages that lacked a global when they were called, by their folder. */
const failedCalls = new Map<string, Error>();
/** The modules that Node must not load itself, because they need a stand-in. */
const reloaded = new Set<string>();

const installedFolderOf = (file: string): string =>
  /^.*\/node_modules\/(@[^/]+\/)?[^/]+/.exec(file.replaceAll('\\', '/'))?.[0] ?? file;

/** Makes later imports of a file's package give a stand-in. Returns whether that is new. */
export function replacePackageOf(file: string, error: Error): boolean {
  if (failedCalls.has(installedFolderOf(file))) return false;
  failedCalls.set(installedFolderOf(file), error);
  return true;
}

/** Returns a module and all that import it. They are compiled from now on. */
export function markForReload(file: string): ReadonlySet<string> {
  const files = new Set([normalize(file)]);
  for (const each of files) {
    reloaded.add(each);
    for (const [importer, { imports }] of records) if (imports.has(each)) files.add(importer);
  }
  return files;
}

export function forgetAppImports(): void {
  failedCalls.clear();
  reloaded.clear();
  records.clear();
  failed.clear();
}

export function recordOf(file: string): ModuleRecord {
  const record = records.get(normalize(file)) ?? {
    imports: new Set(),
    standIns: new Map(),
    runners: new Set(),
    oldXState: new Map(),
  };
  records.set(normalize(file), record);
  return record;
}

export const hasReplacedXState = (): boolean => [...records.values()].some(({ oldXState }) => oldXState.size > 0);

/** The virtual module that has `importsFor`. */
export const APP_IMPORTS = 'synod:app-imports';

const IS_MAIN_CONTEXT = runInThisContext('Object') === Object;

/** Makes compiled code import through `importsFor`. The code keeps its lines. */
export function withAppImports(code: string, file: string, isAsync = false): string {
  const globals = [...recordOf(file).standIns.values()].filter(({ isGlobal }) => isGlobal).map(({ name }) => name);
  const names = ['require', 'jitiImport', ...globals];
  const given = `require("${APP_IMPORTS}").importsFor(require, __filename, ${JSON.stringify(globals)})`;
  const body = `"use strict";var [${names}] = ${given};${code.replace(/^#!/, '//')}`;
  if (IS_MAIN_CONTEXT) return body;
  // Under Jest, jiti would run the module outside the test's context, with another `Object` and the real clock.
  const parameters = 'exports, require, module, __filename, __dirname, jitiImport, jitiESMResolve';
  const wrapped = `return ${isAsync ? 'async ' : ''}function (${parameters}) {${body}\n}`;
  return `return require("${APP_IMPORTS}").Function(${JSON.stringify(wrapped)})()(...arguments);`;
}

/** Returns a module's `require`, its `import` and its missing globals. `root` loads without a parent's cache. */
export function importsFor(root: Jiti, own: Jiti, file: string, globals: readonly string[]): readonly unknown[] {
  const record = recordOf(file);
  const load = (specifier: string, isAsync: boolean): unknown => {
    const run = (id: string) => (isAsync ? own.import(id) : own(id));
    if (isBuiltin(specifier) || specifier in (own.options.virtualModules ?? {})) return run(specifier);
    const path =
      fileOfPath(own, specifier, file) ??
      unlessThrown(() => (isAsync ? fileURLToPath(own.esmResolve(specifier)) : own.resolve(specifier)));
    if (path !== undefined && !isLibrary(path)) {
      record.imports.add(normalize(path));
      const loaded = compiledForImports(own, path, isAsync, true) ?? run(path);
      return isAsync ? Promise.resolve(loaded).then(withReexportedNames) : withReexportedNames(loaded);
    }
    const oldVersion = path && !/^(\.|\/|#|\w+:)/.test(specifier) && oldXStateVersionOf(path);
    if (oldVersion) {
      record.oldXState.set(specifier, oldVersion);
      return importOwnXState(specifier);
    }
    const name = specifier.replace(/^file:.*\/node_modules\//, '');
    if (NEVER_REPLACED.test(name) || (path === undefined && !isForOtherPlatform(own, specifier)))
      return run(path ?? specifier);
    const key = path ?? specifier;
    const replace = (error?: unknown) => {
      forgetUnfinished(own, isLibrary);
      const origin = originOf(error);
      if (mayNeedDom(file, error) || (path && origin && !isLibrary(origin))) throw error;
      const reason = path ? reasonOf(error) : 'it has no module for Node';
      const standIn = failed.get(key) ?? { name, reason, value: reexportableStandIn(name) };
      failed.set(key, standIn);
      record.standIns.set(specifier, standIn);
      return standIn.value;
    };
    if (path === undefined || failed.has(key)) return replace();
    const failedCall = failedCalls.get(installedFolderOf(path));
    if (failedCall) return replace(failedCall);
    try {
      return isAsync ? root.import(path).catch(replace) : root(path);
    } catch (error) {
      return replace(error);
    }
  };
  return [
    Object.assign((specifier: string) => load(specifier, false), own),
    async (specifier: string) => load(specifier, true),
    ...globals.map(packageStandIn),
  ];
}

/** Machines are made of these packages. The app's own paths are no packages. */
const NEVER_REPLACED = /^(xstate|@?synod|\.{0,2})(\/|$)|^file:/;

/**
 * Whether an import that Node cannot resolve is no mistake: it has a scheme, or names an installed package.
 * For a module that the app's host supplies, only the types are installed.
 */
function isForOtherPlatform(own: Jiti, specifier: string): boolean {
  if (/^(?!node:|data:)[a-z][\w-]+:/.test(specifier)) return true;
  if (!/^(@[^/]+\/)?[^/@]+$/.test(specifier)) return false;
  const manifests = (own.resolve.paths(specifier) ?? []).flatMap((folder) =>
    [specifier, `@types/${specifier}`].map((name) => join(folder, name, 'package.json')),
  );
  return manifests.some((path) => existsSync(path) && isLibrary(realpathSync(path)));
}

function reasonOf(error: unknown): string {
  const [line = ''] = describeError(error).split('\n');
  return line.startsWith('ParseError') ? 'it has syntax that Node cannot read' : line.trim();
}

/** Compiles JavaScript that Node would load without aliases or stand-ins, or with old XState. Otherwise undefined. */
export function compiledForImports(jiti: Jiti, path: string, isAsync: boolean, isOfApp: boolean): unknown {
  if (!/\.[cm]?js$/.test(path) || isLibrary(path)) return undefined;
  const needsReplacements = isOfApp && (reloaded.has(normalize(path)) || findsOldXState(path));
  if (aliasesFor(path).length === 0 && !needsReplacements) return undefined;
  const filename = jiti.resolve(path);
  if (jiti.cache[filename]) return isAsync ? jiti.import(filename) : jiti(filename);
  return jiti.evalModule(readFileSync(path, 'utf8'), { filename, async: isAsync, forceTranspile: true });
}

/** Removes the modules whose loading has failed, which Node would take for a cycle of imports. */
export function forgetUnfinished({ cache }: Jiti, matches: (file: string) => boolean): void {
  for (const [file, module] of Object.entries(cache)) if (!module?.loaded && matches(file)) delete cache[file];
}
