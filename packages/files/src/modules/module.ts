import { readFileSync, statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { runInThisContext } from 'node:vm';
import { isSynodError, SynodError } from '@synod/protocol';
import { isPlainObject } from '@synod/protocol/internal/values';
import { noteInput } from '../inputs.ts';
import { readAliases } from './aliases.ts';
import { asApp, evaluateCompiled, importAliased, importCompiled, isLoadingApp } from './compiler.ts';
import { isDomInstalled } from './dom.ts';
import { isLibrary, moduleLoadError, originOf } from './failure.ts';
import { type ExportReference, referenceOf } from './reference.ts';

export type ModuleExports = Readonly<Record<string, unknown>>;

const TYPESCRIPT = /\.[cm]?tsx?$|\.jsx$/;

/**
 * Loads a module and returns its exports. Node loads plain JavaScript itself.
 * Anything else is compiled on the fly, on every version of Node, together with its imports and without type checks.
 * @throws SynodError `MODULE_NOT_FOUND` where there is no such file, or none that it imports; `MODULE_INVALID` where it
 * is no JavaScript or TypeScript; `MODULE_THREW` where it throws as it is loaded.
 */
export async function loadModule(file: string): Promise<ModuleExports> {
  try {
    return await loadWithKnownAliases(file);
  } catch (error) {
    const lacksImport = isSynodError(error, 'MODULE_NOT_FOUND') && isFile(file);
    if (lacksImport && (await readAliases(file, importCompiled))) return loadWithKnownAliases(file);
    throw error;
  }
}

/** As `loadModule`, but runs no configuration. */
export async function loadWithKnownAliases(file: string): Promise<ModuleExports> {
  if (!isFile(file)) throw new SynodError('MODULE_NOT_FOUND', `${file} does not exist; give the path of a module.`);
  noteInput(file);
  try {
    return exportsOf(await (TYPESCRIPT.test(file) ? importCompiled(file) : (importAliased(file) ?? native(file))));
  } catch (cause) {
    throw moduleLoadError(file, cause);
  }
}

/**
 * Runs a module again, and returns its exports together with a top-level variable, or a field of one: `machines.door`.
 * @throws SynodError as `loadModule`.
 */
export async function loadWithVariable(file: string, path: string): Promise<ModuleExports> {
  const source = `${readFileSync(file, 'utf8')}\n;module.exports = { ...module.exports, ${JSON.stringify(path)}: ${path} };`;
  try {
    return exportsOf(await asApp(() => evaluateCompiled(file, source)));
  } catch (cause) {
    throw moduleLoadError(file, cause);
  }
}

/**
 * Loads the export that `FILE#NAME` names; `default` if there is no name.
 * @throws SynodError as `loadModule`, and `EXPORT_NOT_FOUND`.
 */
export async function loadExport(text: string): Promise<unknown> {
  const { file, name } = referenceOf(text);
  return exportOf(await loadModule(file), { file, name: name ?? 'default' });
}

/** @throws SynodError `EXPORT_NOT_FOUND`. */
export function exportOf(all: ModuleExports, { file, name = 'default' }: ExportReference): unknown {
  if (Object.hasOwn(all, name)) return all[name];
  const others = Object.keys(all).join(', ');
  throw new SynodError(
    'EXPORT_NOT_FOUND',
    `${file} has no export "${name}"; ${others === '' ? 'it exports nothing' : `it has ${others}`}.`,
  );
}

/**
 * Node's error codes for JavaScript that needs a bundler: JSX, style sheets, or paths without an extension.
 * No code has run yet.
 */
const FOR_BUNDLERS = [
  'ERR_UNKNOWN_FILE_EXTENSION',
  'ERR_MODULE_NOT_FOUND',
  'ERR_UNSUPPORTED_DIR_IMPORT',
  'ERR_IMPORT_ATTRIBUTE_MISSING',
  'ERR_IMPORT_ASSERTION_TYPE_MISSING',
];

async function native(file: string): Promise<object> {
  try {
    return await import(pathToFileURL(file).href);
  } catch (cause) {
    const { code, name } = (cause ?? {}) as { readonly code?: string; readonly name?: string };
    if (name === 'SyntaxError' || FOR_BUNDLERS.includes(code ?? '')) return importCompiled(file);
    // Node remembers that a module threw, even if the global that it lacked has been defined since.
    if (name === 'ReferenceError' && isDomInstalled()) return importCompiled(file);
    // Only compiled code can get a stand-in for a package or a global.
    const origin = originOf(cause);
    if (isLoadingApp() && (name === 'ReferenceError' || !origin || isLibrary(origin))) return importCompiled(file);
    throw cause;
  }
}

/** Returns the exports of an ES module or a CommonJS module by name. */
function exportsOf(loaded: object): ModuleExports {
  // `module.exports = machine`, or `export = machine` in TypeScript.
  if (!isNamespace(loaded)) return { default: (loaded as ModuleExports).default ?? loaded };
  const all = { ...loaded } as Record<string, unknown>;
  const whole = all.default;
  delete all['module.exports'];
  delete all.__esModule;
  // A CommonJS module exposes its exports both by name and as properties of `default`.
  if (typeof whole !== 'object' || whole === null || !('__esModule' in whole)) return all;
  return { ...all, ...(whole as ModuleExports) };
}

/** Bun's module namespaces have their own prototype, so only their tag identifies them. */
const isNamespace = (loaded: object): boolean =>
  Object.prototype.toString.call(loaded) === '[object Module]' ||
  isPlainObject(loaded) ||
  // Under Jest, Node creates a module's exports in another context.
  Object.getPrototypeOf(loaded ?? 0) === runInThisContext('Object.prototype');

const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
