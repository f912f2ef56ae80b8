import { HashSum } from '@synod/replicated/internal/compare';
import { describe, expect, it } from 'vitest';
import { shardStateOf } from '../../src/commit/index.ts';
import { itemsOfShard, itemsOfStore } from '../../src/compare/hash.ts';
import { snapshots } from '../../src/snapshots.ts';
import { type KvEntry, type KvState, withEntry, withLease } from '../../src/state.ts';
import { kvStore } from '../../src/store.ts';

function hashOf(items: Iterable<string>): string {
  const sum = new HashSum();
  for (const item of items) sum.add(item);
  return sum.toString();
}

const LEASE = { id: 7, ttlMs: 5_000, revision: 7 };
const storeOf = (entries: Record<string, KvEntry>, lease: typeof LEASE & { owner?: string } = LEASE): KvState =>
  Object.entries(entries).reduce((state, each) => withEntry(state, ...each), withLease(kvStore.initial, 7, lease));

const a = { value: 'bc', revision: 1 };
const b = { value: 'ü', revision: 2, lease: 7 };
const RECORD = { role: 'command', id: '0.1', since: 1, value: 'waiting', timer: null, bytes: 9 } as const;
const shardWith = (context: unknown) => hashOf(itemsOfShard(shardStateOf(storeOf({ a, b }), [{ ...RECORD, context }])));

describe('the hash of a state', () => {
  it('does not depend on the order of keys or fields, or on a snapshot', () => {
    const one = storeOf({ a, b });
    const other = storeOf({ b, a });
    expect([...itemsOfStore(one)]).not.toEqual([...itemsOfStore(other)]);
    const states = [one, other, snapshots.restore(snapshots.save(other))];
    expect(new Set(states.map((state) => hashOf(itemsOfStore(state)))).size).toBe(1);
    expect(shardWith({ x: 1, y: [{ p: 1, q: 2 }], z: undefined })).toBe(shardWith({ y: [{ q: 2, p: 1 }], x: 1 }));
  });

  it('changes with each key, value, revision, lifetime, lease and transaction', () => {
    const stores = [
      storeOf({ a, b }),
      storeOf({ a }),
      storeOf({ ab: { ...a, value: 'c' }, b }),
      ...[{ value: 'bd' }, { revision: 3 }, { lease: 7 }, { ttlMs: 7 }].map((it) => storeOf({ a: { ...a, ...it }, b })),
      ...[{ ttlMs: 1 }, { revision: 8 }, { owner: 'shop' }].map((it) => storeOf({ a, b }, { ...LEASE, ...it })),
    ];
    const hashes = [...stores.map((state) => hashOf(itemsOfStore(state))), shardWith(1), shardWith(2)];
    expect(new Set(hashes).size).toBe(hashes.length);
  });

  it('is the same in all releases of one wire format, because their nodes compare it', () => {
    expect(shardWith({ type: 'get', key: 'a' })).toMatchInlineSnapshot(`"138b71a5bed46a824ffc732a84df8be2"`);
  });
});
