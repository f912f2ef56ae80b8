/** @module-tag exhaustive */

import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type KvNode, readKvBackup } from '../../src/index.ts';

const readers = {
  list: async (node: KvNode) => (await node.list()).entries.map(({ key }) => key),
  backup: async (node: KvNode) =>
    [...(await readKvBackup(node.backup())).state.keys()].filter((key) => /^\d+$/.test(key)),
};

/** Four shards, of which the last has no leader. */
async function withBrokenShard() {
  const store = await ShardedTestCluster.create();
  const node = store.node('n1');
  const lease = await store.settle(node.grantLease(600_000));
  for (const shard of [0, 3]) await store.settle(node.put(store.keysOf(shard)[0], 'x', { lease: lease.id }));
  store.loses = ({ to }) => /\D3@/.test(to);
  await store.clock.advance(3_000);
  return { store, node, lease };
}

describe.each(['list', 'backup'] as const)('a %s of several shards', (kind) => {
  it('is a consistent snapshot, and does not starve writes when several run concurrently', async () => {
    const store = await ShardedTestCluster.create();
    store.delayMs = () => 1 + 15 * store.random() ** 4;
    const writer = store.node('n3');
    await store.settle(writer.put('0', ''));
    const seen: number[][] = [];
    let isDone = false;
    // The store always has one key, or two consecutive ones.
    const write = async () => {
      for (let at = 0; at < 40; at++) {
        await writer.put(`${at + 1}`, '', { timeoutMs: 2_000 });
        await writer.delete(`${at}`, { timeoutMs: 2_000 });
      }
      isDone = true;
    };
    const read = async (name: string) => {
      while (!isDone) seen.push((await readers[kind](store.node(name))).map(Number));
    };
    await store.settle(Promise.all([write(), ...['n1', 'n1', 'n2', 'n3'].map(read)]));
    expect(new Set(seen.flat()).size).toBeGreaterThan(5);
    expect(seen.filter((keys) => keys.length === 0 || Math.max(...keys) - Math.min(...keys) > 1)).toEqual([]);
  });

  it('fails if a shard has no leader, and does not block the others', async () => {
    const { store, node } = await withBrokenShard();
    let failure: unknown;
    readers[kind](node).catch((error) => {
      failure = error;
    });
    for (let puts = 0; !failure && puts < 100; puts++) {
      await store.settle(node.put(store.keysOf(puts % 3)[0], 'y', { timeoutMs: 100 }));
      await store.clock.advance(200);
    }
    expect(failure).toMatchObject({ code: expect.stringMatching(/^KV_(NO_LEADER|TIMEOUT)$/), definite: true });
  });
});

it.each<[string, (node: KvNode, lease: number) => Promise<unknown>]>([
  ['deletePrefix', (node) => node.deletePrefix('k')],
  ['grantLease', (node) => node.grantLease(1_000)],
  ['renewLease', (node, lease) => node.renewLease(lease)],
  ['revokeLease', (node, lease) => node.revokeLease(lease)],
])('the error of %s is not definite if only some shards fail', async (_, request) => {
  const { store, node, lease } = await withBrokenShard();
  await expect(store.settle(request(node, lease.id))).rejects.toMatchObject({ definite: false });
});

it('a backup fetches the keys of other nodes only as fast as it is read', async () => {
  const store = await ShardedTestCluster.create({ nodes: 4 });
  const node = store.node(store.around(0).outsider);
  for (const key of store.keysOf(0, 20)) await store.settle(node.put(key, 'x'.repeat(300_000)));
  let parts = 0;
  store.loses = ({ to, message }) => {
    if (to.includes('desk') && JSON.stringify(message).includes('"part"')) parts++;
    return false;
  };
  const chunks = node.backup();
  await store.settle(chunks.next());
  await store.clock.advance(1_000);
  expect(parts).toBeLessThanOrEqual(2);
  while (!(await store.settle(chunks.next())).done);
  expect(parts).toBeGreaterThanOrEqual(20);
});

it('the outcomes of transactions do not fill the quota, and are released when the client acknowledges them', async () => {
  const store = await ShardedTestCluster.create({ shards: 2, raft: { maxStateBytes: 100_000 } });
  const spawn = vi.spyOn(Object.getPrototypeOf(store.system('n1')), 'spawn');
  onTestFinished(() => spawn.mockRestore());
  await store.kill('n1');
  const node = await store.start('n1');
  await store.calm();
  const raft = await spawn.mock.results[spawn.mock.calls.findIndex(([name]) => name === 'raft.0')]?.value;
  const [counter] = store.keysOf(0);
  const [document] = store.keysOf(1);
  await store.settle(node.put(document, 'x'.repeat(10_000)));
  const clientId = await store.settle(node.openSession());
  const success = [
    { type: 'get', key: document },
    { type: 'put', key: counter, value: '' },
  ] as const;
  const transact = (sequenceNum: number, answeredBelow: number) =>
    store.settle(node.transact({ success }, { session: { clientId, sequenceNum, answeredBelow } }));
  const kept = async () => {
    await store.clock.advance(500);
    return raft.getSnapshot().context.replicated.state.records.size;
  };
  for (let number = 1; number <= 20; number++) await transact(number, 1);
  expect(await kept()).toBe(20);
  await transact(21, 21);
  expect(await kept()).toBe(1);
});
