import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, failureLine, paint, shellQuote } from '@synod/terminal/output';
import type { AppOptions, AppResult } from '@synod/testgen';
import {
  adviceOnFindings,
  adviceOnGaps,
  countBrokenRules,
  countReached,
  DEFAULT_RUN_LENGTH,
  describeAppFailure,
  describePropertyExplanation,
  describeReach,
  describeStory,
  describeUnreached,
  isPartialSearch,
  titleOfFinding,
} from '@synod/testgen/internal';
import type { AppCommandOptions, AppReport } from '@synod/workbench/check/app';
import { verdictLine } from '../verdict.ts';
import { listAssumptions, summariseAssumptions } from './assumptions.ts';
import { unexplained, warningsOf } from './diagnostics.ts';
import { describeRules } from './rules.ts';

type Finding = AppReport['warnings'][number];

export const dim = (line: string) => paint('dim', forTerminal(line), process.stdout);

export const RULE_EXAMPLE = `  export const properties = [{ name: 'Not negative', kind: 'always', holds: (s) => s.context.count >= 0 }];`;
const NO_RULE = [
  'Only the built-in rules were checked. To add your own, export them beside the machine:',
  RULE_EXAMPLE,
];

export const describeGaps = ({ gaps }: AppResult): readonly string[] => forTerminal(gaps);

const describeSize = ({ runs, states, steps }: AppResult): string =>
  [runs && countWithNoun(runs, 'random run'), countWithNoun(states, 'state'), countWithNoun(steps, 'step')]
    .filter(Boolean)
    .join(', ');

const describeAssumptions = (result: AppResult, isFull = false): readonly string[] =>
  isFull
    ? [`${describeSize(result)}. The verdict rests on these assumptions:`, ...listAssumptions(result.assumptions)]
    : summariseAssumptions(result.assumptions);

const describeGapsWithAdvice = (report: AppReport): readonly string[] => [
  ...report.gaps.flatMap((gap) => {
    const { file, line } = report.namedGaps?.find(({ text }) => text === gap) ?? {};
    return forTerminal([gap, ...(file === undefined ? [] : [`  at ${file}:${line}`])]);
  }),
  ...forTerminal(adviceOnGaps(report)),
];

/** Formats what the user must act on, most important first. */
export const describeProblems = (report: AppReport, flags: AppCommandOptions): readonly string[] => [
  ...(report.verdict === 'unknown' ? describeGapsWithAdvice(report) : []),
  ...describeFindings(report, flags),
  ...(report.verdict === 'unknown' ? [] : describeGapsWithAdvice(report)),
  // After a violation, the search may have ended before it could reach a state.
  ...(report.verdict === 'violated' ? [] : forTerminal(describeUnreached(unexplained(report)))),
  ...adviceOnFindings(report).map(dim),
  ...(report.strictFailure === undefined ? [] : [failureLine(report.strictFailure)]),
];

/** Says where to give real values, if reports rest on doubtful ones. */
export function adviceOnCases(reports: readonly AppReport[]): readonly string[] {
  const doubtful = reports.filter(
    ({ doubts, gaps }) =>
      doubts.some(({ cases, firstEvents }) => cases ?? firstEvents) || gaps.some((gap) => /\bcases\b/.test(gap)),
  );
  const paths = doubtful.flatMap(({ casesFile }) => (casesFile?.exists ? casesFile.path : []));
  const bare = doubtful.find(({ casesFile }) => casesFile?.exists === false);
  return forTerminal([
    ...(paths.length > 0
      ? [`Give the values that your app produces in the export "cases" of ${paths.join(', ')}.`]
      : []),
    ...(bare
      ? [`For a file in which to give real values, run: synod check ${shellQuote(bare.module)} --write-cases`]
      : []),
  ]);
}

/** Formats the result of one machine. */
export function describeAppReport(report: AppReport, options: AppOptions, flags: AppCommandOptions): readonly string[] {
  const problems = describeProblems(report, flags);
  const isViolated = report.verdict === 'violated';
  return [
    ...problems,
    ...adviceOnCases([report]),
    ...(problems.length > 0 ? [''] : []),
    ...describeAssumptions(report, flags.assumptions).map(dim),
    ...(isViolated ? [] : [`Reached ${countReached(report)} of the chart.`]),
    ...describeRules(report, flags.assumptions),
    ...(flags.assumptions && !report.hasRules && !isViolated ? NO_RULE : []),
    describeVerdict(report, options),
  ];
}

