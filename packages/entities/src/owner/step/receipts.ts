import { wallTime } from '@synod/runtime/internal/hosting';
import { receiptRowId } from '../../ids.ts';
import type { EntityOperation, NumberedRequest, StoredOutcome } from '../../requests.ts';
import {
  ABSENT_ENTITY,
  type CallerRecord,
  type EntityDraft,
  type EntityState,
  type KeyReceipt,
  MAX_REQUEST_AGE_MS,
  MIN_KEEP_MS,
  stateIfReadable,
} from '../../row/state.ts';
import type { CachedRow } from '../commit/row.ts';
import { writeSideRow } from '../commit/side-rows.ts';
import type { OwnerContext } from '../context.ts';

// Deduplicates requests. Each step is stored with its request's sequence number, which detects retries by an
// instance. It is also stored with the idempotency key, which detects retries by an app or another entity.

/** A row keeps this many receipts. Beyond that they move to rows of their own, so that a busy entity stays small. */
const INLINE_RECEIPTS = 16;

/** A row remembers this many callers. Each run of a serverless function may be a new one. */
const MAX_CALLERS = 128;

export function classifyRequest(state: EntityState, request: NumberedRequest, now: number) {
  const { caller, sequence, at, operation, isFirst } = request;
  // Messages between entities are deduplicated by key only, not by sequence number.
  const record = operation.sender ? undefined : state.callers.find((each) => each.caller === caller);
  if (record?.applied.includes(sequence)) return 'applied';
  // A wrong clock may have set `forgottenAt`, so it counts only where a forgotten record would matter.
  const mayBeForgotten = !isFirst && !record && !operation.sender && at <= state.forgottenAt;
  if (mayBeForgotten || at < now - MAX_REQUEST_AGE_MS || sequence < (record?.floor ?? 0)) return 'expired';
  // If a later request was applied, this one was already handled and changed nothing.
  return record?.applied.some((each) => each > sequence) ? 'overtaken' : 'new';
}

/** Records the key of a request. */
export const withKey = (
  receipts: readonly KeyReceipt[],
  { key, sender }: EntityOperation,
  result?: Pick<KeyReceipt, 'code' | 'outcome'>,
) => (key === undefined ? receipts : [...receipts, { key, ...(sender && { sender }), ...result }]);

/** Records that `draft` is the result of a request. Its caller becomes the last one. */
export function recordCaller(
  draft: EntityDraft,
  { caller, floor, sequence, at }: NumberedRequest,
  now: number,
  outcome: StoredOutcome | undefined,
): void {
  const others: CallerRecord[] = [];
  let own: CallerRecord | undefined;
  let excess = draft.callers.length - MAX_CALLERS;
  for (const each of draft.callers) {
    if (each.caller === caller) own = each;
    else if (excess-- <= 0 && each.at >= now - MAX_REQUEST_AGE_MS) others.push(each);
    else draft.forgottenAt = Math.max(draft.forgottenAt, each.at);
  }
  const applied = (own?.applied ?? []).filter((each) => each >= floor && each !== sequence).concat(sequence);
  const { revision } = draft;
  // Unlike `push`, `concat` leaves no spare room in arrays that stay in memory.
  draft.callers = others.concat({
    caller,
    floor: Math.max(floor, own?.floor ?? 0),
    applied,
    at: Math.max(at, own?.at ?? at),
    revision,
    outcome,
  });
}

/** Removes the record of a request whose step is undone. */
export const withoutReceipt = (
  state: EntityState,
  { caller, sequence, operation }: NumberedRequest,
): Partial<EntityState> => ({
  receipts: state.receipts.filter(({ key }) => key !== operation.key),
  callers: state.callers.map((each) =>
    each.caller === caller && each.applied.includes(sequence)
      ? { ...each, revision: 0, applied: each.applied.filter((number) => number !== sequence) }
      : each,
  ),
});

/** The receipt of a message can outlive its entity's row, so it is always looked up. */
export async function findReceipt(row: CachedRow, { key, sender }: EntityOperation): Promise<KeyReceipt | undefined> {
  if (key === undefined) return undefined;
  const inline = row.state.receipts.find((each) => each.key === key);
  if (inline || !(row.state.hasSpilled || sender)) return inline;
  const content = stateIfReadable(await row.host.context.table.load(receiptRowId(row.id, key)));
  // A damaged receipt still shows that its key was used.
  return content ? content.receipts[0] : { key };
}

/** Until when the receipts that are written now must be kept. */
export const receiptExpiry = ({ clock, keyTtlMs }: OwnerContext): number =>
  wallTime(clock) + Math.max(keyTtlMs, MIN_KEEP_MS);

export const mustSpillReceipts = ({ receipts }: EntityState): boolean => receipts.length > INLINE_RECEIPTS;

/** Moves the receipts to rows of their own. No request of the entity may be in progress. */
export async function spillReceipts(row: CachedRow): Promise<void> {
  const { host, location } = row;
  const expiresAt = receiptExpiry(host.context);
  const spill = (receipt: KeyReceipt) =>
    writeSideRow(
      host,
      { ...location, id: receiptRowId(row.id, receipt.key) },
      { ...ABSENT_ENTITY, receipts: [receipt], expiresAt },
    );
  await Promise.all(row.state.receipts.map(spill));
  void row.update({ receipts: [], hasSpilled: true });
}
