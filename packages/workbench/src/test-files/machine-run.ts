import { referenceOf } from '@synod/files/internal/modules';
import { isPlainObject } from '@synod/protocol/internal/values';
import { usageError } from '@synod/terminal/options';
import { type PropertyRun, stimulusOfStep, writeRegressionTest, writeSystemTest } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import { loadAdapter } from '@synod/testgen/load';
import { loadCases } from '../load/cases.ts';
import type { MachineRun } from '../saved-runs/machine-run.ts';
import { destinationOf, fileFormatOf, importPath, relativeImportOf } from './format.ts';

/** Formats the saved run of a machine as the test file `out`. `others` are further rules that the test checks. */
export async function testOfMachineRun(
  { file, run, subject, subjects, beside, options }: Omit<MachineRun, 'search' | 'walk'>,
  { setup, adapter = file.adapter }: { readonly setup?: string | undefined; readonly adapter?: string },
  out: string | undefined,
  others: readonly string[] = [],
): Promise<string> {
  if (file.race)
    throw usageError(
      '--as-test cannot write a race of concurrent clients, which fails only sometimes; test the system with propertyTest(model, { adapter, clients }).',
    );
  const globals = setup !== undefined && { setup: importPath(setup, out) };
  const machine = { ...relativeImportOf(subjects, out), ...globals, ...destinationOf(out) };
  if (file.command === 'property' && adapter !== undefined) {
    const runner = (await loadAdapter(adapter)).length > 0 ? 'playwright' : 'vitest';
    return writeSystemTest(subject, file as PropertyRun, {
      ...machine,
      ...fileFormatOf({ runner, adapter, ...(out && { out }) }, '--as-test'),
    });
  }
  const exported: Record<string, { module: string; name: string }> = {};
  const settings = { ...file.settings };
  const ignoresCases = Object.keys(asRecord(beside.cases)).some((key) => !(key in asRecord(options.cases)));
  if (file.command !== 'property' && isPlainObject(beside.check))
    exported.check = { module: machine.module, name: 'check' };
  for (const key of ['properties', 'cases'] as const) {
    const given = file[key] === undefined ? undefined : referenceOf(file[key]);
    if (given && /\.jsonc?$/i.test(given.file)) Object.assign(settings, { cases: await loadCases(given.file) });
    else if (given) exported[key] = { module: importPath(given.file, out), name: given.name ?? 'default' };
    else if (beside[key] && !(key === 'cases' && ignoresCases)) exported[key] = { module: machine.module, name: key };
  }
  const results = [...(options.cases?.types?.actors.values() ?? [])].flatMap(({ done, next }) => [done, next]);
  const readsTypes = results.some(
    (shape) => shape && shape.kind !== 'unknown' && !(shape.kind === 'literal' && shape.value === undefined),
  );
  const ofProperty = file.command === 'property' && {
    command: file.command,
    kind: file.broken.kind,
    ...(subject.hosted && { hosted: true }),
    steps: (file as PropertyRun).steps.map(stimulusOfStep),
  };
  return writeRegressionTest({ ...run, ...ofProperty }, { ...machine, exported, settings, readsTypes, others });
}
