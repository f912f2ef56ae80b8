import { installDomFor, missingGlobalAdvice } from '@synod/files/internal/modules';
import { isSynodError } from '@synod/protocol';
import { escapeLine, escapeSource } from '@synod/protocol/internal/values';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { EXIT, formatCount, type Output, shellQuote } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { writeOut } from '@synod/terminal/stdout';
import { type FileOptions, failingTests, type GeneratedSuite, generateTestsAsync, writeTests } from '@synod/testgen';
import {
  bundlerFeatures,
  DEFAULT_BOUNDS,
  DEFAULT_SEARCH_WORK,
  differsOnlyInComments,
  type JudgedError,
  metaTestNotes,
  recordOf,
  startNotes,
  statePathsOf,
  type WrittenFile,
  withGuesses,
} from '@synod/testgen/internal';
import { loadMachineSource, type MachineSource } from '@synod/workbench/load/machine-source';
import { exportedOptionsOf } from '@synod/workbench/test-files/exported';
import { fileFormatOf, importPath, relativeImportOf } from '@synod/workbench/test-files/format';
import { addToJobSummary, changesSince } from './changes.ts';
import { warnOfEffects } from './effects.ts';
import { adviceOnInvented, inventedIn, readableError } from './errors.ts';
import { hasOnlyGeneratedTests, plainText, readExisting, writeTestFile } from './existing-file.ts';
import type { GenerateCommandOptions } from './options.ts';
import { RecordFile } from './record.ts';
import { formatGenerateReport, generateReportToJson, withoutCredentials } from './report.ts';
import { withOwnGoals } from './sometimes.ts';
import { loadStartingPoint } from './starting-point.ts';

/** The default of `--values` for a protocol: how many payloads to try per event in each explored state. */
export const PROTOCOL_VALUES_PER_EVENT = 12;

/** Generates and writes tests. Returns the exit code. */
export async function runGenerate(machine: string, options: GenerateCommandOptions, output: Output): Promise<number> {
  const format = fileFormatOf(options);
  const command = commandOf(machine, options);
  const previous = previousFile(options.out, command);
  const recordFile = options.out === undefined ? undefined : new RecordFile(options.out);
  if (options.check !== true) recordFile?.checkWrites();
  const { source, generated } = await loadAndGenerate(machine, { ...options, previous }, output);
  const isStopped = ['aborted', 'time', 'slow'].includes(generated.ended);
  if (isStopped && options.check === true) {
    output.remark('The search was stopped before its end, so the file was not compared.');
    return EXIT.unknown;
  }
  const metaTests = metaTestNotes(source.subject.machine, 'runs only with');
  const fileOptions: FileOptions = {
    ...relativeImportOf(source.subjects, options.out),
    ...format,
    model: metaTests.length > 0 ? 'import' : statePathsOf(source.subject.machine),
    command,
    previous,
    ...(options.setup !== undefined && { setup: importPath(options.setup, options.out) }),
    empty: [...bundlerFeatures.empty].map((file) => importPath(file, options.out)).sort(),
    tsconfigs: [...bundlerFeatures.tsconfigs].map((file) => importPath(file, options.out)).sort(),
  };
  const values = source.payloads.options ?? {};
  const { cases } = exportedOptionsOf(
    { ...source, options: { cases: values } },
    { ...options, command: 'generate' },
    options.out,
  );
  const written = writeTests(generated, { ...fileOptions, ...(cases && { cases: { ...cases, values } }) });
  const replaced = options.out === undefined ? '' : plainText(readExisting(options.out));
  const record = recordOf(source.subject, generated);
  const changed = writeGenerated(written, options, output) || recordFile?.isOutdatedBy(record) === true;
  if (options.check !== true) recordFile?.write(record);
  const failing = source.isProtocol ? [] : await failingTests(source.subject, generated.tests);
  const isJudged = !source.isProtocol && generated.ended !== 'aborted';
  const thrown: readonly JudgedError[] = isJudged ? await withGuesses(source, generated.thrown) : generated.thrown;
  const report = {
    machine,
    source,
    written,
    ...withoutCredentials({ ...generated, thrown }, failing, values),
    ...(options.out !== undefined && { file: options.out }),
    changed,
    behaviour: changesSince({ source: replaced, record: recordFile?.previous }, changed, source, {
      ...generated,
      record,
    }),
    ofRecord:
      replaced === '' && options.check === true ? [] : (recordFile?.describe(record, options.check === true) ?? []),
  };
  printGenerated(written, options, output, formatGenerateReport(report, options), generateReportToJson(report));
  addToJobSummary(report, output);
  for (const note of [...source.notes, ...metaTests, ...missingIn(generated), ...report.remarks])
    output.remark(forTerminal(note));
  if (generated.ended === 'aborted') return EXIT.unknown;
  if (failing.length > 0 || (options.check === true && changed)) return EXIT.failed;
  if (thrown.some(({ guess }) => guess === undefined) && !source.isProtocol) return EXIT.failed;
  return hasTests(generated.tests, written.leftOut, output) ? EXIT.ok : EXIT.unknown;
}

type SearchOptions = GenerateCommandOptions & Pick<FileOptions, 'previous'>;

/** Reads the file `out`, if the same command has generated it. Other flags, such as a new seed, ask for other tests. */
function previousFile(out: string | undefined, command: string): string | undefined {
  const text = out === undefined ? '' : plainText(readExisting(out));
  // Another comment, above the header, may name the command too.
  const commands: readonly string[] = text.match(/synod generate .*/g) ?? [];
  return commands.includes(escapeSource(escapeLine(command))) ? text : undefined;
}

