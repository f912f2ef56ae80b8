import { readJson } from '@synod/files/internal';
import { describeLoading } from '@synod/files/internal/modules';
import { exceededJsonLimit } from '@synod/files/internal/text';
import { isSynodError, SynodError } from '@synod/protocol';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { countWithNoun, EXIT, formatCount, type Output, paint } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { loadExport, loadModule, referenceOf } from '@synod/testgen/internal';
import type { DataMapping, RuleUse } from '@synod/validator/internal/log';
import {
  type LogMapping,
  LogValidator,
  type LogVerdict,
  parseMapping,
  rejectUnfilledPlaceholders,
} from '@synod/validator/log';
import { loadMachineSource } from '@synod/workbench/load/machine-source';
import { describeAllowedSteps, verdictHeadline } from './describe.ts';
import { readLines } from './traces.ts';

export interface LogFileOptions {
  readonly machine: readonly string[];
  readonly map: string;
  readonly infer: number;
  readonly cases?: string;
  readonly role?: string;
}

/** Number of lines between progress updates. */
const EVERY = 1_000;

/** The deepest JSON in a line. Its values are compared recursively. */
const MAX_LINE_DEPTH = 500;

/** Validates the log of an app. Returns the exit code. */
export async function judgeLog(files: readonly string[], options: LogFileOptions, output: Output): Promise<number> {
  const [file, ...more] = files;
  const [machine, ...others] = options.machine;
  if (file === undefined || more.length > 0)
    throw usageError(
      `--map accepts one log file, not ${files.length}; merge the files in chronological order, or pipe them to standard input and give -.`,
    );
  if (machine === undefined || others.length > 0)
    throw usageError('A log is validated against exactly one machine; give it once with --machine MODULE#EXPORT.');
  const mapping = await mappingOf(options.map);
  const source = await loadMachineSource(machine, { ...options, seed: 0 });
  for (const note of describeLoading(source.subjects.module)) output.remark(forTerminal(note));
  if (source.payloads.options?.onlyAfter)
    output.remark('"onlyAfter" of the cases does not apply to a log, whose events may come in any order.');
  const validator = new LogValidator(source.subject, source.payloads, { infer: options.infer });
  return interruptible(async (signal) => {
    const status = createStatusLine(output);
    let lines = 0;
    let empty = 0;
    for await (const line of readLines(file)) {
      if (line.trim() === '') empty++;
      const excess = /^\s*[[{]/.test(line) && exceededJsonLimit(line, MAX_LINE_DEPTH);
      if (excess) throw new SynodError('FILE_UNREADABLE', `Cannot read ${file}: line ${lines + 1} ${excess}.`);
      if (inLine(lines + 1, () => validator.next(mapping(line))) || signal.aborted) break;
      if (++lines % EVERY === 0) status.update(`${formatCount(lines)} lines checked`);
    }
    status.stop();
    const found = validator.verdict();
    const verdict = { ...found, lines: found.lines - empty, unmapped: found.unmapped - empty };
    const complete = !signal.aborted;
    const rules = 'uses' in mapping ? mapping.uses() : [];
    if (complete && !verdict.misfit) {
      rejectUnfilledPlaceholders(rules, verdict);
      if (!verdict.valid) throw nothingCompared(file, options.map, verdict);
    }
    output.result(describe(forTerminal(verdict), forTerminal(rules), complete), { ...verdict, rules, complete });
    if (verdict.misfit) return EXIT.failed;
    return complete ? EXIT.ok : EXIT.unknown;
  });
}

/** Puts the number of the log's line before the message of a mapping's error. */
function inLine<T>(line: number, judge: () => T): T {
  try {
    return judge();
  } catch (error) {
    if (!isSynodError(error, 'MAPPING_INVALID')) throw error;
    throw new SynodError(error.code, `Line ${line} of the log: ${error.message}`, { cause: error });
  }
}

function nothingCompared(file: string, map: string, { lines, observations }: LogVerdict): SynodError {
  if (lines === 0) return new SynodError('NOTHING_JUDGED', `The log ${file} is empty, so nothing was checked.`);
  const what = observations === 0 ? 'fits none of' : 'finds no event, outcome, state or context in';
  return new SynodError(
    'NOTHING_JUDGED',
    `The mapping ${map} ${what} the ${lines} lines of ${file}, so nothing was checked; compare its rules with a line of the log.`,
  );
}

/** Loads a mapping from a JSON file, or from the `mapping` or default export of a module. */
async function mappingOf(path: string): Promise<LogMapping | DataMapping> {
  if (/\.jsonc?$/i.test(path)) return readJson(path, 'mapping', 'MAPPING_INVALID', parseMapping);
  const { name, file } = referenceOf(path);
  const all = name === undefined ? await loadModule(file) : undefined;
  const value = all ? (all.mapping ?? all.default) : await loadExport(path);
  return typeof value === 'function' ? (value as LogMapping) : parseMapping(value);
}

function describe(verdict: LogVerdict, rules: readonly RuleUse[], complete: boolean): string {
  const { misfit, lines, unmapped, observations, actors, inferred, isCut } = verdict;
  const looked = `${formatCount(lines)} lines (${formatCount(unmapped)} not mapped), ${formatCount(observations)} observations of ${formatCount(actors.length)} machines`;
  const text = [verdictHeadline(misfit !== undefined, complete, looked), ...coverageOf(verdict, rules)];
  if (misfit) {
    const { code, message, told, machine, allowed } = misfit;
    text.push(
      '',
      paint('bold', code, process.stdout),
      `  ${message}`,
      `  the log:     ${told}`,
      `  the machine: ${machine}`,
      ...describeAllowedSteps(allowed),
    );
  }
  if (inferred.length > 0)
    text.push(
      '',
      'Inferred, because the log does not contain them:',
      ...inferred.map(({ actor, line, what }) => `  before line ${line}, ${actor}: ${what}`),
    );
  if (isCut && !misfit)
    text.push('', 'The search for inferred events reached its bounds; a simpler explanation may exist.');
  return text.join('\n');
}

/** The counts of comparisons, and the parts of the mapping that had no effect. */
function coverageOf({ compared, guessed }: LogVerdict, rules: readonly RuleUse[]): readonly string[] {
  const { events, states, fields, times } = compared;
  const formats = [...new Set(rules.flatMap(({ timeFormat }) => timeFormat ?? []))];
  const format = formats.length > 0 ? ` (${formats.join('; ')})` : '';
  return [
    `Compared: ${countWithNoun(events, 'event')}, ${countWithNoun(states, 'state')}, ${countWithNoun(fields, 'context field')}, ${countWithNoun(times, 'time')}${format}.`,
    ...(guessed.length > 0 ? [`Guessed, because lines leave them out of events: ${guessed.join(', ')}.`] : []),
    ...rules.flatMap(({ lines, unfilled }, index) =>
      lines === 0
        ? [`The rule lines.${index} fits none of these lines.`]
        : unfilled.map(({ place, text }) => `None of these lines has a value for ${text} of lines.${index}.${place}.`),
    ),
  ];
}