/** Formats what a check had done when Ctrl-C stopped it. The advice of its gaps would be wrong after that. */
export const describeInterrupted = (report: AppReport, flags: AppCommandOptions): readonly string[] => [
  ...describeFindings(report, flags),
  `Interrupted after ${describeSize(report)}. Reached ${countReached(report)} of the chart.`,
  ...(flags.assumptions ? describeAssumptions(report, true).map(dim) : []),
  verdictLine(report.verdict, [
    'interrupted',
    countWithNoun(report.states, 'state'),
    report.strictFailure !== undefined && 'the strict check fails',
  ]),
];

/** The field `verdict` of a result with `seeds` says `holds`, but a report never calls random runs that. */
export const shownVerdictOf = ({ verdict, runs }: AppResult): AppResult['verdict'] =>
  runs && verdict === 'holds' ? 'passed' : verdict;

/** Formats the findings, each with its place and its run. */
function describeFindings(report: AppReport, { trace, setup, dom }: AppCommandOptions): readonly string[] {
  const globals = `${setup === undefined ? '' : ` --setup ${shellQuote(setup)}`}${dom ? ' --dom' : ''}`;
  const placeLine = ({ file, line }: { file: string; line: number }) => forTerminal(`  at ${file}:${line}`);
  const adviceOnRun = (path: string | null | undefined) => {
    const replay = path && `synod replay ${shellQuote(path)}${globals}`;
    return replay ? [`  See it:  ${replay} --inspect`, `  Keep it: ${replay} --as-test race.test.ts`].map(dim) : [];
  };
  const describe = (finding: Finding | ReturnType<typeof warningsOf>[number]) => [
    headOf(finding),
    placeLine(finding),
    ...(trace !== false && 'story' in finding ? forTerminal(describeStory(finding.story)) : []),
    ...adviceOnRun('replay' in finding ? finding.replay : undefined),
  ];
  return [
    // A defect may be the cause of a failing run, so it comes first.
    ...report.defects.flatMap(describe),
    ...report.failures.flatMap((failure) => {
      const [verdict = '', ...story] = forTerminal(describeAppFailure(failure));
      return [
        failureLine(verdict),
        placeLine(failure),
        ...(trace === false ? forTerminal(describePropertyExplanation(failure.property, failure)) : story),
        ...adviceOnRun(failure.replay),
      ];
    }),
    ...[...report.doubts, ...warningsOf(report)].flatMap(describe),
  ];
}

function headOf({ grade = 'warning', message }: Pick<Finding, 'message'> & Partial<Finding>): string {
  if (grade === 'violated') return failureLine(forTerminal(message));
  return `${paint('yellow', `${titleOfFinding({ grade })}:`, process.stdout)} ${forTerminal(message)}`;
}

function describeVerdict(result: AppReport, options: AppOptions): string {
  const { verdict, runs, states, gaps } = result;
  const { maxEvents, maxDepth = DEFAULT_RUN_LENGTH } = options;
  const bounds = [
    countBrokenRules(result.properties),
    verdict === 'passed' && isPartialSearch(result) && 'not a complete search',
    describeReach(result),
    runs && options.seeds
      ? `${countWithNoun(runs, 'random run')} of at most ${countWithNoun(maxDepth, 'step')}`
      : countWithNoun(states, 'state'),
    maxEvents !== undefined && `at most ${countWithNoun(maxEvents, 'event')} in a run`,
    !!options.lateMs && `timers up to ${options.lateMs} ms late`,
    options.deploy && 'faults as listed above',
    (verdict === 'holds' || verdict === 'passed') && 'under the assumptions above',
    result.accepted.length > 0 && `${result.accepted.length} accepted`,
    gaps.length > 0 && `${countWithNoun(gaps.length, 'gap')}, listed above`,
    result.strictFailure !== undefined && 'the strict check fails',
  ];
  return verdictLine(shownVerdictOf(result), bounds, warningsOf(result).length);
}
