import { encodeFieldPath, tryReadProperty } from '../code/term.ts';
import { withFieldValues } from './compose.ts';
import type { PayloadSlot } from './slot.ts';
import { allowsValue } from './space.ts';

const partAt = (value: unknown, path: readonly string[]): unknown => path.reduce(tryReadProperty, value);
const kindOf = (value: unknown): string => (Array.isArray(value) ? 'list' : typeof value);

export const withPartAt = (payload: unknown, path: readonly string[], part: unknown): unknown =>
  withFieldValues(payload, new Map([[encodeFieldPath(path), part]]));

/**
 * Whether `{ [event.field]: event.value }` stores the kind of value that the context's field holds.
 * Cases, schemas and types that list the keys may pair them with any value.
 */
export function keepsKinds(slot: PayloadSlot, payload: unknown, context: unknown): boolean {
  if (slot.cases || slot.drawn) return true;
  return slot.model.computedKeys.every(({ key, value, owner }) => {
    const name = partAt(payload, key);
    if (typeof name !== 'string') return true;
    const held = partAt(context, [...owner, name]);
    const stored = partAt(payload, value);
    if (held == null || stored == null || kindOf(held) === kindOf(stored)) return true;
    return !allowsValue(slot, withPartAt(payload, key, `${name}?`));
  });
}

/** Returns the payloads for which `keepsKinds` is true, or all if there is none. */
export function preferKeptKinds(slot: PayloadSlot, payloads: readonly unknown[], context: unknown): readonly unknown[] {
  if (slot.model.computedKeys.length === 0) return payloads;
  const kept = payloads.filter((each) => keepsKinds(slot, each, context));
  return kept.length > 0 ? kept : payloads;
}
