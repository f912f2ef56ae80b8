import { type EntityOperation, keysOf, type NumberedRequest, type StoredOutcome } from '../../requests/requests.ts';
import {
  type CallerRecord,
  type EntityDraft,
  type EntityState,
  type KeyReceipt,
  MAX_REQUEST_AGE_MS,
  MIN_KEEP_MS,
} from '../../row/state.ts';
import type { OwnerContext } from '../context.ts';

// Deduplicates requests. Each step is stored with its request's sequence number, which detects retries by an
// instance. It is also stored with the idempotency key, which detects retries by an app or another entity.

/** A row remembers this many callers. Each run of a serverless function may be a new one. */
const MAX_CALLERS = 128;

/**
 * Decides from the caller's record whether a numbered request has been applied.
 *
 * The record is stored in the same write as the request's step, so no crash can separate them. But a row drops old
 * records, and the numbers below a caller's `floor`. A request that may be among those is `expired`: it gets an error,
 * because it might otherwise be applied twice.
 */
export function classifyRequest(state: EntityState, request: NumberedRequest, now: number) {
  const { caller, sequence, at, operation, isFirst } = request;
  // Messages between entities are deduplicated by key only, not by sequence number.
  const record = operation.sender ? undefined : state.callers.find((each) => each.caller === caller);
  if (record?.applied.includes(sequence)) return 'applied';
  // A wrong clock may have set `forgottenAt`, so it counts only where a forgotten record would matter.
  const mayBeForgotten = !isFirst && !record && !operation.sender && at <= state.forgottenAt;
  if (mayBeForgotten || at < now - MAX_REQUEST_AGE_MS || sequence < (record?.floor ?? 0)) return 'expired';
  if (record?.undone === sequence) return 'undone';
  // If a later request has had a step, this one was already handled and changed nothing.
  return record?.applied.some((each) => each > sequence) || sequence < (record?.undone ?? sequence)
    ? 'overtaken'
    : 'new';
}

const MAX_PURPOSE_LENGTH = 200;

/** Tells requests with one key apart, as `create` or `send PAY`. */
export const purposeOf = (type: EntityOperation['type'], eventType: string | undefined): string =>
  type === 'send' ? `send ${eventType}`.slice(0, MAX_PURPOSE_LENGTH).toWellFormed() : type;

/** Records the key of a request. */
export const withKey = (
  receipts: readonly KeyReceipt[],
  { key, alias, sender, fingerprint }: EntityOperation,
  result?: Pick<KeyReceipt, 'code' | 'outcome' | 'use'>,
): readonly KeyReceipt[] => {
  // The key of a message is never compared, because an erasure may change the message between two tries.
  const ofApp = fingerprint && { fingerprint };
  const all = key === undefined ? receipts : [...receipts, { key, ...(sender ? { sender } : ofApp), ...result }];
  if (alias === undefined) return all;
  // A message that has surely had no effect leaves the app's key free.
  const { code, ...use } = result ?? {};
  return code && code !== 'ENTITY_MESSAGE_IN_DOUBT' ? all : [...all, { key: alias, ...use, ...ofApp }];
};

/**
 * The request as it is recorded if its event has had no effect: without the app's key, so that a later delivery may be
 * taken. Its number and the key of a message stay, because Synod's own tries must all have the same outcome.
 */
export function withoutAppKey(request: NumberedRequest): NumberedRequest {
  if (request.operation.type !== 'send' || request.operation.isOwnKey) return request;
  const { key, alias: _, ...operation } = request.operation;
  if (key === undefined) return request;
  return { ...request, operation: operation.sender ? { ...operation, key } : operation };
}

/** Unlike `push`, it leaves no spare room in a list that stays in memory. It is faster than `concat`. */
const appended = <T>(list: readonly T[], item: T): T[] => list.toSpliced(list.length, 0, item);

/** Records that `draft` is the result of a request. Without `isFirst`, an earlier step has recorded its key. */
export function recordRequest(
  draft: EntityDraft,
  { operation, caller, floor, sequence, at }: NumberedRequest,
  now: number,
  isFirst: boolean,
  outcome?: StoredOutcome,
  code?: string,
  eventType?: string,
): void {
  const hasNewKey = isFirst && operation.key !== undefined;
  if (hasNewKey) {
    const use = [purposeOf(operation.type, eventType), at, draft.revision] as const;
    // An event that repeats the key of a creation or a deletion is not taken.
    const ofAppKey = (!operation.sender || operation.alias) && { outcome: outcome ?? [], use };
    draft.receipts = withKey(draft.receipts, operation, { ...ofAppKey, ...(code && { code }) });
  }
  if (operation.sender) return;
  // The request's caller becomes the last one.
  const others: CallerRecord[] = [];
  let own: CallerRecord | undefined;
  let excess = draft.callers.length - MAX_CALLERS;
  for (const each of draft.callers) {
    if (each.caller === caller) own = each;
    else if (excess-- <= 0 && each.at >= now - MAX_REQUEST_AGE_MS) others.push(each);
    else draft.forgottenAt = Math.max(draft.forgottenAt, each.at);
  }
  const applied = appended(own?.applied.filter((each) => each >= floor && each !== sequence) ?? [], sequence);
  const { revision } = draft;
  draft.callers = appended(others, {
    caller,
    floor: Math.max(floor, own?.floor ?? 0),
    applied,
    at: Math.max(at, own?.at ?? at),
    revision,
    outcome,
  });
}

/** Frees the key of a request whose step is undone. Only the app may repeat that request. */
export const withoutReceipt = (
  state: EntityState,
  { caller, sequence, operation }: NumberedRequest,
): Partial<EntityState> => ({
  receipts: state.receipts.filter(({ key }) => !keysOf(operation).includes(key)),
  callers: state.callers.map((each) =>
    each.caller === caller && each.applied.includes(sequence)
      ? { ...each, revision: 0, undone: sequence, applied: each.applied.filter((number) => number !== sequence) }
      : each,
  ),
});

/** Until when the receipts that are written now must be kept. */
export const receiptExpiry = ({ keyTtlMs }: OwnerContext, now: number): number => now + Math.max(keyTtlMs, MIN_KEEP_MS);
