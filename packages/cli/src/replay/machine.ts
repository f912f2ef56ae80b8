import { referenceOf } from '@synod/files/internal/modules';
import { isPlainObject } from '@synod/protocol/internal/values';
import { forTerminal } from '@synod/terminal/escape';
import { usageError } from '@synod/terminal/options';
import { EXIT, failureLine, type Output, successLine } from '@synod/terminal/output';
import {
  type AnyAdapter,
  describeAppFailure,
  type PropertyReplayed,
  type PropertyRun,
  replayOnSystem,
  stimulusOfStep,
  writeRegressionTest,
  writeSystemTest,
} from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';
import { loadAdapter } from '@synod/testgen/load';
import { loadCases } from '@synod/workbench/load/cases';
import type { MachineRun } from '@synod/workbench/saved-runs/machine-run';
import { destinationOf, fileFormatOf, importPath, relativeImportOf } from '../generate/run.ts';
import { withAdapter } from '../property/adapter.ts';
import { describePropertyReplay } from '../property/describe.ts';
import { type LoopReporter, watchForLoops } from '../property/loop-watch.ts';

export interface MachineReplayFlags {
  readonly setup?: string | undefined;
  readonly adapter?: string;
  readonly deadline?: number;
}

/** Takes the saved run of a machine again, and prints the result. Returns whether the run repeats. */
export async function replayMachineRun(
  { file, subject, search, walk }: MachineRun,
  { adapter = file.adapter, deadline }: MachineReplayFlags,
  output: Output,
): Promise<boolean> {
  if (file.command === 'property') {
    const limit = deadline === undefined ? {} : { deadlineMs: deadline };
    const report = (replayed: PropertyReplayed) => {
      const repeats = replayed.sameFailure && replayed.differsAt === undefined;
      output.result(describePropertyReplay(file, replayed), { ...file, repeats, ...replayed });
      return repeats;
    };
    if (!adapter) return report(walk());
    const onLoop: LoopReporter = ({ property, kind, message, steps }) =>
      report({ broken: { property, kind, message }, sameFailure: steps.length === file.steps.length })
        ? EXIT.ok
        : EXIT.failed;
    const replay = (watched: AnyAdapter) => replayOnSystem(subject, watched, file as PropertyRun, limit);
    return report(await withAdapter(adapter, (loaded) => watchForLoops(loaded, onLoop, replay)));
  }
  const failure = search() ?? null;
  const repeats = failure?.property === file.broken.property;
  const verdict = repeats
    ? successLine('The run repeats: it violates the same property again.')
    : failureLine(`The run does not repeat: it no longer violates "${forTerminal(file.broken.property)}".`);
  const lines = failure ? describeAppFailure(failure) : [];
  output.result([...forTerminal(lines), verdict].join('\n'), { ...file, run: file.steps, repeats, failure });
  return repeats;
}

/** Formats the saved run of a machine as the test file `out`. `others` are further rules that the test checks. */
export async function testOfMachineRun(
  { file, run, subject, subjects, beside, options }: Omit<MachineRun, 'search' | 'walk'>,
  { setup, adapter = file.adapter }: MachineReplayFlags,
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
