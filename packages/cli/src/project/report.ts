import { truncateText } from '@synod/protocol/internal/trace';
import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, formatCount, formatTable, paint } from '@synod/terminal/output';
import type { FoundMachine, ProjectMachines } from '@synod/testgen/internal';
import { describeReach } from '@synod/testgen/internal';
import type { AppCommandOptions, AppReport } from '@synod/workbench/check/app';
import type { MachineOutcome } from '@synod/workbench/check/process';
import { INTERRUPTED } from '@synod/workbench/process/task-process';
import { describeFindings, describeGaps, RULE_EXAMPLE } from '../app/report.ts';
import { verdictLine } from '../verdict.ts';

export type MachineRow = FoundMachine & MachineOutcome;

export interface ProjectReport extends ProjectMachines {
  readonly folder: string;
  readonly verdict: AppReport['verdict'];
  readonly machines: readonly MachineRow[];
}

const HEADER = ['MACHINE', 'FILE', 'VERDICT', 'STATES', 'WARNINGS', 'REASON'];
const COLOURS = { violated: 'red', unknown: 'yellow', unchecked: 'yellow', VERDICT: 'bold' } as const;
const REASON_WIDTH = 60;

/** Formats the findings of each machine, the table, and the verdict. */
export function describeProject(report: ProjectReport, flags: AppCommandOptions): string {
  const { folder, verdict, files, excluded, machines } = report;
  const dim = (line: string) => paint('dim', forTerminal(line), process.stdout);
  const counts = ['holds', 'violated', 'unknown', 'unchecked'].flatMap((name) => {
    const { length } = machines.filter((each) => each.verdict === name);
    return length > 0 ? `${length} ${name === 'holds' && length > 1 ? 'hold' : name}` : [];
  });
  const checked = machines.filter((each) => each.verdict !== 'unchecked');
  const warnings = checked.flatMap((each) => each.warnings).length;
  const bare = checked.filter(({ hasRules }) => !hasRules).length;
  const noRule = `Only the built-in rules were checked for ${countWithNoun(bare, 'machine')}. Export your own beside a machine:`;
  return [
    ...machines.flatMap((row) => describeMachine(row, flags)),
    machines.length > 0
      ? formatTable([HEADER, ...machines.map(cellsOf)], (cells) => COLOURS[cells[2] as keyof typeof COLOURS])
      : forTerminal(`No file below ${folder} calls createMachine, and the folder has no specification of a protocol.`),
    ...(excluded.length > 0 ? [dim(`Left out as tests, stories or build output: ${excluded.join(', ')}.`)] : []),
    ...(bare > 0 ? [noRule, RULE_EXAMPLE] : []),
    verdictLine(verdict, [
      machines.length > 0
        ? `${countWithNoun(machines.length, 'machine')}: ${counts.join(', ')}`
        : `no machine in ${countWithNoun(files, 'source file')}`,
      warnings > 0 && countWithNoun(warnings, 'warning'),
      flags.maxEvents !== undefined && `at most ${countWithNoun(flags.maxEvents, 'event')} in a run`,
      checked.length > 0 && 'each under the assumptions that "synod check FILE#MACHINE" prints',
    ]),
  ].join('\n');
}

const placeOf = ({ file, line }: MachineRow): string => (line === undefined ? file : `${file}:${line}`);

function describeMachine(row: MachineRow, flags: AppCommandOptions): readonly string[] {
  if (row.reason === INTERRUPTED) return [];
  const lines =
    row.verdict === 'unchecked'
      ? [forTerminal(row.code === undefined ? row.reason : `${row.code}: ${row.reason}`)]
      : [...forTerminal(row.notes), ...describeGaps(row), ...describeFindings(row, flags), ...describeUnreached(row)];
  const title = row.name === undefined ? placeOf(row) : `${row.file}#${row.name}`;
  return lines.length > 0 ? [paint('bold', forTerminal(title), process.stdout), ...lines, ''] : [];
}

/** After a violation, the search may have ended before it could reach a state. */
const describeUnreached = ({ verdict, unreached }: AppReport): readonly string[] =>
  verdict !== 'violated' && unreached.length > 0 ? [forTerminal(`No step ended in: ${unreached.join(', ')}.`)] : [];

function cellsOf(row: MachineRow): readonly string[] {
  const start = [row.name ?? '-', placeOf(row), row.verdict];
  const firstClause = (text = '') => truncateText(text.split(/[.;](?: |$)|, and |\n/)[0] as string, REASON_WIDTH);
  if (row.verdict === 'unchecked') return [...start, '-', '-', row.code ?? firstClause(row.reason)];
  const violated = [...new Set(row.failures.map(({ property }) => JSON.stringify(property)))].join(', ');
  const reason = violated
    ? truncateText(`violates ${violated}`, REASON_WIDTH)
    : (describeReach(row) ?? firstClause(describeGaps(row)[0]));
  return [...start, formatCount(row.states), String(row.warnings.length), reason];
}
