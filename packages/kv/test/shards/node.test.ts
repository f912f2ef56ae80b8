/** @module-tag exhaustive */

import { createMemoryStorage, createSystem } from '@synod/runtime';
import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { firstValueFrom } from 'rxjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { readKvBackup } from '../../src/backup/read.ts';
import type { KvChange } from '../../src/changes.ts';
import { createKvNode } from '../../src/node.ts';
import { createShardedKvNode } from '../../src/shards/node.ts';
import { numbersBelow } from '../../src/shards/placement.ts';
import { restoreShardedKvNodes } from '../../src/shards/restore.ts';

const KEYS = numbersBelow(24).map((at) => `k${String(at).padStart(2, '0')}`);

const fill = (world: ShardedTestCluster, name = 'n1') =>
  world.settle(Promise.all(KEYS.map((key) => world.node(name).put(key, key))));

describe('a store with four shards on four nodes', () => {
  it('serves every key on every node, and lists them in order', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4 });
    await fill(world);
    for (const name of world.names) {
      const node = world.node(name);
      const read = await world.settle(
        Promise.all(KEYS.map((key) => node.get(key, { maxStaleMs: name === 'n2' ? 100 : 0 }))),
      );
      expect(read.map((entry) => entry?.value)).toEqual(KEYS);
      expect(node.status().shards?.filter(({ replica }) => replica)).toHaveLength(3);
    }
    const first = await world.settle(world.node('n4').list({ limit: 10 }));
    const rest = await world.settle(world.node('n3').list({ after: first.next as string }));
    expect([...first.entries, ...rest.entries].map(({ key }) => key)).toEqual(KEYS);
    await world.until(() => world.names.every((name) => world.node(name).status().keys === KEYS.length));
    expect(
      new Set(
        world
          .node('n1')
          .routes()
          .shards.map(({ leader }) => leader),
      ).size,
    ).toBe(4);
  });

  it('deletes the keys of an expired lease on all shards', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4 });
    const node = world.node('n1');
    const { id: lease } = await world.settle(node.grantLease(1_000));
    await world.settle(Promise.all(KEYS.map((key) => node.put(key, key, { lease }))));
    expect((await world.settle(node.getLease(lease)))?.keys).toEqual(KEYS);
    await world.clock.advance(1_200);
    expect((await world.settle(node.list())).entries).toEqual([]);
  });

  it("restricts a session to its owner, and applies a client's command once, whichever node it asks", async () => {
    const world = await ShardedTestCluster.create({ nodes: 4 });
    const clientId = await world.settle(world.node('n1').openSession({ owner: 'ann' }));
    const session = { clientId, sequenceNum: 1, answeredBelow: 1, owner: 'ann' };
    const puts = await world.settle(
      Promise.all(world.names.map((name) => world.node(name).put('a', '1', { session }))),
    );
    expect(puts).toEqual(Array(4).fill({ revision: puts[0]?.revision, created: true }));
    for (const other of [{ owner: 'bob' }, { clientId: 999 }]) {
      const put = world.node('n2').put('a', '2', { session: { ...session, ...other } });
      await expect(world.settle(put)).rejects.toMatchObject({ code: 'KV_SESSION_EXPIRED' });
    }
  });

  it('resumes a watch from a position, also for shards that the node does not hold, and reports when that is too old', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4, maxChanges: 20 });
    const { position } = await world.settle(world.node('n1').list());
    await fill(world);
    const seen: KvChange[] = [];
    const watch = world
      .node('n2')
      .watch({ prefix: 'k' }, position)
      .subscribe((change) => seen.push(change));
    await world.until(() => seen.length === KEYS.length);
    watch.unsubscribe();
    expect(seen.map(({ key }) => key).sort()).toEqual(KEYS);
    const later: string[] = [];
    world
      .node('n3')
      .watch({ prefix: 'k' }, seen[9]?.position)
      .subscribe(({ key }) => later.push(key));
    await world.until(() => later.length === KEYS.length - 10);
    expect(later.sort()).toEqual(
      seen
        .slice(10)
        .map(({ key }) => key)
        .sort(),
    );

    const [key] = world.keysOf(0);
    const outsider = world.node(world.around(0).outsider);
    for (const _ of KEYS) await world.settle(outsider.put(key, 'again'));
    await world.clock.advance(100);
    await expect(world.settle(firstValueFrom(outsider.watch({ key }, position)))).rejects.toMatchObject({
      code: 'KV_COMPACTED',
    });
  });

  it('writes one backup, which can be restored with a different shard count', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4 });
    await fill(world);
    const [large, ...more] = world.keysOf(0, 3);
    for (const key of [large, ...more]) await world.settle(world.node('n1').put(key, 'x'.repeat(300_000)));
    const { id: lease } = await world.settle(world.node('n1').grantLease(60_000));
    await world.settle(world.node('n1').put('leased', 'yes', { lease }));
    const keys = (await world.settle(world.node('n1').list({ keysOnly: true }))).entries;
    const backup = await world.settle(readKvBackup(world.node(world.around(0).outsider).backup()));

    const storages = new Map(['n1', 'n2', 'n3'].map((name) => [name, createMemoryStorage()]));
    await restoreShardedKvNodes(backup, storages, { shards: 3, replicas: 2 });
    await expect(restoreShardedKvNodes(backup, storages, { shards: 3 })).rejects.toMatchObject({
      code: 'STORAGE_NOT_EMPTY',
    });
    const restored = await ShardedTestCluster.create({ shards: 3, storages });
    const node = restored.node('n2');
    expect((await restored.settle(node.list({ keysOnly: true }))).entries).toEqual(keys);
    expect((await restored.settle(node.get(large)))?.value).toHaveLength(300_000);
    expect((await restored.settle(node.getLease(lease)))?.keys).toEqual(['leased']);
  });

  it('gives each shard its part of the quota', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4, raft: { maxStateBytes: 4_000 } });
    const node = world.node(world.around(0).outsider);
    const quotas: string[] = [];
    node.quota$.subscribe((quota) => quotas.push(quota));
    const [key, other] = world.keysOf(0, 2) as [string, string];
    await world.settle(node.put(key, 'x'.repeat(1_000)));
    await expect(world.settle(node.put(other, 'x'))).rejects.toMatchObject({ code: 'KV_QUOTA_REACHED' });
    await world.settle(node.put(world.keysOf(1)[0], 'x'));
    await world.until(() => quotas.includes('reached'));
    await world.settle(node.delete(key));
    await world.until(() => quotas.at(-1) === 'free');
    expect(node.status().quotaBytes).toBe(4_000);
  });

  it('finds its shards after a restart of all nodes, and after one has lost its disk', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4 });
    await fill(world);
    for (const name of world.names) await world.kill(name);
    for (const name of world.founders) await world.start(name);
    await world.calm();
    await world.kill('n2');
    world.storages.delete('n2');
    const node = await world.start('n2', { join: true });
    const isWhole = () =>
      node.status().shards?.filter(({ replica }) => replica?.lastApplied && replica.members.voters.includes('n2'))
        .length === 3;
    await world.until(isWhole);
    await world.clock.advance(1_000);
    await world.kill('n1');
    expect((await world.settle(node.list())).entries.map(({ key }) => key)).toEqual(KEYS);
  });
});

