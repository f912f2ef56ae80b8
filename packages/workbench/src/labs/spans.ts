import type { RecordRange } from '@synod/inspector/internal';
import type { TraceRecord } from '@synod/protocol';

/**
 * The range of records of each step.
 * The time of a record is the number of its step, starting at 1; records with time 0 belong to the initial state.
 */
export function stepSpans(records: readonly TraceRecord[], steps: number): readonly RecordRange[] {
  const spans: RecordRange[] = [];
  let from = 0;
  while ((records[from]?.at ?? Number.POSITIVE_INFINITY) < 1) from++;
  for (let step = 1; step <= steps; step++) {
    let to = from;
    while ((records[to]?.at ?? Number.POSITIVE_INFINITY) <= step) to++;
    spans.push([from, to]);
    from = to;
  }
  return spans;
}

/** The cumulative number of records after initialisation and after each step. */
export const stepEndIndexes = (spans: readonly RecordRange[], records: number): readonly number[] => [
  spans[0]?.[0] ?? records,
  ...spans.map(([, to]) => to),
];
