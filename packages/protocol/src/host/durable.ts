import { Sequence } from '../values/sequence.ts';

/** What one step changed in one durable field. */
export type DurableChange =
  | { readonly field: string; readonly kind: 'value'; readonly value: unknown }
  /**
   * Keeps the items before the index `keep`, and replaces the rest with `items`.
   * `start`: the sequence now starts at this index, at most `keep`; absent when that did not change.
   */
  | {
      readonly field: string;
      readonly kind: 'sequence';
      readonly keep: number;
      readonly items: readonly unknown[];
      readonly start?: number;
    };

/** The durable fields as last written. */
export type DurableState = Readonly<Record<string, unknown>>;

/** The fields of a context that survive a crash. */
export function durableState(fields: readonly string[], context: Readonly<Record<string, unknown>>): DurableState {
  const state: Record<string, unknown> = {};
  for (const field of fields) state[field] = context[field];
  return state;
}

/**
 * The changes that a step made to the durable fields, or undefined when there are none.
 * Fields are compared by identity.
 * For a `Sequence`, the cost depends on the size of the change, not on its length.
 */
export function durableChanges(
  fields: readonly string[],
  before: Readonly<Record<string, unknown>>,
  after: Readonly<Record<string, unknown>>,
): readonly DurableChange[] | undefined {
  let changes: DurableChange[] | undefined;
  for (const field of fields) {
    const old = before[field];
    const now = after[field];
    if (Object.is(old, now)) continue;
    changes ??= [];
    changes.push(now instanceof Sequence ? sequenceChange(field, old, now) : { field, kind: 'value', value: now });
  }
  return changes;
}

function sequenceChange(field: string, old: unknown, now: Sequence<unknown>): DurableChange {
  const before = old instanceof Sequence ? old : Sequence.empty<unknown>();
  const { start } = now;
  // Items that the previous version had dropped must be written again.
  const keep = start < before.start ? start : Math.max(start, Sequence.shared(before, now));
  const change = { field, kind: 'sequence', keep, items: now.slice(keep) } as const;
  return start === before.start ? change : { ...change, start };
}

/** Returns `state` with `changes` applied. */
export function applyDurable(state: DurableState, changes: readonly DurableChange[]): DurableState {
  const next: Record<string, unknown> = { ...state };
  for (const change of changes) {
    if (change.kind === 'value') next[change.field] = change.value;
    else {
      const old = next[change.field];
      const before = old instanceof Sequence ? old : Sequence.empty<unknown>();
      next[change.field] = before
        .take(change.keep)
        .drop(change.start ?? 0)
        .append(change.items);
    }
  }
  return next;
}
