import { existsSync } from 'node:fs';
import { join, parse, relative } from 'node:path';
import { isEsModule } from '@synod/files/internal/modules';
import { isSynodError } from '@synod/protocol';
import type { PayloadOptions } from '@synod/testgen';
import { loadCases } from '@synod/testgen/load';

const EXTENSIONS = ['.ts', '.mts', '.js', '.mjs'];

/** The file of cases beside a machine's module. */
export interface CasesFile {
  /** The path from the working directory. */
  readonly path: string;
  readonly exists: boolean;
}

/** Lists the paths that a file of cases may have, such as `order.synod-cases.ts` or `order.cart.synod-cases.ts`. */
export function casesPathsOf(module: string, machine?: string): readonly string[] {
  const { dir, name, ext } = parse(module);
  const own = /^\.[cm]?ts/.test(ext) ? '.ts' : /^\.jsx?$/.test(ext) && isEsModule(module) ? '.js' : '.mjs';
  const stem = machine === undefined ? name : `${name}.${machine}`;
  return [...new Set([own, ...EXTENSIONS])].map((each) => join(dir, `${stem}.synod-cases${each}`));
}

/** Only the file of a module's only machine needs no name. */
const candidatesOf = (module: string, name: string, isOnly: boolean): readonly string[] =>
  [...(isOnly ? casesPathsOf(module) : []), ...casesPathsOf(module, name)].map((path) => relative('', path));

interface LoadedCasesFile {
  /** Absent if a file that exports no cases has the path. */
  readonly casesFile?: CasesFile;
  readonly cases?: PayloadOptions;
  /** The files that are named like the cases, but export none. */
  readonly filesWithoutCases: readonly string[];
}

/** Loads the first of a machine's files that exports cases. If it has no file, returns the path for a new one. */
export async function loadCasesFile(module: string, name: string, isOnly: boolean): Promise<LoadedCasesFile> {
  const paths = candidatesOf(module, name, isOnly);
  const filesWithoutCases: string[] = [];
  for (const path of paths.filter((each) => existsSync(each))) {
    try {
      return { casesFile: { path, exists: true }, cases: await loadCases(`${path}#cases`), filesWithoutCases };
    } catch (error) {
      if (!isSynodError(error, 'EXPORT_NOT_FOUND')) throw error;
      filesWithoutCases.push(path);
    }
  }
  if (filesWithoutCases.length > 0) return { filesWithoutCases };
  return { casesFile: { path: paths[0] as string, exists: false }, filesWithoutCases };
}

/** Says which file has a machine's cases, or why a file beside its module is not used. */
export function notesOnCases(source: {
  readonly casesFile?: CasesFile | undefined;
  readonly filesWithoutCases?: readonly string[] | undefined;
  readonly subjects: { readonly module: string; readonly name: string };
}): readonly string[] {
  const { casesFile, filesWithoutCases = [], subjects } = source;
  const warnings = filesWithoutCases.map((path) => `Warning: ${path} is not used, because it has no export "cases".`);
  if (casesFile?.exists) return [...warnings, `The cases come from ${casesFile.path}.`];
  if (warnings.length > 0) return warnings;
  const path = candidatesOf(subjects.module, subjects.name, true).find((each) => existsSync(each));
  const why = casesFile ? `the file of this machine is ${casesFile.path}` : 'other cases take precedence';
  return path === undefined ? [] : [`${path} is not used, because ${why}.`];
}
