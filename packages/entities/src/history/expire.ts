import type { ActorRecord } from '@synod/statechart/internal/host';
import type { HistoryRow } from '../contract/store.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { packTransient } from '../values/values.ts';
import { ActorSequence, decodeRecord, encodeRecord, type HistoryMark, type RecordContent } from './format.ts';
import { historyRows } from './read.ts';

/** The limits of one round of expiry or deletion, for which the entity's requests wait. */
export const MAX_RECORDS = 1_024;
const MAX_BYTES = 4_194_304;

/** Records expire in groups, so that an entity is loaded for them at most eight times in `historyMs`. */
export const expiryDelayOf = (historyMs: number): number => historyMs + Math.max(1_000, historyMs / 8);

/** The mark after an entity's deletion. The records of a long history stay for later rounds. */
export function withoutRecords(mark: HistoryMark): HistoryMark {
  const empty = { ...mark, first: mark.next, oldestAt: null, digest: null };
  return mark.next - mark.first > MAX_RECORDS ? { ...empty, hasRemains: true } : empty;
}

export interface HistoryExpiry extends Pick<HistoryMark, 'first' | 'oldestAt'> {
  /** Replaces the record `first`. Missing if nothing has expired, or if the expired records are damaged. */
  readonly start: HistoryRow | undefined;
}

/** Turns the last of some consecutive records into a starting snapshot. */
function startOf(rows: readonly HistoryRow[]): HistoryRow | undefined {
  try {
    const last: RecordContent = decodeRecord(rows.at(-1) as HistoryRow);
    const actors = new ActorSequence();
    let actor!: ActorRecord;
    for (const row of rows) if (row.sequence >= last.base) actor = actors.actorOf(decodeRecord(row));
    return encodeRecord({ ...last, entry: { kind: 'start' }, base: last.sequence, body: packTransient(actor) }, actor);
  } catch {
    return undefined;
  }
}

/** Finds the oldest records up to the time `until`. */
export async function planExpiry(
  table: BatchedTable,
  id: string,
  mark: HistoryMark,
  until: number,
): Promise<HistoryExpiry> {
  const expired: HistoryRow[] = [];
  let bytes = 0;
  let first = mark.next;
  let oldestAt: number | null = null;
  for await (const row of historyRows(table, id, mark.first, mark.next)) {
    if (row.at > until || expired.length === MAX_RECORDS || bytes > MAX_BYTES) {
      // An unfinished round stays due.
      [first, oldestAt] = [row.sequence, row.at > until ? row.at : mark.oldestAt];
      break;
    }
    expired.push(row);
    bytes += row.data.length;
  }
  const start = expired.length > 0 ? startOf(expired) : undefined;
  return { first: start?.sequence ?? first, oldestAt, start };
}
