import { drawHistory, type Operation } from '@synod/checker/history';
import { redactValue } from '@synod/protocol/internal/secrets';
import { describeOutcome } from '../play/results.ts';
import type { ClientCoverage, FailedRace } from '../steps/race.ts';
import { describeCaller, displayValueOnOneLine } from '../values/literal.ts';
import type { Misfit, Order } from './orders.ts';
import type { Call } from './send.ts';

/** Why a run has decided nothing about concurrent commands. */
export const UNDECIDED = {
  noCommands: 'no two commands could be sent together',
  noOverlap: 'no commands overlapped',
  blind: 'nothing was compared',
  timeout: 'requests timed out',
} as const;

const ADVICE: Readonly<Record<string, string>> = {
  [UNDECIDED.noCommands]: 'Check the events of the model, and the adapter\'s "refusals".',
  [UNDECIDED.noOverlap]: '"send" must return a promise that resolves when its command has taken effect.',
  [UNDECIDED.blind]: 'Give the adapter "expectedResult", or cover more with "observe" or "states".',
  [UNDECIDED.timeout]: 'Check that the system answers, or raise the timeout.',
};

const numbersOf = (some: readonly Call[], all: readonly Call[]): string =>
  some.map((call) => `#${all.indexOf(call) + 1}`).join(', ');

export const describeMisfit = ({ after, call, text }: Misfit, calls: readonly Call[]): string =>
  `No order of the commands explains their results. For ${numbersOf([call], calls)} ${after.length > 0 ? `after ${numbersOf(after, calls)}` : 'as the first'}, ${text}`;

export const describeNearest = (order: Order, calls: readonly Call[], differences: string): string =>
  `No order of the commands explains the final state. After ${numbersOf(order.calls, calls) || 'none of them'}, ${differences}`;

const inputOf = ({ send, by }: Call['command']): unknown =>
  by === undefined ? send : displayValueOnOneLine(send) + describeCaller({ by });

/** Outputs become text, because a system may return values that no file can hold. */
export function historyOf(
  calls: readonly Call[],
  showsResults: boolean | undefined,
  observation: Pick<Operation, 'invokedAt' | 'returnedAt' | 'output'> | undefined,
): readonly Operation[] {
  const history = calls.map(
    ({ command, outcome, ...times }, operation): Operation => ({
      ...{ client: `client ${command.client}`, operation, input: inputOf(redactValue(command)), ...times },
      outcome: outcome ? 'returned' : 'unknown',
      ...(outcome &&
        (showsResults || outcome.threw) && { output: describeOutcome(outcome.threw ? outcome : redactValue(outcome)) }),
    }),
  );
  if (!observation) return history;
  const output = observation.output === undefined ? 'fails' : displayValueOnOneLine(redactValue(observation.output));
  return [
    ...history,
    { ...observation, client: 'observer', operation: calls.length, input: 'observe', output, outcome: 'returned' },
  ];
}

/** An operation's number, as messages use it, and its input. */
export const labelOfOperation = ({ operation, input }: Operation): string =>
  `#${operation + 1} ${typeof input === 'string' ? input : displayValueOnOneLine(input)}`;

/** Formats the concurrent part of a failure: the commands with their results and intervals, and how often they fail. */
export function describeRace({ history, repeats, failed }: FailedRace): readonly string[] {
  const bars = history.map(({ output: _, ...each }) => ({ ...each, input: { type: `#${each.operation + 1}` } }));
  const lines = history.map((each) => {
    const answer = each.outcome === 'unknown' ? 'no answer' : each.output;
    return `${labelOfOperation(each)}${answer === undefined ? '' : ` → ${answer}`}`;
  });
  return [
    '  then, at the same time:',
    ...[
      ...lines,
      ...drawHistory(bars, { width: Infinity })
        .replace(/^time {3}/m, 'ms     ')
        .split('\n'),
    ].map((line) => `    ${line}`),
    ...(repeats > 0 ? [`The run failed in ${failed} of ${repeats} repeats.`] : []),
  ];
}

export function describeClientCoverage(coverage: ClientCoverage, runs: number): readonly string[] {
  const { clients, decided, commands, pairs, neverOverlapped, comparesResults, timeouts, undecided } = coverage;
  return [
    `Commands of up to ${clients} clients overlapped and were judged in ${decided} of ${runs} runs. Commands: ${commands}. Pairs of event types: ${pairs.length}.`,
    ...(comparesResults
      ? []
      : ['No results of commands were compared. With "expectedResult", the adapter would show more races.']),
    ...(neverOverlapped.length > 0
      ? [`These events never overlapped with another: ${neverOverlapped.join(', ')}.`]
      : []),
    ...(timeouts > 0 ? [`Requests that timed out: ${timeouts}.`] : []),
    ...Object.entries(undecided).map(([reason, count]) => `Runs in which ${reason}: ${count}.`),
  ];
}

/** Explains why runs without a failure are no pass. Returns undefined if they are one. */
export function whyUndecided({
  decided,
  undecided,
}: Pick<ClientCoverage, 'decided' | 'undecided'>): string | undefined {
  if (decided > (undecided[UNDECIDED.timeout] ?? 0)) return undefined;
  // Offsets keep quick commands apart in many runs. That is not the cause if the commands of other runs overlapped.
  const causes = Object.entries(undecided).filter(
    ([each]) => each !== UNDECIDED.noOverlap || !undecided[UNDECIDED.blind],
  );
  const [[commonest] = []] = causes.sort(([, a], [, b]) => b - a);
  const reason = decided > 0 ? UNDECIDED.timeout : commonest;
  return (
    reason &&
    `${decided > 0 ? 'Too few runs' : 'No run'} tested concurrent commands, because ${reason}. ${ADVICE[reason]}`
  );
}
