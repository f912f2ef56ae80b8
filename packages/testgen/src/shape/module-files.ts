import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { readSourceFiles } from '../load/project/source-files.ts';

// Finds modules of versions. `synod check` asks this for every app, so it does not load the compiler.

export const MACHINE_LINE = /^\/\/ Machine: (.+?)#(.+?)\r?$/m;

const MODULE_NAME = /\.versions\.[cm]?[jt]s$/;

export const isModuleName = (path: string): boolean => MODULE_NAME.test(path);

/** The modules of versions below a folder. A file of the app that only has such a name is none. */
export const modulesBelow = (folder: string): string[] =>
  readSourceFiles(folder).files.flatMap(({ path, code }) =>
    isModuleName(path) && MACHINE_LINE.test(code) ? path : [],
  );

/** The modules of versions for the machines in `file`, such as `order.versions.ts` for `order.ts`. */
export function modulesBeside(file: string): string[] {
  const folder = dirname(file);
  const isOwn = (path: string) => MACHINE_LINE.exec(readFileSync(path, 'utf8'))?.[1] === `./${basename(file)}`;
  return (existsSync(folder) ? readdirSync(folder) : [])
    .filter(isModuleName)
    .map((name) => join(folder, name))
    .filter(isOwn);
}