describe('the number of shards', () => {
  it('is stored, and a node with a different shard count is refused', async () => {
    const world = await ShardedTestCluster.create();
    await world.kill('n1');
    const mismatch = { code: 'KV_SHARDS_MISMATCH', details: { shards: 4 } };
    await expect(world.start('n1', { shards: 8 })).rejects.toMatchObject(mismatch);
    const system = await createSystem({ node: 'n1', storage: world.storages.get('n1') as never, clock: world.clock });
    await expect(createKvNode({ system, peers: [] })).rejects.toMatchObject(mismatch);
    await system.kill();

    const joiner = await world.start('n4', { shards: 8 });
    void world
      .node('n2')
      .changeMembers({ add: ['n4'] })
      .catch(() => {});
    await world.until(() => joiner.routes().epoch > 0);
    await expect(joiner.put('a', '1')).rejects.toMatchObject(mismatch);
  });

  it('cannot be raised for an unsharded store, and must be an integer from 2 to 256', async () => {
    const system = await createSystem({ node: 'n1', storage: createMemoryStorage() });
    onTestFinished(() => system.shutdown());
    await (await createKvNode({ system, peers: [] })).close();
    await expect(createShardedKvNode({ system, peers: [], shards: 8 })).rejects.toMatchObject({
      code: 'KV_SHARDS_MISMATCH',
    });
    for (const shards of [0, 1, 2.5, 257])
      await expect(createShardedKvNode({ system, peers: [], shards })).rejects.toMatchObject({
        code: 'KV_SHARDS_INVALID',
      });
  });
});
