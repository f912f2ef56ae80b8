import type { DueRow } from '../contract/store.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { isKeptRowId, keptRowId, resentKeyOf } from '../values/ids.ts';
import { ABSENT_ENTITY, KEPT_FROM, type KeptRecord, type RowContent } from './state.ts';
import { eventTypeOf } from './waiting.ts';

// A message that its receiver has rejected, and whose rejection its sender has not taken, gets a row of its own in the
// sender's shard. It stays until an operator drops or resends it. A resend moves it to the outbox of that same row, so
// it is never in both places.

/**
 * The row of a dropped or resent message stays for this many milliseconds.
 * The time of a resend is read back from that expiry, so this number is part of the format.
 */
const REMAINS_MS = 30 * 86_400_000;

const PAGE = 512;

export const keptRowOf = (kept: KeptRecord): { id: string; content: RowContent } => ({
  id: keptRowId(`${kept.message.name}/${eventTypeOf(kept.message)}`, kept.message.key),
  content: { ...ABSENT_ENTITY, kept, expiresAt: KEPT_FROM + kept.at },
});

/** The row after its message is dropped. It stays, because the sender may still repeat the write that created it. */
export const droppedContent = (now: number): RowContent => ({ ...ABSENT_ENTITY, expiresAt: now + REMAINS_MS });

/** The message needs a new key, because its receiver remembers the rejection. */
export const resentContent = (
  rowId: string,
  { from, message }: Pick<KeptRecord, 'from' | 'message'>,
  now: number,
): RowContent => ({
  ...droppedContent(now),
  outbox: [{ ...message, key: resentKeyOf(rowId), revision: 0, from }],
});

export const resentRecordOf = ({ outbox: [message], expiresAt }: RowContent): KeptRecord | undefined =>
  message && { from: message.from as string, message, code: 'ENTITY_UNDELIVERED', at: expiresAt - REMAINS_MS };

/** Yields pages of the rows with kept messages, oldest first, or of those whose resent messages wait. */
export async function* keptRows(
  table: Pick<BatchedTable, 'call'>,
  count: number,
  resent = false,
): AsyncGenerator<DueRow[]> {
  for await (const rows of rowsWithMessages(table, count, resent)) yield rows.filter(({ id }) => isKeptRowId(id));
}

/** Yields pages of the rows with kept messages, or of the always due rows, which include all with unsent messages. */
export async function* rowsWithMessages(
  table: Pick<BatchedTable, 'call'>,
  count: number,
  isUnsent: boolean,
): AsyncGenerator<readonly DueRow[]> {
  const [from, until] = isUnsent ? [0, 0] : [KEPT_FROM, Number.MAX_SAFE_INTEGER];
  const query = { shards: [...Array(count).keys()], from, until, limit: PAGE };
  for (let after: DueRow | undefined; ;) {
    const rows = await table.call((store) => store.due({ ...query, after }));
    yield rows;
    if (rows.length < PAGE) return;
    after = rows.at(-1);
  }
}
