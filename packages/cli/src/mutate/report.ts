import { forTerminal } from '@synod/terminal/escape';
import { formatCount, formatTable, paint } from '@synod/terminal/output';
import type { MutationReport } from '@synod/testgen';
import {
  describeSteps,
  describeStimulus,
  type SurvivingMutant,
  shownRun,
  withoutInternalIds,
} from '@synod/testgen/internal';

/** Whether some kind of coverage has tests and mutants to score. */
export const isScored = ({ scores }: MutationReport): boolean => scores.some(({ total }) => total > 0);

/** The result as text: the score of each kind of coverage, then the surviving mutants with the reason. */
export function mutationSummary(report: MutationReport, isGood: (score: number) => boolean): string {
  const { mutants, equivalent, idle, leftOut, scores, survivors, complete } = report;
  const sum = (field: 'tests' | 'steps') => scores.reduce((total, each) => total + each[field], 0);
  const together = { kind: 'together', tests: sum('tests'), steps: sum('steps'), ...report.together };
  const rows = (scores.length > 1 ? [...scores, together] : scores).map(({ kind, tests, steps, killed, score }) => [
    kind,
    `${formatCount(killed)} killed`,
    `${(100 * score).toFixed(1)} %`,
    `${formatCount(tests)} tests, ${formatCount(steps)} steps`,
  ]);
  const living = survivors.filter(({ seenBy }) => !seenBy || !('test' in seenBy));
  const passing = survivors.length - living.length;
  return [
    `${formatCount(mutants)} mutants; not counted: ${formatCount(equivalent.length)} equivalent and ${formatCount(idle.length)} unreachable ones`,
    ...leftOut.map((reason) => `${paint('yellow', 'left out', process.stdout)} ${forTerminal(reason)}`),
    isScored(report)
      ? formatTable(rows, ([, , score = '']) => (isGood(Number.parseFloat(score) / 100) ? 'green' : 'yellow'))
      : '? There is no score: no mutant counts, or the machine has no target of these kinds of coverage.',
    ...living.map(
      (each) =>
        `${paint('yellow', 'survives', process.stdout)} ${forTerminal(each.mutant.description)}: ${forTerminal(reasonOf(each))}`,
    ),
    ...(passing > 0
      ? [
          `${formatCount(passing)} more mutants survive the tests of one kind of coverage but not of another; --json lists them`,
        ]
      : []),
    ...equivalent.map(({ description }) => `${paint('dim', 'equivalent', process.stdout)} ${forTerminal(description)}`),
    ...idle.map(({ description }) => `${paint('dim', 'unreachable', process.stdout)} ${forTerminal(description)}`),
    ...(complete ? [] : ['Stopped by Ctrl-C; these are the results so far.']),
  ]
    .map(withoutInternalIds)
    .join('\n');
}

/** Why a mutant survives. */
function reasonOf({ seenBy, unreached, pairs = 0 }: SurvivingMutant): string {
  if (unreached !== undefined) return `no test reaches it: ${unreached}`;
  if (!seenBy)
    return `it behaves like the original machine in ${formatCount(pairs)} pairs of worlds; raise --pairs to search further`;
  if ('test' in seenBy) return `it fails the test "${seenBy.test}"`;
  if (seenBy.steps.length === 0) return 'it differs at the start, for an input that no test uses';
  const [start] = seenBy.input === undefined ? [] : describeSteps(shownRun({ input: seenBy.input, steps: [] }));
  return `it differs after ${[...(start === undefined ? [] : [start]), ...seenBy.steps.map(describeStimulus)].join(', then ')}`;
}

/** The result as JSON. */
export const mutationJson = (machine: string, report: MutationReport): unknown => ({
  machine,
  ...report,
  equivalent: report.equivalent.map(plain),
  idle: report.idle.map(plain),
  survivors: report.survivors.map((survivor) => ({
    ...plain(survivor.mutant),
    of: survivor.of,
    reason: reasonOf(survivor),
  })),
});

const plain = ({ id, operator, description }: SurvivingMutant['mutant']) => ({ id, operator, description });
