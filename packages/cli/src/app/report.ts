import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, failureLine, paint, shellQuote, successLine } from '@synod/terminal/output';
import type { AppOptions, AppResult } from '@synod/testgen';
import {
  DEFAULT_RUN_LENGTH,
  DEFAULT_VALUES,
  describeAppCoverage,
  describeAppFailure,
  describePropertyExplanation,
  describeStory,
} from '@synod/testgen/internal';
import { verdictLine } from '../verdict.ts';
import type { AppCommandOptions, AppReport } from './check.ts';

const dim = (line: string) => paint('dim', forTerminal(line), process.stdout);

/** Formats the result of one machine. */
export const describeAppReport = (report: AppReport, options: AppOptions, flags: AppCommandOptions): string =>
  [
    ...describeAppCoverage(report).map(dim),
    ...forTerminal(report.properties).flatMap(
      ({ name, verdict }) => ({ holds: successLine(name), unknown: `? ${name}`, violated: [] })[verdict],
    ),
    ...forTerminal(report.gaps),
    ...describeFindings(report, flags),
    describeVerdict(report, options),
  ].join('\n');

/** Formats the violations and the warnings, each with its place and its run. */
export function describeFindings(
  { failures, warnings }: AppReport,
  { trace, setup, dom }: AppCommandOptions,
): readonly string[] {
  const globals = `${setup === undefined ? '' : ` --setup ${shellQuote(setup)}`}${dom ? ' --dom' : ''}`;
  const placeLine = ({ file, line }: { file: string; line: number }) => forTerminal(`  at ${file}:${line}`);
  return [
    ...failures.flatMap((failure) => {
      const [verdict = '', ...story] = forTerminal(describeAppFailure(failure));
      const replay = failure.replay && `synod replay ${shellQuote(failure.replay)}${globals}`;
      const next = replay ? [`  See it:  ${replay} --inspect`, `  Keep it: ${replay} --as-test race.test.ts`] : [];
      return [
        failureLine(verdict),
        placeLine(failure),
        ...(trace === false ? forTerminal(describePropertyExplanation(failure.property, failure)) : story),
        ...next.map(dim),
      ];
    }),
    ...warnings.flatMap((warning) => [
      `${paint('yellow', 'Warning:', process.stdout)} ${forTerminal(warning.message)}`,
      placeLine(warning),
      ...(trace === false ? [] : forTerminal(describeStory(warning.story))),
    ]),
  ];
}

function describeVerdict({ verdict, runs, states, gaps }: AppResult, options: AppOptions): string {
  const { maxEvents, maxValues = DEFAULT_VALUES, maxDepth = DEFAULT_RUN_LENGTH } = options;
  return verdictLine(runs && verdict === 'holds' ? 'passed' : verdict, [
    runs
      ? `${countWithNoun(runs, 'random run')} of at most ${countWithNoun(maxDepth, 'step')}`
      : countWithNoun(states, 'state'),
    maxEvents !== undefined && `at most ${countWithNoun(maxEvents, 'event')} in a run`,
    `cases or up to ${countWithNoun(maxValues, 'sample')} for each value`,
    !!options.lateMs && `timers up to ${options.lateMs} ms late`,
    options.deploy && 'faults as listed above',
    gaps.length > 0 && `${countWithNoun(gaps.length, 'gap')}, listed above`,
  ]);
}
