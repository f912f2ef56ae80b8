// The findings of a check in the formats of editors and of GitHub Actions.
import { realpathSync } from 'node:fs';
import { relative } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { joinEscaped } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, type Output, withSlashes } from '@synod/terminal/output';
import { writeOut } from '@synod/terminal/stdout';
import { describeAppFailure, describeStory } from '@synod/testgen/internal';
import type { AppCommandOptions, AppReport } from '@synod/workbench/check/app';

/** A finding at a line of a file. An error is one that makes the command fail. */
export interface Diagnostic {
  readonly severity: 'error' | 'warning';
  readonly file: string;
  readonly line: number;
  readonly message: string;
  /** The run that leads to the finding. */
  readonly details?: readonly string[];
}

/** The warnings of a report, with those about the parts of the chart that no run has reached. Proofs come first. */
export const warningsOf = (report: AppReport): readonly AppReport['warnings' | 'obstacles'][number][] => [
  ...report.obstacles.filter(({ isProved }) => isProved),
  ...report.warnings,
  ...report.obstacles.filter(({ isProved }) => !isProved),
];

/** Leaves out the states and transitions that a warning explains. */
export function unexplained(report: AppReport): AppReport {
  const explained = new Set(report.obstacles.flatMap(({ states, transitions }) => [...states, ...transitions]));
  const all = report.unreachedTitles ?? report.unreached.map((id) => ({ id, title: id }));
  const unreachedTitles = all.filter(({ title }) => !explained.has(title));
  const untaken = report.untaken.filter((title) => !explained.has(title));
  return { ...report, unreached: unreachedTitles.map(({ id }) => id), unreachedTitles, untaken };
}

export function diagnosticsOf({
  failures,
  defects,
  doubts,
  warnings,
  omissions,
  obstacles,
  strictFailure,
}: AppReport): readonly Diagnostic[] {
  const severity = strictFailure === undefined ? 'warning' : 'error';
  return [
    ...failures.map((failure): Diagnostic => {
      const [message = '', ...details] = describeAppFailure(failure);
      return { severity: 'error', file: failure.file, line: failure.line, message, details };
    }),
    ...[...defects, ...doubts, ...warnings].map(
      ({ file, line, message, story, grade }): Diagnostic => ({
        severity: grade === 'warning' ? severity : 'error',
        file,
        line,
        message,
        details: describeStory(story),
      }),
    ),
    ...omissions.filter(({ kind }) => kind === 'gap').map((gap): Diagnostic => ({ severity: 'error', ...gap })),
    ...obstacles.map((each): Diagnostic => ({ severity, ...each })),
  ];
}

const editorLineOf = ({ file, line, severity, message }: Diagnostic): string =>
  `${file}:${line}: ${severity}: ${message}`;

/** Formats a workflow command. GitHub needs the path from the root of the repository, which is the workspace. */
function annotationOf({ file, line, severity, message, details = [] }: Diagnostic, hasRun: boolean): string {
  const real = (path: string) => unlessThrown(() => realpathSync(path)) ?? path;
  const path = forTerminal(withSlashes(relative(real(process.env.GITHUB_WORKSPACE ?? '.'), real(file))));
  const text = joinEscaped([message, ...(hasRun ? details : [])]).replaceAll(/[%\n]/g, encodeURIComponent);
  return `::${severity} file=${path.replaceAll(/[%:,]/g, encodeURIComponent)},line=${line},title=Synod::${text}\n`;
}

/** GitHub keeps this many errors, and this many warnings, of one step. */
const MAX_ANNOTATIONS = 10;

/** Formats the first findings of each severity, and a notice that counts the others. */
function annotationsOf(all: readonly Diagnostic[], hasRuns: boolean): string {
  // A finding with a run comes first, so that the other errors of a folder displace no violation.
  const sorted = all.toSorted((a, b) => Number(!a.details) - Number(!b.details));
  const first = (severity: string) => sorted.filter((each) => each.severity === severity).slice(0, MAX_ANNOTATIONS);
  const shown = [...first('error'), ...first('warning')];
  const rest = `::notice title=Synod::${countWithNoun(all.length - shown.length, 'more finding')} in the log; GitHub shows at most ${MAX_ANNOTATIONS} errors and ${MAX_ANNOTATIONS} warnings.\n`;
  return shown.map((each) => annotationOf(each, hasRuns)).join('') + (shown.length < all.length ? rest : '');
}

interface PrintedReport {
  /** The last line is the verdict. */
  readonly lines: readonly string[];
  readonly json: object;
  readonly diagnostics: readonly Diagnostic[];
}

/** Prints the report of a machine or a folder in the format that the flags ask for, and annotates a workflow. */
export function printReport(
  { lines, json, diagnostics }: PrintedReport,
  flags: AppCommandOptions,
  output: Output,
): void {
  // Several machines can share a child, and so its findings.
  const distinct = new Map(diagnostics.map((each) => [editorLineOf(each), each]));
  if (process.env.GITHUB_ACTIONS === 'true') {
    const commands = annotationsOf([...distinct.values()], flags.trace !== false);
    // The runner reads both streams. These are the only commands that must not be escaped.
    if (output.isJson || flags.lines) process.stderr.write(commands);
    else writeOut(Buffer.from(commands));
  }
  if (!flags.lines) output.result(lines.join('\n'), json);
  else {
    if (distinct.size > 0) output.result(joinEscaped([...distinct.keys()]), json);
    output.remark(stripVTControlCharacters(lines.at(-1) ?? ''));
  }
}
