import { assert } from '@synod/protocol';
import type { DurableChange } from '@synod/protocol/internal/host';
import { encodeHead, encodeRecord, type FieldHead, fieldPrefix, headKey, type IndexRange, itemKey } from './records.ts';
import { assertStorableChange } from './storable.ts';

/** A put of a record, whose checksum is added later; or a removal, if `record` is undefined. */
export interface RecordOperation {
  readonly key: Buffer;
  readonly record: Buffer | undefined;
}

/**
 * Returns the operations for `change`, and the field's new head. Only the changed items of a sequence are written. When
 * a sequence shrinks, the head marks the excess items as stale. They are removed gradually: up to `sweep` per call,
 * plus one per item written.
 */
export function fieldWrites(
  actor: string,
  change: DurableChange,
  before: FieldHead | undefined,
  sweep: number,
): { readonly operations: RecordOperation[]; readonly head: FieldHead } {
  assertStorableChange(actor, change);
  const prefix = fieldPrefix(actor, change.field);
  const operations: RecordOperation[] = [];
  let head: FieldHead;
  if (change.kind === 'value') {
    head = { kind: 'value', value: change.value, stale: remove(operations, prefix, outside(before, 0, 0), sweep) };
  } else {
    const { keep, items } = change;
    const start = startAfter(`${actor}.${change.field}`, change, before);
    for (const [offset, item] of items.entries()) {
      const key = itemKey(prefix, keep + offset);
      operations.push({ key, record: encodeRecord(item) });
    }
    const length = keep + items.length;
    const stale = remove(operations, prefix, outside(before, start, length), sweep + items.length);
    head = { kind: 'sequence', start, length, stale };
  }
  operations.push({ key: headKey(prefix), record: encodeHead(head) });
  return { operations, head };
}

/** Builds a no-op change, whose write removes some of the field's stale items. */
export const noOpChange = (field: string, head: FieldHead): DurableChange =>
  head.kind === 'value'
    ? { field, kind: 'value', value: head.value }
    : { field, kind: 'sequence', keep: head.length, start: head.start, items: [] };

/** Returns the sequence's start after `change`, consistently with `applyDurable`. */
function startAfter(
  what: string,
  change: Extract<DurableChange, { readonly kind: 'sequence' }>,
  before: FieldHead | undefined,
): number {
  const { keep } = change;
  const old = before?.kind === 'sequence' ? before : { start: 0, length: 0 };
  const start = Math.max(Math.min(old.start, keep), change.start ?? 0);
  assert(keep === Math.max(Math.min(old.length, keep), start), `${what}: keeps items that were never written`);
  return start;
}

/** Returns the ranges of a field's stored items that are outside `start` to `length`. */
function outside(before: FieldHead | undefined, start: number, length: number): IndexRange[] {
  const ranges: IndexRange[] = [];
  const add = (from: number, to: number): void => {
    const last = ranges.at(-1);
    if (from >= to) return;
    if (last?.[1] === from) ranges[ranges.length - 1] = [last[0], to];
    else ranges.push([from, to]);
  };
  for (const [from, to] of onDisk(before)) {
    add(from, Math.min(to, start));
    add(Math.max(from, length), to);
  }
  return ranges;
}

/** Returns the ranges of a field's stored items, in order. */
function onDisk(head: FieldHead | undefined): readonly IndexRange[] {
  if (head?.kind !== 'sequence') return head?.stale ?? [];
  const kept: IndexRange = [head.start, head.length];
  return head.stale.length === 0 ? [kept] : [...head.stale, kept].sort(([a], [b]) => a - b);
}

/** Removes up to `limit` of the `stale` items from the end, and returns the remaining ranges. */
function remove(
  operations: RecordOperation[],
  prefix: Buffer,
  stale: readonly IndexRange[],
  limit: number,
): readonly IndexRange[] {
  const left = [...stale];
  let budget = limit;
  for (let last = left.pop(); last; last = left.pop()) {
    const [from, to] = last;
    const end = Math.max(from, to - budget);
    for (let index = to - 1; index >= end; index--) operations.push({ key: itemKey(prefix, index), record: undefined });
    budget -= to - end;
    if (end > from) return [...left, [from, end]];
  }
  return left;
}
