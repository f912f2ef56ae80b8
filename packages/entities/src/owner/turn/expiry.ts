import { withoutRecords } from '../../history/expire.ts';
import { APP, keyOfInboxRow } from '../../row/app-messages.ts';
import { isImported, type KeyReceipt, MIN_KEEP_MS, type RowContent, stateIfReadable } from '../../row/state.ts';
import type { BatchedTable } from '../../table/batched-table.ts';
import { rowIdOfMessage } from '../../values/ids.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import { receiptExpiry } from '../step/receipts.ts';

const loadContent = async (table: BatchedTable, id: string): Promise<RowContent | undefined> =>
  stateIfReadable(await table.load(id));

/** Deletes an expired row without an actor, unless another row still needs it. */
export async function expireRow(row: CachedRow): Promise<void> {
  const { context } = row.host;
  const { actor, expiresAt, receipts, page } = row.state;
  const { now } = row;
  if (row.damage || actor || row.unsent > 0 || expiresAt > now) return;
  const history = row.state.history && withoutRecords(row.state.history);
  if (history?.hasRemains) return row.note({ history });
  if (page) {
    // A page is stored before the row that names it, so the sender's stored row alone cannot show that it is unused.
    // The page also stays while such a write may be on its way, and if the sender cannot be read.
    const sender = row.host.mayNamePage(page.of, row.id) ? undefined : await loadContent(context.table, page.of);
    const isNeeded = !sender || sender.pages?.some(({ id }) => id === row.id);
    return isNeeded ? row.note({ expiresAt: now + MIN_KEEP_MS }) : row.delete();
  }
  // The row of an imported id stays, or a repeated import would bring the finished entity back in its old state.
  if (!receipts.some(({ sender }) => sender))
    return isImported(row.state) ? row.note({ receipts: [], expiresAt: Infinity }) : row.delete();
  // The receipt of a message stays for as long as its sender may repeat it, however long that is down.
  const check = async (receipt: KeyReceipt): Promise<KeyReceipt> => {
    const { sender, ...settled } = receipt;
    if (sender?.[0] === APP) {
      const { hasMore, rows = [] } = (await context.inbox?.load({ id: sender[1] })) ?? {};
      return hasMore || rows.some((each) => keyOfInboxRow(each) === receipt.key) ? receipt : settled;
    }
    const table = sender && context.peers.get(sender[0])?.table;
    const content = table && (await loadContent(table, rowIdOfMessage(receipt.key, sender[1])));
    return !content || content.pages || content.outbox.some(({ key }) => key === receipt.key) ? receipt : settled;
  };
  // Keep the receipts for one more `keyTtlMs`, because duplicates may still be in flight.
  row.note({ receipts: await Promise.all(receipts.map(check)), expiresAt: receiptExpiry(context, row.now) });
}
