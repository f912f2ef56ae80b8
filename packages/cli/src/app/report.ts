import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, failureLine, paint, shellQuote, successLine } from '@synod/terminal/output';
import type { AppOptions, AppResult } from '@synod/testgen';
import {
  DEFAULT_RUN_LENGTH,
  describeAppFailure,
  describeAssumption,
  describePropertyExplanation,
  describeReach,
  describeStory,
  withoutInternalIds,
} from '@synod/testgen/internal';
import type { AppCommandOptions, AppReport } from '@synod/workbench/check/app';
import { verdictLine } from '../verdict.ts';

const dim = (line: string) => paint('dim', forTerminal(line), process.stdout);

const SHOWN_PLACES = 6;

export const RULE_EXAMPLE = `  export const properties = [{ name: 'Not negative', kind: 'always', holds: (s) => s.context.count >= 0 }];`;
const NO_RULE = [
  'Only the built-in rules were checked. To add your own, export them beside the machine:',
  RULE_EXAMPLE,
];

export const describeGaps = ({ gaps }: AppResult): readonly string[] => forTerminal(gaps.map(withoutInternalIds));

function describeAssumptions({ runs, states, steps, assumptions, unreached }: AppResult): readonly string[] {
  const size = [
    runs && countWithNoun(runs, 'random run'),
    countWithNoun(states, 'state'),
    countWithNoun(steps, 'step'),
  ];
  return [
    `${size.filter(Boolean).join(', ')}. The verdict rests on these assumptions:`,
    ...assumptions.map((each, at) => {
      const kind = each.kind === assumptions[at - 1]?.kind ? '' : each.kind;
      return `  ${kind.padEnd(8)}${describeAssumption(each, SHOWN_PLACES)}`;
    }),
    ...(unreached.length > 0 ? [`No step ended in: ${unreached.join(', ')}.`] : []),
  ].map(withoutInternalIds);
}

/** Formats the result of one machine. */
export const describeAppReport = (report: AppReport, options: AppOptions, flags: AppCommandOptions): string =>
  [
    ...describeAssumptions(report).map(dim),
    ...forTerminal(report.properties).flatMap(
      ({ name, verdict }) =>
        ({ holds: successLine(name), passed: successLine(name), unknown: `? ${name}`, violated: [] })[verdict],
    ),
    ...(report.hasRules ? [] : NO_RULE),
    ...describeGaps(report),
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
      `${paint('yellow', 'Warning:', process.stdout)} ${forTerminal(withoutInternalIds(warning.message))}`,
      placeLine(warning),
      ...(trace === false ? [] : forTerminal(describeStory(warning.story))),
    ]),
  ];
}

function describeVerdict(result: AppResult, options: AppOptions): string {
  const { verdict, runs, states, gaps, warnings } = result;
  const { maxEvents, maxDepth = DEFAULT_RUN_LENGTH } = options;
  return verdictLine(runs && verdict === 'holds' ? 'passed' : verdict, [
    describeReach(result),
    runs
      ? `${countWithNoun(runs, 'random run')} of at most ${countWithNoun(maxDepth, 'step')}`
      : countWithNoun(states, 'state'),
    maxEvents !== undefined && `at most ${countWithNoun(maxEvents, 'event')} in a run`,
    !!options.lateMs && `timers up to ${options.lateMs} ms late`,
    options.deploy && 'faults as listed above',
    verdict === 'holds' && 'under the assumptions above',
    warnings.length > 0 && countWithNoun(warnings.length, 'warning'),
    gaps.length > 0 && `${countWithNoun(gaps.length, 'gap')}, listed above`,
  ]);
}