/** Whether a generated file has any test. If not, says so. */
export function hasTests(tests: readonly unknown[], leftOut: readonly unknown[], output: Output): boolean {
  if (tests.length > leftOut.length) return true;
  output.remark('The file has no tests, so it checks nothing; choose other kinds of coverage, or raise the bounds.');
  return false;
}

/** Returns advice for each global that the machine needs and Node does not define. */
const missingIn = ({ thrown }: GeneratedSuite): ReadonlySet<string> =>
  new Set(thrown.flatMap(({ error }) => missingGlobalAdvice(error) ?? []));

/** Searches for tests. If the machine turns out to need a DOM and the project has one, searches again with it. */
async function loadAndGenerate(
  machine: string,
  options: SearchOptions,
  output: Output,
): Promise<{ readonly source: MachineSource; readonly generated: GeneratedSuite }> {
  const source = withOwnGoals(await loadMachineSource(machine, options), options);
  warnOfEffects(source, output);
  const hasNewDom = async (errors: readonly unknown[]) =>
    !source.isProtocol && installDomFor(source.subjects.module, errors);
  try {
    const generated = await generate(source, options, output);
    if (generated.ended === 'aborted' || !(await hasNewDom(generated.thrown.map(({ error }) => error))))
      return { source, generated };
  } catch (error) {
    const advice = missingGlobalAdvice(error);
    if (!isSynodError(error) || !(advice ?? error.code.endsWith('_THREW'))) throw error;
    if (advice === undefined)
      throw readableError(
        error,
        adviceOnInvented(inventedIn(source, { input: source.payloads.inputs[0], stimuli: [] })),
      );
    if (!(await hasNewDom([error]))) throw readableError(error, ` ${advice}`);
  }
  return loadAndGenerate(machine, options, output);
}

const generate = (source: MachineSource, options: SearchOptions, output: Output): Promise<GeneratedSuite> =>
  interruptible(async (signal) => {
    const start = await loadStartingPoint(options.from);
    const status = createStatusLine(output);
    const { maxSeconds: seconds, maxWorlds, patience } = options;
    const suite = await generateTestsAsync(source.subject, {
      coverage: options.coverage,
      seed: options.seed,
      bounds: {
        ...(seconds !== undefined && { seconds }),
        ...(!(seconds || maxWorlds || patience) && { work: DEFAULT_SEARCH_WORK }),
        ...(options.maxWorlds !== undefined && { worlds: options.maxWorlds }),
        ...(options.maxDepth !== undefined && { depth: options.maxDepth }),
        // Messages have more variants than the events of most machines.
        values: options.values ?? (source.isProtocol ? PROTOCOL_VALUES_PER_EVENT : DEFAULT_BOUNDS.values),
        ...(options.patience !== undefined && { patience: options.patience }),
      },
      ...start,
      previous: options.previous,
      payloads: source.payloads,
      sendToChildren: options.sendToChildren,
      lateTimers: options.adapter === undefined,
      sometimes: source.sometimes,
      signal,
      onProgress: ({ worlds, covered, targets }) =>
        status.update(`${formatCount(worlds)} worlds · ${covered} of ${targets} targets`),
    }).finally(status.stop);
    for (const note of startNotes(start.from, source.subject, source.payloads)) output.remark(forTerminal(note));
    return suite;
  });

/** The command that generates the same file, without default values. */
const commandOf = (machine: string, options: GenerateCommandOptions): string =>
  commandLine(
    [machine, ...(options.sendToChildren ? [] : ['--no-send-to-children']), ...(options.dom ? ['--dom'] : [])],
    [
      ['--role', options.role],
      ['--adapter', options.adapter],
      ['--runner', options.runner],
      ['--coverage', options.coverage.join()],
      ['--cases', options.cases],
      ['--from', options.from],
      ['--setup', options.setup],
      ['--seed', options.seed === 1 ? undefined : options.seed],
      ['--max-worlds', options.maxWorlds],
      ['--max-depth', options.maxDepth],
      ['--max-seconds', options.maxSeconds],
      ['--values', options.values],
      ['--patience', options.patience],
      ['--out', options.out],
    ],
  );

/** Builds the command line. Skips flags without a value. */
export function commandLine(
  words: readonly string[],
  flags: readonly (readonly [flag: string, value: string | number | undefined])[],
): string {
  const given = flags.flatMap(([flag, value]) => (value === undefined ? [] : [`${flag} ${shellQuote(String(value))}`]));
  return ['synod generate', ...words.map(shellQuote), ...given].join(' ');
}

/** Prints the result. Without `--out`, the tests go to stdout and the summary to stderr. */
export function printGenerated(
  { source }: Pick<WrittenFile, 'source'>,
  { out }: Pick<GenerateCommandOptions, 'out'>,
  output: Output,
  summary: string,
  json: unknown,
): void {
  if (out !== undefined || output.isJson) return output.result(summary, json);
  writeOut(source);
  output.remark(summary);
}

/** Writes the file unless `--check` is set. Returns whether it changes; for `--check`, comments do not count. */
export function writeGenerated(
  { source }: Pick<WrittenFile, 'source'>,
  { out, check }: Pick<GenerateCommandOptions, 'out' | 'check'>,
  output: Output,
): boolean {
  if (out === undefined) return false;
  const before = plainText(readExisting(out));
  if (before === source) return false;
  if (check === true) return !differsOnlyInComments(before, source);
  writeTestFile(out, source, (text) => !hasOnlyGeneratedTests(text), output);
  return true;
}
