import { existsSync } from 'node:fs';
import { join, parse, relative, resolve } from 'node:path';
import { isEsModule, loadCompanion, withDomIfNeeded } from '@synod/files/internal/modules';
import { SynodError } from '@synod/protocol';
import type { ModuleExports } from '@synod/testgen/internal';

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

/** What the machine's module and its file of cases may export for a check. */
export const SETTING_EXPORTS = ['properties', 'cases', 'check'] as const;

interface LoadedCasesFile {
  /** If the machine has no file, the path for a new one. */
  readonly casesFile: CasesFile;
  readonly exports: ModuleExports;
}

/**
 * Loads the first of a machine's files.
 * @throws SynodError `CHECK_OPTIONS` if it exports nothing that a check uses.
 */
export async function loadCasesFile(module: string, name: string, isOnly: boolean): Promise<LoadedCasesFile> {
  const paths = candidatesOf(module, name, isOnly);
  const path = paths.find((each) => existsSync(each));
  if (path === undefined) return { casesFile: { path: paths[0] as string, exists: false }, exports: {} };
  const exports = await withDomIfNeeded(resolve(path), () => loadCompanion(resolve(path)));
  if (SETTING_EXPORTS.some((each) => exports[each] !== undefined))
    return { casesFile: { path, exists: true }, exports };
  throw new SynodError(
    'CHECK_OPTIONS',
    `${path} exports no "cases", "properties" or "check"; add one, or rename the file.`,
  );
}

/** Says which file has a machine's cases, or why a file beside its module is not used. */
export function notesOnCases(source: {
  readonly casesFile?: CasesFile | undefined;
  readonly fromFile?: readonly string[] | undefined;
  readonly subjects: { readonly module: string; readonly name: string };
}): readonly string[] {
  const { casesFile, fromFile = [], subjects } = source;
  if (casesFile?.exists && fromFile.length > 0) {
    const what = fromFile.map((each) => (each === 'check' ? 'options' : each)).join(' and ');
    return [`The ${what} come from ${casesFile.path}.`];
  }
  const path = candidatesOf(subjects.module, subjects.name, true).find((each) => existsSync(each));
  const why = casesFile ? `the file of this machine is ${casesFile.path}` : 'other cases take precedence';
  return path === undefined ? [] : [`${path} is not used, because ${why}.`];
}
