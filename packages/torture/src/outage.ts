import type { HistoryRecordOf, RecordedOperation } from './history.ts';

export interface Outage {
  readonly seconds: number;
  /** The start of the outage, in milliseconds after the start of the run. */
  readonly atMs: number;
}

/**
 * The longest time in which a connected majority was up and no write succeeded.
 * `majority` lists when it was lost and regained; a run starts with a majority.
 */
export function longestOutage(
  operations: readonly RecordedOperation[],
  majority: readonly HistoryRecordOf<'majority'>[],
  lengthMs: number,
): Outage {
  const writes = operations.flatMap(({ output, returnedAt }) =>
    returnedAt !== undefined && (output?.type === 'written' || output?.type === 'deleted')
      ? [{ at: returnedAt, up: undefined }]
      : [],
  );
  const moments = [...writes, ...majority, { at: lengthMs, up: undefined }].sort((a, b) => a.at - b.at);
  let longest = { seconds: 0, atMs: 0 };
  let since: number | undefined = 0;
  for (const { at, up } of moments) {
    if (at > lengthMs) break;
    if (since !== undefined && at - since > longest.seconds * 1_000)
      longest = { seconds: (at - since) / 1_000, atMs: since };
    if (up === false) since = undefined;
    else if (up || since !== undefined) since = at;
  }
  return longest;
}
