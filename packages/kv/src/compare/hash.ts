import type { ShardState } from '../commit/state.ts';
import { type KvState, keyEntriesOf, leasesOf } from '../state.ts';

// Nodes of different versions compare these hashes.
// A change to the items or to the hash needs a new type of question in the comparer.

/** Lists the content of a store as strings, in any order. */
export function* itemsOfStore(state: KvState): Generator<string> {
  for (const [key, { value, revision, lease = '', ttlMs = '' }] of keyEntriesOf(state))
    yield `key ${revision} ${lease} ${ttlMs} ${key.length} ${key}${value}`;
  for (const { id, ttlMs, revision, owner } of leasesOf(state).values())
    yield `lease ${JSON.stringify([id, ttlMs, revision, owner])}`;
}

/** Lists the content of a shard: its store and the records of its transactions. */
export function* itemsOfShard({ kv, records }: ShardState): Generator<string> {
  yield* itemsOfStore(kv);
  for (const { bytes: _, ...record } of records.values()) yield `record ${JSON.stringify(record, canonical)}`;
}

/** Sorts the fields of objects and omits empty ones, because encoding and validation may change both. */
function canonical(_: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const fields = Object.entries(value).filter(([, each]) => each !== undefined && each !== null);
  return Object.fromEntries(fields.sort(([a], [b]) => (a < b ? -1 : 1)));
}
