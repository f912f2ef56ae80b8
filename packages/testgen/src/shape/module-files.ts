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

/** The modules of versions in a folder, each with the path of its machine's module from there. */
const modulesIn = (folder: string) =>
  (existsSync(folder) ? readdirSync(folder) : [])
    .filter(isModuleName)
    .map((name) => join(folder, name))
    .map((path) => ({ path, specifier: MACHINE_LINE.exec(readFileSync(path, 'utf8'))?.[1] }));

/** The modules of versions in a folder whose machine's module has been renamed, moved or deleted. */
export const orphansIn = (folder: string): string[] =>
  modulesIn(folder).flatMap(({ path, specifier }) => (specifier && !existsSync(join(folder, specifier)) ? path : []));

/** The modules of versions for the machines in `file`, such as `order.versions.ts` for `order.ts`. */
export const modulesBeside = (file: string): string[] =>
  modulesIn(dirname(file)).flatMap(({ path, specifier }) => (specifier === `./${basename(file)}` ? path : []));
