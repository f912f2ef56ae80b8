import { createRequire } from 'node:module';
import { markForReload, recordOf, replacePackageOf } from './app-imports.ts';
import { forgetCompiled } from './compiler.ts';
import { mayNeedDom, missingGlobalOf } from './dom.ts';
import { framesOf, isLibrary } from './failure.ts';

/** The globals that test runners give to mocks, and that Metro gives to an app. */
const GLOBALS_OF_TOOLS = ['jest', 'vi', '__DEV__'];

const isOfBrowsers = (name: string): boolean =>
  !(name in globalThis) && Object.hasOwn(createRequire(import.meta.url)('globals').browser, name);

/**
 * Gives a stand-in to the module that lacked a global while `file` was loaded. If a package lacked it, the package is
 * replaced, because values cannot be followed through its code. Returns whether the stand-in is new.
 */
export function replaceMissingGlobal(file: string, error: unknown): boolean {
  const name = missingGlobalOf(error);
  if (!name || !(error instanceof Error)) return false;
  if (!GLOBALS_OF_TOOLS.includes(name) && (mayNeedDom(file, error) || !isOfBrowsers(name))) return false;
  const paths = framesOf(error).map(({ path }) => path);
  const index = paths.findIndex((path) => !isLibrary(path));
  const own = paths[index];
  const called = paths[index - 1];
  if (!own || !(called ? replacePackageOf(called, error) : replaceGlobalIn(own, name))) return false;
  forgetCompiled(markForReload(own));
  return true;
}

function replaceGlobalIn(file: string, name: string): boolean {
  const { standIns } = recordOf(file);
  if (standIns.has(name)) return false;
  standIns.set(name, { name, reason: 'Node lacks this global', isGlobal: true });
  return true;
}
