import { usageError } from '@synod/terminal/options';
import {
  credentialsOfRun,
  type PropertyRun,
  stimulusOfStep,
  writeRegressionTest,
  writeSystemTest,
} from '@synod/testgen/internal';
import { loadAdapter } from '@synod/testgen/load';
import type { MachineRun } from '../saved-runs/machine-run.ts';
import { exportedOptionsOf } from './exported.ts';
import { destinationOf, fileFormatOf, importPath, relativeImportOf } from './format.ts';

/** Formats the saved run of a machine as the test file `out`. `others` are further rules that the test checks. */
export async function testOfMachineRun(
  { file, run, subject, subjects, beside, casesFile, fromFile, options }: Omit<MachineRun, 'search' | 'walk'>,
  { setup, adapter = file.adapter }: { readonly setup?: string | undefined; readonly adapter?: string },
  out: string | undefined,
  others: readonly string[] = [],
): Promise<string> {
  if (file.race)
    throw usageError(
      '--as-test cannot write a race of concurrent clients, which fails only sometimes; test the system with propertyTest(model, { adapter, clients }).',
    );
  const globals = setup !== undefined && { setup: importPath(setup, out) };
  const exported = exportedOptionsOf({ subjects, beside, casesFile, fromFile, options }, file, out);
  const machine = { ...relativeImportOf(subjects, out), ...globals, ...destinationOf(out), exported };
  if (file.command === 'property' && adapter !== undefined) {
    const runner = (await loadAdapter(adapter)).length > 0 ? 'playwright' : 'vitest';
    return writeSystemTest(subject, file as PropertyRun, {
      ...machine,
      ...fileFormatOf({ runner, adapter, ...(out && { out }) }, '--as-test'),
      cases: options.cases,
    });
  }
  const { settings } = file;
  const credentials = credentialsOfRun(file, subject.machine, options);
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
  return writeRegressionTest({ ...run, ...ofProperty }, { ...machine, credentials, settings, readsTypes, others });
}
