import { asWritten, withUserCause } from '@synod/files/internal/modules';
import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { inventedCasesOf, type JudgedError, withoutInternalIds } from '@synod/testgen/internal';
import type { MachineSource } from '@synod/workbench/load/machine-source';

/** Returns the keys of `cases` that replace the invented values of a run. The values of a protocol are recorded. */
export const inventedIn = (
  { isProtocol, subject, payloads }: MachineSource,
  run: Omit<JudgedError, 'error'>,
): readonly string[] => (isProtocol ? [] : inventedCasesOf(subject, payloads, run));

export const adviceOnInvented = (cases: readonly string[]): string =>
  cases.length === 0 ? '' : ` The run rests on invented values; give real ones as the cases ${cases.join(', ')}.`;

/** Copies an error with a message that has no internal ids, and ends in `advice`. */
export const readableError = ({ code, message, cause, details }: SynodError, advice = ''): SynodError =>
  new SynodError(code, asWritten(withoutInternalIds(message)) + advice, { cause, details });

/** Describes the errors of a search. Those that invented values cause in one transition and line are one finding. */
export function describeThrown(source: MachineSource, thrown: readonly JudgedError[]): readonly string[] {
  const byCause = new Map<string, string>();
  for (const each of thrown) {
    const text = describeError(withUserCause(readableError(each.error)));
    const cases = inventedIn(source, each);
    const cause = cases.length === 0 ? text : `${each.error.message.split(' threw ')[0]} ${/\S+:\d+\)\.$/.exec(text)}`;
    const advice = adviceOnInvented(cases) || (each.guess === undefined ? '' : ` The run rests on ${each.guess}.`);
    if (!byCause.has(cause)) byCause.set(cause, text + advice);
  }
  return [...byCause.values()];
}
