import { truncateText } from '@synod/protocol/internal/trace';
import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, formatCount, formatTable, paint } from '@synod/terminal/output';
import type { FoundMachine, ProjectMachines } from '@synod/testgen/internal';
import { countBrokenRules, countReached, describeReach } from '@synod/testgen/internal';
import type { AppCommandOptions, AppReport } from '@synod/workbench/check/app';
import type { MachineOutcome } from '@synod/workbench/check/process';
import { INTERRUPTED } from '@synod/workbench/process/task-process';
import { listAssumptions, summariseAssumptions } from '../app/assumptions.ts';
import { type Diagnostic, diagnosticsOf, warningsOf } from '../app/diagnostics.ts';
import { adviceOnCases, describeGaps, describeProblems, dim, RULE_EXAMPLE, shownVerdictOf } from '../app/report.ts';
import { verdictLine } from '../verdict.ts';

export type MachineRow = FoundMachine & MachineOutcome;

export interface ProjectReport extends ProjectMachines {
  readonly folder: string;
  readonly verdict: AppReport['verdict'];
  readonly machines: readonly MachineRow[];
}

const HEADER = ['MACHINE', 'FILE', 'VERDICT', 'STATES', 'WARNINGS', 'REASON'];
const COLOURS = { violated: 'red', warned: 'yellow', unknown: 'yellow', unchecked: 'yellow', VERDICT: 'bold' } as const;
const REASON_WIDTH = 60;

export const verdictOfRow = (row: MachineRow) => (row.verdict === 'unchecked' ? row.verdict : shownVerdictOf(row));

/** A machine with warnings must not look like one that holds without any. */
function labelOfRow(row: MachineRow): string {
  const verdict = verdictOfRow(row);
  return row.verdict !== 'unchecked' && verdict === 'holds' && warningsOf(row).length > 0 ? 'warned' : verdict;
}

export const failsStrictly = (row: MachineRow): boolean => 'strictFailure' in row;

export function diagnosticsOfRow(row: MachineRow): readonly Diagnostic[] {
  if (row.verdict !== 'unchecked') return diagnosticsOf(row);
  const { file, line = 1, reason } = row;
  return reason === INTERRUPTED ? [] : [{ severity: 'error', file, line, message: `Not checked: ${reason}` }];
}

/**
 * Formats the findings of each machine, the assumptions, the table, and the verdict.
 * `searched` has the last number of states that each search has reported, by the index of its machine.
 */
export function describeProject(
  report: ProjectReport,
  flags: AppCommandOptions,
  searched: readonly number[],
): readonly string[] {
  const { folder, verdict, files, excluded, machines } = report;
  const counts = ['holds', 'warned', 'passed', 'violated', 'unknown', 'unchecked'].flatMap((name) => {
    const { length } = machines.filter((each) => labelOfRow(each) === name);
    return length > 0 ? `${length} ${name === 'holds' && length > 1 ? 'hold' : name}` : [];
  });
  const checked = machines.filter((each) => each.verdict !== 'unchecked');
  const warnings = checked.flatMap(warningsOf).length;
  const bare = checked.filter(({ hasRules }) => !hasRules).length;
  const noRule = `Only the built-in rules were checked for ${countWithNoun(bare, 'machine')}.`;
  return [
    ...machines.toSorted((a, b) => urgencyOf(b) - urgencyOf(a)).flatMap((row) => describeMachine(row, flags)),
    ...describeAssumptions(checked, flags).map(dim),
    machines.length > 0
      ? formatTable([HEADER, ...machines.map(cellsOf)], (cells) => COLOURS[cells[2] as keyof typeof COLOURS])
      : forTerminal(`No file below ${folder} calls createMachine, and the folder has no specification of a protocol.`),
    ...(excluded.length > 0 ? [dim(`Left out as tests, stories or build output: ${excluded.join(', ')}.`)] : []),
    ...adviceOnCases(checked),
    ...(bare === 0 ? [] : flags.assumptions ? [`${noRule} Export your own beside a machine:`, RULE_EXAMPLE] : [noRule]),
    ...describeInterruption(machines, searched),
    verdictLine(
      verdict,
      [
        machines.length > 0
          ? `${countWithNoun(machines.length, 'machine')}: ${counts.join(', ')}`
          : `no machine in ${countWithNoun(files, 'source file')}`,
        countBrokenRules(checked.flatMap(({ properties }) => properties)),
        flags.maxEvents !== undefined && `at most ${countWithNoun(flags.maxEvents, 'event')} in a run`,
        checked.length > 0 && 'under the assumptions above',
        machines.some(failsStrictly) && 'the strict check fails',
      ],
      warnings,
    ),
  ];
}

function describeInterruption(machines: readonly MachineRow[], searched: readonly number[]): readonly string[] {
  const done = machines.filter(({ reason }) => reason !== INTERRUPTED).length;
  if (done === machines.length) return [];
  const begun = machines.flatMap((row, at) =>
    row.reason === INTERRUPTED && searched[at]
      ? `The search of ${titleOf(row)} had reached ${countWithNoun(searched[at], 'state')}.`
      : [],
  );
  return forTerminal([`Interrupted after ${done} of ${countWithNoun(machines.length, 'machine')}.`, ...begun]);
}

/** Violations come first, then the other causes of a failing status, then warnings. */
function urgencyOf(row: MachineRow): number {
  if (row.verdict === 'violated') return 3;
  if (row.verdict === 'unchecked' || row.verdict === 'unknown' || failsStrictly(row)) return 2;
  return warningsOf(row).length > 0 ? 1 : 0;
}

function describeAssumptions(rows: readonly (FoundMachine & AppReport)[], flags: AppCommandOptions): readonly string[] {
  if (rows.length === 0) return [];
  if (flags.assumptions)
    return rows.flatMap((row) => [`Assumptions of ${titleOf(row)}:`, ...listAssumptions(row.assumptions), '']);
  return [...summariseAssumptions(rows.flatMap(({ assumptions }) => assumptions)), ''];
}

const titleOf = (row: MachineRow): string => (row.name === undefined ? placeOf(row) : `${row.file}#${row.name}`);
const placeOf = ({ file, line }: MachineRow): string => (line === undefined ? file : `${file}:${line}`);

function describeMachine(row: MachineRow, flags: AppCommandOptions): readonly string[] {
  if (row.reason === INTERRUPTED) return [];
  const lines =
    row.verdict === 'unchecked'
      ? [forTerminal(row.code === undefined ? row.reason : `${row.code}: ${row.reason}`)]
      : [...describeProblems(row, flags), ...forTerminal(row.notes)];
  return lines.length > 0 ? [paint('bold', forTerminal(titleOf(row)), process.stdout), ...lines, ''] : [];
}

function cellsOf(row: MachineRow): readonly string[] {
  const start = [row.name ?? '-', placeOf(row), labelOfRow(row)];
  const firstClause = (text = '') => truncateText(text.split(/[.;](?: |$)|, and |\n/)[0] as string, REASON_WIDTH);
  if (row.verdict === 'unchecked') return [...start, '-', '-', row.code ?? firstClause(row.reason)];
  const violated = [...new Set(row.failures.map(({ property }) => JSON.stringify(property)))].join(', ');
  const reason = violated
    ? truncateText(`violates ${violated}`, REASON_WIDTH)
    : firstClause(row.defects[0]?.message) ||
      countBrokenRules(row.properties) ||
      (describeReach(row) ?? firstClause(describeGaps(row)[0]));
  return [...start, formatCount(row.states), String(warningsOf(row).length), reason || `reached ${countReached(row)}`];
}
