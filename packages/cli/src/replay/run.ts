import { resolve } from 'node:path';
import { syntaxOfFile } from '@synod/files/internal/modules';
import type { JudgedProperty, NarratedStory } from '@synod/inspector/internal';
import { isSynodError, type Specification } from '@synod/protocol';
import { joinEscaped } from '@synod/protocol/internal/values';
import { asTest, type ReplayFile, replay } from '@synod/simulator';
import { loadSpecification } from '@synod/simulator/internal';
import { forTerminal } from '@synod/terminal/escape';
import { usageError } from '@synod/terminal/options';
import { EXIT, failureLine, type Output, paint, successLine } from '@synod/terminal/output';
import { labOfCounterexample } from '@synod/workbench/labs/labs';
import { storyOf } from '@synod/workbench/labs/open-run';
import { isSpecification, isSpecificationName, locateSpecification } from '@synod/workbench/load/specifications';
import type { CounterexampleFile } from '@synod/workbench/saved-runs/counterexample-file';
import { type RunFile, readAnyRun } from '@synod/workbench/saved-runs/run-file';
import { recheckOptionsOf, testOfCounterexample } from '@synod/workbench/test-files/counterexample';
import { relativeImportOf } from '@synod/workbench/test-files/format';
import { describeCounterexample } from '../check/counterexample.ts';
import { renderDiagram } from '../check/diagram.ts';
import { writeTestFile } from '../generate/existing-file.ts';
import { inspectFile } from '../inspect/run.ts';
import { describeStory } from '../sim/story.ts';
import { CANNOT_REPLAY_NOTICE, describeCounterexampleFile, describeReplay, describeReplayOutcome } from './describe.ts';
import type { MachineReplayFlags } from './machine.ts';

export interface ReplayOptions extends MachineReplayFlags {
  readonly asTest?: string | boolean;
  readonly module?: string;
  readonly last: number;
  readonly all?: boolean;
  readonly inspect?: boolean;
  readonly port: number;
  readonly json?: boolean;
}

/** Shows a saved run in the requested form. Returns the exit code. */
export async function runReplay(path: string, options: ReplayOptions, output: Output): Promise<number> {
  const run = readAnyRun(path);
  const out = typeof options.asTest === 'string' ? options.asTest : undefined;
  if (options.inspect) await inspectFile(path, run, options, output);
  else if (run.kind === 'property') {
    const { loadMachineRun } = await import('@synod/workbench/saved-runs/machine-run');
    const { replayMachineRun } = await import('./machine.ts');
    const { testOfMachineRun } = await import('@synod/workbench/test-files/machine-run');
    const loaded = await loadMachineRun(run, options.module);
    if (!options.asTest) return (await replayMachineRun(loaded, options, output)) ? EXIT.failed : EXIT.ok;
    writeTest(await testOfMachineRun(loaded, options, out), out, output);
  } else if (options.asTest) writeTest(testOf(run, options, out, output), out, output);
  else return showRun(run, options, output);
  return EXIT.ok;
}

async function showRun(run: RunFile, options: ReplayOptions, output: Output): Promise<number> {
  const story = await storyOf(run, options.module);
  if (run.kind === 'replay') return showReplay(run.file, story, options, output);
  if (run.kind === 'counterexample') return showCounterexample(run.file, story, options, output);
  const facts = { format: run.file.format, about: run.file.about, records: run.trace.length, story };
  output.result([rows(run, options), '', told(story, options)].join('\n'), facts);
  return EXIT.ok;
}

const told = (story: NarratedStory, { all, last }: ReplayOptions): string =>
  describeStory(story, all ? undefined : last);

const rows = ({ trace }: Pick<RunFile, 'trace'>, { all, last }: ReplayOptions, moments?: readonly number[]): string =>
  renderDiagram(trace, all ? {} : { last }, moments);

const runAgain = async (file: ReplayFile, module: string | undefined) =>
  replay(await loadSpecification(moduleOf(file, module)), file);

const moduleOf = (file: ReplayFile, module: string | undefined) => locateSpecification(module ?? file.protocol);

async function showReplay(
  file: ReplayFile,
  story: NarratedStory,
  options: ReplayOptions,
  output: Output,
): Promise<number> {
  const text = [
    paint('bold', describeReplay(file), process.stdout),
    '',
    rows(file, options, story.moments),
    '',
    told(story, options),
    '',
  ];
  const replayed = await runAgain(file, options.module).catch((error: unknown) => {
    // Show the recorded run even if it cannot be run again. With --json, print only the error.
    if (isSynodError(error) && !options.json) output.result([...text, CANNOT_REPLAY_NOTICE].join('\n'), {});
    throw error;
  });
  text.push(describeReplayOutcome(file, replayed));
  const { result, sameTrace, sameViolation, difference } = replayed;
  const { trace: _, ...now } = result;
  const { trace, ...recorded } = file;
  output.result(text.join('\n'), {
    ...recorded,
    records: trace.length,
    repeats: sameTrace && sameViolation,
    sameTrace,
    sameViolation,
    difference: difference ?? null,
    result: now,
    story,
  });
  return result.violations.length > 0 ? EXIT.failed : EXIT.ok;
}

