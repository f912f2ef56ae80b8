import type { CheckResult } from '@synod/checker';
import { type CheckProgress, type PropertyResult, TIME_STANDS_STILL } from '@synod/checker/internal';
import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, formatCount, paint } from '@synod/terminal/output';
import { describeWarnings } from '../verdict.ts';

const out = process.stdout;

/** The progress of a search, in one line. */
export const describeCheckProgress = ({ distinct, states, depth, waiting, seconds }: CheckProgress): string =>
  [
    `${seconds.toFixed(0)} s: ${formatCount(distinct)} distinct of ${formatCount(states)} states`,
    `depth ${depth}`,
    ...(waiting > 0 ? [`${formatCount(waiting)} in the frontier`] : []),
  ].join(', ');

const STOPPED = {
  depth: 'stopped at --max-depth; raise it to explore the rest',
  states: 'stopped at --max-states; raise it to explore the rest',
  time: 'stopped at --max-seconds; raise it to explore the rest',
  memory:
    'stopped at --max-memory or because the heap is nearly full; raise the limit, or bound the model more tightly',
  interrupted: 'stopped by Ctrl-C; these are the results so far',
  violation: 'stopped at the first violation',
} as const;

/** The result of a search: statistics and one verdict per property. */
export function describeCheckResult(result: CheckResult): string {
  const {
    states,
    distinct,
    outside,
    machineSteps,
    faults,
    depth,
    seconds,
    stopped,
    properties,
    growing = [],
    walks,
    restarts,
    fixed = [],
  } = result;
  const rate = formatCount(states / Math.max(seconds, 0.001));
  const end = stopped
    ? `${paint('yellow', 'Incomplete', out)}: ${STOPPED[stopped]}.`
    : `Complete${fixed.length > 0 ? ` for ${describeFixed(result)}` : ''}.`;
  return [
    `${formatCount(distinct)} distinct of ${formatCount(states)} states, depth ${depth}, in ${seconds.toFixed(2)} s (${rate} states/s). ${end}`,
    `Covered: ${countWithNoun(machineSteps, 'step')} of machines, ${countWithNoun(faults, 'fault')}.`,
    ...(properties.length === 1
      ? ['The model has no properties; only the assertions of the machines were checked.']
      : []),
    ...(outside === undefined
      ? []
      : [
          `${formatCount(outside)} of them are outside the model's bounds: their properties were checked, but not their successors.`,
        ]),
    ...(walks === undefined ? [] : [`${formatCount(walks)} random walks.`]),
    ...(restarts === undefined
      ? []
      : [
          `The search started again ${countWithNoun(restarts, 'time')}, to tell more states apart; the steps and the time include that.`,
        ]),
    ...forTerminal(fixed).map(
      ({ value, actor, event }) =>
        `The search fixed the ${FIXED[value]}, but ${event === undefined ? 'the start' : `the step on "${event}"`} of ${actor} has another outcome with other values. ${value === 'time' ? 'To let time pass, use synod sim.' : 'To try more, raise --draws, or use synod sim.'}`,
    ),
    ...describeGrowth(forTerminal(growing)),
    '',
    ...properties.map((property) =>
      describeProperty(property, Math.max(10, ...properties.map(({ kind }) => kind.length))),
    ),
    ...describeWarnings(result, properties.some(({ message }) => message === TIME_STANDS_STILL) ? ['time'] : []),
  ].join('\n');
}

const FIXED = { random: 'random numbers', time: 'time' } as const;

/** The values to which the verdicts apply; undefined if no step depends on a random number or the time. */
export const describeFixed = ({ fixed, draws = 1 }: CheckResult): string | undefined =>
  fixed && `${countWithNoun(draws, 'draw')} of the ${fixed.map(({ value }) => FIXED[value]).join(' and the ')}`;

/** A search that was stopped cannot tell a large model from an infinite one. */
function describeGrowth(growing: NonNullable<CheckResult['growing']>): string[] {
  if (growing.length === 0) return [];
  return [
    'These values were still growing when the search stopped. If one has no limit, bound it in the model with "within", or messages with "maxInFlight":',
    ...growing.map(({ actor, field, largest }) => `  ${field} of ${actor} has reached ${formatCount(largest)}`),
  ];
}

const MARKS = { holds: ['✓', 'green'], violated: ['✗', 'red'], unknown: ['?', 'yellow'] } as const;

function describeProperty({ name, kind, verdict, message, cause }: PropertyResult, width: number): string {
  const [mark, style] = MARKS[verdict];
  const details = cause ? `\n  Cause: ${forTerminal(cause)}` : '';
  return `${paint(style, mark, out)} ${kind.padEnd(width)} ${forTerminal(name)}: ${verdict}${message ? `, ${forTerminal(message)}` : ''}${details}`;
}
