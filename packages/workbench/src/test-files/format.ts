// The format of a written test file, and the paths of its imports.
import { statSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import { noteInput } from '@synod/files/internal';
import { referenceOf } from '@synod/files/internal/modules';
import { SynodError } from '@synod/protocol';
import { usageError } from '@synod/terminal/options';
import type { FileOptions } from '@synod/testgen';
import type { MachineImport } from '@synod/testgen/internal';

/**
 * The runner, language and adapter of the file.
 * The adapter's module is not loaded, because it may start the system under test.
 */
export function fileFormatOf(
  {
    runner = 'vitest',
    adapter,
    out,
  }: Pick<FileOptions, 'runner'> & { readonly adapter?: string; readonly out?: string },
  flag = '--out',
): Partial<FileOptions> {
  if (out?.endsWith('.cjs')) throw usageError(`A generated file is an ES module; let ${flag} end in .mjs, .js or .ts.`);
  const format = { runner, ...destinationOf(out) };
  if (adapter === undefined) return format;
  const { file, name = 'default' } = referenceOf(adapter);
  if (!statSync(file, { throwIfNoEntry: false })?.isFile())
    throw new SynodError('MODULE_NOT_FOUND', `${file} does not exist; give --adapter the path of a module.`);
  if (!/^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u.test(name))
    throw usageError(`"${name}" is not the name of an export; give --adapter MODULE or MODULE#EXPORT.`);
  noteInput(file);
  return { ...format, adapter: { module: importPath(file, out), name } };
}

/** The path and the language of a generated file. A file on stdout counts as TypeScript in the working directory. */
export const destinationOf = (file = 'generated.test.ts'): Required<Pick<FileOptions, 'file' | 'language'>> => ({
  file,
  language: /\.m?jsx?$/i.test(file) ? 'javascript' : 'typescript',
});

/** The import of a generated file, with a path relative to that file. */
export const relativeImportOf = (subjects: MachineImport, out: string | undefined): MachineImport =>
  isAbsolute(subjects.module) ? { ...subjects, module: importPath(subjects.module, out) } : subjects;

/** The path by which the file `out` imports `file`. */
export function importPath(file: string, out: string | undefined): string {
  const from = out === undefined ? process.cwd() : dirname(resolve(out));
  const path = relative(from, resolve(file)).split(sep).join('/');
  // On Windows, no relative path leads to another drive.
  return path.startsWith('../') || isAbsolute(path) ? path : `./${path}`;
}
