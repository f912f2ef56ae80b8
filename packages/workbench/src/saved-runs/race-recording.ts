import type { ClientHistory, ClientOperation } from '@synod/inspector/internal';
import type { TraceRecord } from '@synod/protocol';
import { type FailedRace, labelOfOperation } from '@synod/testgen/internal';

/** Continues the recording of a run with its concurrent commands. Each call and answer becomes a step with a note. */
export function recordRace(
  { history, failed, repeats }: FailedRace,
  before: readonly TraceRecord[],
  firstStep: number,
) {
  const times = history
    .flatMap(({ invokedAt, returnedAt = [] }) => [invokedAt, returnedAt].flat())
    .sort((a, b) => a - b);
  const notes: TraceRecord[] = [];
  const note = (time: number, text: string) => {
    const rank = times.indexOf(time);
    notes.push({ type: 'note', node: before.at(-1)?.node ?? '', at: firstStep + rank, seq: 0, clock: {}, text });
    return { at: firstStep + rank, record: before.length + rank };
  };
  const operations = history.map((each): ClientOperation => {
    const { client, outcome, returnedAt } = each;
    const input = labelOfOperation(each);
    const output = String(each.output ?? 'done');
    const call = note(each.invokedAt, `${client} begins ${input}`);
    const begun = { client, input, outcome, invokedAt: call.at };
    if (returnedAt === undefined) return { ...begun, records: [call.record] };
    const answer = note(returnedAt, `${client} ends ${input} → ${output}`);
    return { ...begun, output, returnedAt: answer.at, records: [call.record, answer.record] };
  });
  const message = `These commands followed the sequential steps.${repeats > 0 ? ` The run failed in ${failed} of ${repeats} repeats.` : ''}`;
  return {
    notes: notes.sort((a, b) => a.at - b.at),
    history: { verdict: 'no', message, operations, omitted: 0 } satisfies ClientHistory,
  };
}