/**
 * Takes the steps of a counterexample in the current model. `repeats` is null if the model cannot be loaded.
 * A change can make the steps impossible and leave the bug, so the model is then searched again.
 */
async function takeAgain(
  file: CounterexampleFile,
  module: string | undefined,
): Promise<{ readonly repeats: boolean | null; readonly line: string; readonly code: number }> {
  const fails = file.verdict === 'violated';
  try {
    const specification = await loadSpecification(locateSpecification(module ?? file.protocol));
    const difference = whyNotRepeatable(specification, file);
    if (difference === undefined) {
      const line = (fails ? failureLine : successLine)(`The run repeats: the ${file.steps.length} steps are the same.`);
      return { repeats: true, line, code: fails ? EXIT.failed : EXIT.ok };
    }
    const { recheck } = await import('@synod/checker');
    const { violation, covered } = await recheck(specification, recheckOptionsOf(file));
    const now = violation
      ? failureLine(joinEscaped(violation.split('\n')))
      : successLine(forTerminal(`A new search finds no violation of ${covered}`));
    return { repeats: false, line: `${forTerminal(difference)}\n${now}`, code: violation ? EXIT.failed : EXIT.ok };
  } catch (error) {
    if (!isSynodError(error)) throw error;
    const line = `? This is the recorded run; it was not run again. ${forTerminal(error.message)}`;
    return { repeats: null, line, code: EXIT.unknown };
  }
}

/** A run lacks progress if the property is false at its end, or within its cycle. */
function isBroken({ kind, changes = [] }: JudgedProperty, circleFrom = Infinity): boolean {
  if (kind === 'assertion') return true;
  const isProgress = kind === 'eventually' || kind === 'leadsTo';
  return changes.some(([at, holds], index) => !holds && (!isProgress || at >= circleFrom || !changes[index + 1]));
}

function whyNotRepeatable(specification: Specification, file: CounterexampleFile): string | undefined {
  try {
    const { verdicts } = labOfCounterexample(specification, file).first;
    const judged = verdicts?.properties.find(({ name }) => name === file.property);
    if (file.verdict !== 'violated' || (judged && isBroken(judged, verdicts?.circleFrom))) return undefined;
    return `The steps are the same, but no longer violate "${file.property}".`;
  } catch (error) {
    if (isSynodError(error, 'RUN_NOT_REPEATABLE')) return error.message;
    throw error;
  }
}

async function showCounterexample(
  file: CounterexampleFile,
  story: NarratedStory,
  options: ReplayOptions,
  output: Output,
): Promise<number> {
  const { repeats, line, code } = await takeAgain(file, options.module);
  const { property: name, trace, steps, cycleFrom } = file;
  const run = { trace, steps, ...(cycleFrom !== undefined && { cycleFrom }) };
  const shown = describeCounterexample({ name, trace: run }, options.all ? undefined : options.last);
  const { trace: _, ...facts } = file;
  output.result(
    [
      paint('bold', describeCounterexampleFile(file), process.stdout),
      '',
      shown,
      '',
      told(story, options),
      '',
      line,
    ].join('\n'),
    {
      ...facts,
      records: trace.length,
      repeats,
      story,
    },
  );
  return code;
}

function testOf(run: RunFile, { module }: ReplayOptions, out: string | undefined, output: Output): string {
  if (run.kind === 'trace')
    throw usageError(
      '--as-test requires a replay file or a counterexample, and this is a trace, which cannot be run again.',
    );
  const { protocol } = run.file;
  const named = module ?? protocol;
  if (!isSpecification(named))
    output.remark(
      `The protocol ${named} was not found; give its module or folder with --module, or correct the import.`,
    );
  else if (module === undefined && isSpecificationName(protocol))
    output.remark(`The test imports the built-in protocol ${protocol}. To test your own, add --module.`);
  const missing = module === undefined ? `@synod/machines/${protocol}` : resolve(module);
  const located = isSpecification(named) ? locateSpecification(named).module : missing;
  const { module: path } = relativeImportOf({ module: located, name: 'specification' }, out);
  const specifier = syntaxOfFile(out).specifierOf(path);
  return run.kind === 'replay' ? asTest(run.file, { module: specifier }) : testOfCounterexample(run.file, specifier);
}

function writeTest(test: string, file: string | undefined, output: Output): void {
  if (file !== undefined) writeTestFile(file, test, (text) => text !== test, output);
  output.result(file === undefined ? test.trimEnd() : `Wrote ${forTerminal(file)}`, { file, test });
}
