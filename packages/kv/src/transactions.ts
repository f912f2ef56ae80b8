import { assert } from '@synod/protocol';
import type { KvCompare, KvOperation, KvResult, OperationRefusal, ResponseTo, Transaction } from './commands.ts';
import { MAX_DELETED_KEYS, MAX_TRANSACTION_BYTES, utf8Length } from './limits.ts';
import { type KvEntry, type KvState, leasesOf, withEntry } from './state.ts';

// Transactions as pure functions.
// A transaction over several shards takes the same steps, each on the keys of one shard.

type Put = Extract<KvOperation, { type: 'put' }>;

function relates<T>(left: T, is: '=' | '!=' | '<' | '>' | undefined, right: T): boolean {
  if (is === '<') return left < right;
  if (is === '>') return left > right;
  return (left === right) !== (is === '!=');
}

export function compareHolds(state: KvState, compare: KvCompare): boolean {
  const entry = state.get(compare.key);
  if ('exists' in compare) return compare.exists === (entry !== undefined);
  if ('revision' in compare) return relates(entry?.revision ?? 0, compare.is, compare.revision);
  return entry !== undefined && relates(entry.value, compare.is, compare.value);
}

/** The keys that a transaction may read or write, each once. */
export const transactionKeys = ({ compare, success, failure }: Transaction): string[] => [
  ...new Set([...compare, ...success, ...failure].map(({ key }) => key)),
];

/** Returns the reason why the operations cannot be applied, if any. */
export function operationRefusalOf(state: KvState, operations: readonly KvOperation[]): OperationRefusal | undefined {
  const added = new Map<number, number>();
  const written = new Map<string, string>();
  let read = 0;
  for (const operation of operations) {
    const { key } = operation;
    if (operation.type === 'get') read += utf8Length(written.get(key) ?? state.get(key)?.value ?? '');
    else written.set(key, operation.type === 'put' ? operation.value : '');
    if (read > MAX_TRANSACTION_BYTES) return { type: 'readsTooMuch' };
    if (operation.type !== 'put' || operation.lease === undefined) continue;
    const id = operation.lease;
    const keys = leasesOf(state).get(id)?.keys;
    if (!keys) return { type: 'noLease', id };
    if (keys.has(key)) continue;
    const count = (added.get(id) ?? 0) + 1;
    if (keys.size + count > MAX_DELETED_KEYS) return { type: 'leaseFull', id };
    added.set(id, count);
  }
  return undefined;
}

/** The entry that a put at index `revision` writes. */
export function entryOfPut({ value, lease, ttlMs }: Put, revision: number): KvEntry {
  if (lease !== undefined) return { value, revision, lease };
  return ttlMs === undefined ? { value, revision } : { value, revision, ttlMs };
}

/** Applies operations that `operationRefusalOf` allows. All writes get the revision `index`. */
export function applyOperations(
  before: KvState,
  operations: readonly KvOperation[],
  index: number,
): readonly [KvState, KvResult[]] {
  let state = before;
  const results = operations.map((operation): KvResult => {
    const { key } = operation;
    const entry = state.get(key);
    if (operation.type === 'get') return { type: 'get', key, entry: entry ?? null };
    if (operation.type === 'delete') {
      state = withEntry(state, key, undefined);
      return { type: 'delete', key, revision: entry ? index : null };
    }
    assert(operation.lease === undefined || leasesOf(state).has(operation.lease), 'the lease of a put exists');
    state = withEntry(state, key, entryOfPut(operation, index));
    return { type: 'put', key, revision: index, created: !entry };
  });
  return [state, results];
}

export function transact(
  state: KvState,
  { compare, success, failure }: Transaction,
  index: number,
): readonly [KvState, ResponseTo<'transact'>] {
  const succeeded = compare.every((each) => compareHolds(state, each));
  const operations = succeeded ? success : failure;
  const refusal = operationRefusalOf(state, operations);
  if (refusal) return [state, refusal];
  const [next, results] = applyOperations(state, operations, index);
  return [next, { type: 'transacted', succeeded, results }];
}
