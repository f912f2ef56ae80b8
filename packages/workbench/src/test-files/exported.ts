import { referenceOf } from '@synod/files/internal/modules';
import { isPlainObject } from '@synod/protocol/internal/values';
import type { AppOptions } from '@synod/testgen';
import type { ExportedOptions, SavedRun } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import type { MachineSource } from '../load/machine-source.ts';
import { importPath, relativeImportOf } from './format.ts';

/** Says where the test file `out` finds the options of a run. `given` has the flags of the command that found it. */
export function exportedOptionsOf(
  source: Pick<MachineSource, 'subjects' | 'beside' | 'casesFile' | 'fromFile'> & { readonly options: AppOptions },
  given: Pick<SavedRun, 'properties' | 'cases'> & { readonly command: string },
  out: string | undefined,
): ExportedOptions {
  const { subjects, beside, casesFile, fromFile = [], options } = source;
  const { module } = relativeImportOf(subjects, out);
  const exported: Record<string, { module: string; name: string }> = {};
  const ignoresCases = Object.keys(asRecord(beside.cases)).some((key) => !(key in asRecord(options.cases)));
  const originOf = (name: string) => ({
    module: casesFile && fromFile.includes(name) ? importPath(casesFile.path, out) : module,
    name,
  });
  if (given.command !== 'generate' && isPlainObject(beside.check)) exported.check = originOf('check');
  for (const key of ['properties', 'cases'] as const) {
    const named = given[key] === undefined ? undefined : referenceOf(given[key]);
    if (named) exported[key] = { module: importPath(named.file, out), name: named.name ?? 'default' };
    else if (beside[key] && !(key === 'cases' && ignoresCases)) exported[key] = originOf(key);
  }
  return exported;
}
