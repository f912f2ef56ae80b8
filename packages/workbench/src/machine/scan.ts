// Finds machines and their files from the syntax alone. No code of the user runs.

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { importedFile, isLibrary, referenceOf } from '@synod/files/internal/modules';
import type { ListedMachine } from '@synod/inspector/internal';
import { unlessThrown } from '@synod/statechart/internal';
import { findMachines, readSourceFiles } from '@synod/testgen/internal';

const MODULE = /\.[cm]?[jt]sx?$/;
/**
 * Matches imports in source text, including those of types and those of a file with a syntax error.
 * A false match only watches one more file.
 */
const IMPORT = /\b(?:from|import|require)\s*(?:\(\s*)?['"]([^'"\n]+)['"]/g;

/** Lists the machines of a folder, a module or `MODULE#EXPORT`, and the paths whose change can change that list. */
export function listMachines(target: string): { machines: readonly ListedMachine[]; paths: readonly string[] } {
  const { file: path, name } = referenceOf(target);
  const file = relative('', path) || '.';
  const found = (name === undefined && unlessThrown(() => findMachines(file).machines)) || [];
  const machines = found.map((each) => ({ ...each, id: each.name ? `${each.file}#${each.name}` : each.file }));
  const distinct = [...new Map(machines.map((each) => [each.id, each])).values()];
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) {
    const loadable = distinct.filter((each) => each.name !== undefined && each.reason === undefined);
    // The loader also knows configs and machines of other modules, and gives the best advice.
    const whole = { id: name === undefined ? file : `${file}#${name}`, file, name };
    return { machines: loadable.length > 0 ? loadable : [whole], paths: [] };
  }
  const files = readSourceFiles(file).files.map((each) => each.path);
  const folders = [...new Set([file, ...files.map(dirname)])];
  return { machines: distinct, paths: [...files, ...folders, ...folders.flatMap(subfoldersOf)] };
}

const subfoldersOf = (folder: string): readonly string[] =>
  (unlessThrown(() => readdirSync(folder, { withFileTypes: true })) ?? [])
    .filter((entry) => entry.isDirectory() && !entry.name.startsWith('.'))
    .map((entry) => join(folder, entry.name));

/** Returns modules together with the project's files that they import, directly or not. */
export function withImports(modules: readonly string[]): readonly string[] {
  const files = new Set(modules);
  for (const file of files) {
    const text = (MODULE.test(file) && unlessThrown(() => readFileSync(file, 'utf8'))) || '';
    for (const [, specifier = ''] of text.matchAll(IMPORT)) {
      const imported = unlessThrown(() => importedFile(specifier, file));
      if (imported !== undefined && !isLibrary(imported)) files.add(imported);
    }
  }
  return [...files];
}
