import type { OwnerContext } from '../../owner/context.ts';
import { type KeyReceipt, stateIfReadable } from '../../row/state.ts';
import { fingerprint, receiptRowId, rowIdOf } from '../../values/ids.ts';

// Stores keep the results of `callerKey`, so no version may change them.

function inStableForm(_: string, value: unknown): unknown {
  if (typeof value === 'bigint') return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if (Symbol.iterator in value) return [...(value as Iterable<unknown>)];
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}

/** The `id` of a caller stays the same when its role or its session changes. */
export const callerIdentity = (caller: unknown): string =>
  JSON.stringify((caller as { id?: unknown }).id ?? caller, inStableForm);

/** Names a caller towards its own page. */
export const userTagOf = (caller: unknown): string => fingerprint(callerIdentity(caller)).slice(0, 22);

/** Makes a key that no other caller can use up. */
export const callerKey = (caller: unknown, method: string, key: string): string =>
  `http:${fingerprint(JSON.stringify([callerIdentity(caller), method, key]))}`;

/** The receipt of the write with a key. Reading it from the store cannot cause a step. */
export async function storedReceipt({ table }: OwnerContext, id: string, key: string): Promise<KeyReceipt | undefined> {
  // `EntityHandle` adds this prefix to the keys of apps.
  const stored = `k${key}`;
  const findIn = async (rowId: string) =>
    stateIfReadable(await table.load(rowId))?.receipts.find((each) => each.key === stored);
  return (await findIn(rowIdOf(id))) ?? (await findIn(receiptRowId(rowIdOf(id), stored)));
}
