import { existsSync } from 'node:fs';
import { join, parse, relative } from 'node:path';
import { isEsModule } from '@synod/files/internal/modules';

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

/** Finds a machine's file, or the path for a new one. Only that of a module's only machine needs no name. */
export function casesFileOf(module: string, name: string, isOnly: boolean): CasesFile {
  const paths = [...(isOnly ? casesPathsOf(module) : []), ...casesPathsOf(module, name)];
  const found = paths.find((each) => existsSync(each));
  return { path: relative('', found ?? (paths[0] as string)), exists: found !== undefined };
}

/** Says which file has a machine's cases, or why a file beside its module is not used. */
export function notesOnCases(source: {
  readonly casesFile?: CasesFile | undefined;
  readonly subjects: { readonly module: string; readonly name: string };
}): readonly string[] {
  const { casesFile, subjects } = source;
  if (casesFile?.exists) return [`The cases come from ${casesFile.path}.`];
  const { path, exists } = casesFileOf(subjects.module, subjects.name, true);
  const why = casesFile ? `the file of this machine is ${casesFile.path}` : 'other cases take precedence';
  return exists ? [`${path} is not used, because ${why}.`] : [];
}
