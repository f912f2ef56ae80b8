import type { EntityOperation } from '../../requests/requests.ts';
import {
  ABSENT_ENTITY,
  type EntityState,
  type KeyReceipt,
  type RowContent,
  receiptIn,
  stateIfReadable,
} from '../../row/state.ts';
import { receiptRowId } from '../../values/ids.ts';
import { packBytes } from '../../values/values.ts';
import type { RowView } from '../context.ts';
import { receiptExpiry } from '../step/receipts.ts';

/** A row keeps this many receipts. Beyond that they move to rows of their own, so that a busy entity stays small. */
const INLINE_RECEIPTS = 16;

export type RowPlace = Pick<RowView, 'host' | 'location' | 'epoch'>;

/**
 * Creates a row for a receipt or for messages in the shard of its entity, or deletes an unchanged one. If the write is
 * refused, either the row exists, or the token is outdated and the next write of the entity fails too.
 */
export async function writeSideRow(
  { host, location, epoch }: RowPlace,
  id: string,
  content: RowContent | null,
  revision = content ? 1 : 2,
): Promise<boolean> {
  const wakeAt = content && Math.ceil(content.expiresAt);
  const columns = { ...location, ...(epoch && { epoch }), id, status: null, states: [], wakeAt, revision };
  const take = () => ({ ...columns, data: content && packBytes(content) });
  const isStored = await new Promise<boolean>((committed, failed) =>
    host.context.table.write({ id, take, committed, failed }),
  );
  host.wakeBy(wakeAt);
  return isStored;
}

/** The row of a key's earlier use may still exist, and would expire too soon. */
async function replaceSideRow(row: RowView, id: string, content: RowContent, revision = 1): Promise<void> {
  if (await writeSideRow(row, id, content, revision)) return;
  const next = ((await row.host.context.table.load(id))?.revision ?? 0) + 1;
  // Either the token is outdated, or the row has expired just now.
  if (next === revision) await writeSideRow(row, id, content, next);
  else await replaceSideRow(row, id, content, next);
}

/** The receipt of a message can outlive its entity's row, so it is always looked up. */
export async function findReceipt(row: RowView, { key, sender }: EntityOperation): Promise<KeyReceipt | undefined> {
  if (key === undefined) return undefined;
  const inline = receiptIn(row.state, key);
  if (inline || !(row.state.hasSpilled || sender)) return inline;
  const content = stateIfReadable(await row.host.context.table.load(receiptRowId(row.id, key)));
  // A damaged receipt still shows that its key was used.
  return content ? content.receipts[0] : { key };
}

export const mustSpillReceipts = ({ receipts }: EntityState): boolean => receipts.length > INLINE_RECEIPTS;

/**
 * Copies the receipts to rows of their own. Returns the change that removes them from the entity's row.
 *
 * A receipt is always in at least one of the two places: the copies are stored first, and the write that removes the
 * originals also sets `hasSpilled`, which makes `findReceipt` load the copies. Call it between two turns. Only turns
 * add receipts, so the change then removes none that was not copied.
 */
export async function spillReceipts(row: RowView, now: number): Promise<Partial<EntityState>> {
  const expiresAt = receiptExpiry(row.host.context, now);
  const spill = (receipt: KeyReceipt) =>
    replaceSideRow(row, receiptRowId(row.id, receipt.key), { ...ABSENT_ENTITY, receipts: [receipt], expiresAt });
  await Promise.all(row.state.receipts.map(spill));
  return { receipts: [], hasSpilled: true };
}
