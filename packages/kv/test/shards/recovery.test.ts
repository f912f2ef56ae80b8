/** @module-tag slow */

import { recoverGroups } from '@synod/replicated';
import { createSystem, type Storage } from '@synod/runtime';
import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { expect, it } from 'vitest';

const LONG = { timeoutMs: 30_000 };

/** Recovers `node`, and empties all other disks. */
async function recover(world: ShardedTestCluster, node: string, peers: readonly string[]) {
  for (const name of world.names) {
    await world.kill(name);
    if (name !== node) world.storages.delete(name);
  }
  const storage = world.storages.get(node) as Storage;
  const system = await createSystem({ node, storage, clock: world.clock, log: false });
  await world.settle(
    recoverGroups({ system, peers, tokensAbove: 0, confirm: () => true }).finally(() => system.shutdown()),
  );
}

it('a recovered store moves its shards to the new nodes, and reuses no revision', async () => {
  const world = await ShardedTestCluster.create({ shards: 2 });
  const keys = [0, 1].flatMap((shard) => world.keysOf(shard));
  for (const key of keys) await world.settle(world.node('n1').put(key, 'kept'));
  await world.clock.advance(200);
  await world.kill('n1');
  const lost = await world.settle(world.node('n2').put('lost', '', LONG));
  const peers = ['n2', 'n4', 'n5'];
  await recover(world, 'n1', peers);
  for (const name of ['n1', ...peers]) await world.start(name, { join: true });
  await world.calm();
  const { shards } = world.node('n1').routes();
  expect(shards.map(({ nodes }) => nodes.length)).toEqual([3, 3]);
  await world.kill('n1');
  for (const key of keys) expect((await world.settle(world.node('n5').get(key, LONG)))?.value).toBe('kept');
  expect((await world.settle(world.node('n5').put('lost', '', LONG))).revision).toBeGreaterThan(lost.revision + 1_000);
});

it.each([0, 1])('a transaction that shard %i of the survivor has missed leaves no lock', async (shard) => {
  for (const ms of [8, 16, 24, 32]) {
    const world = await ShardedTestCluster.create({ shards: 2 });
    const keys = [0, 1].flatMap((each) => world.keysOf(each));
    const put = (value: string) => ({ success: keys.map((key) => ({ type: 'put', key, value }) as const) });
    await world.settle(world.node('n3').transact(put('before')));
    world.loses = ({ to }) => to === `raft.${shard}@n3`;
    const interrupted = world.node('n1').transact(put('during'));
    interrupted.catch(() => {});
    await world.clock.advance(ms);
    await recover(world, 'n3', []);
    world.loses = () => false;
    const node = await world.start('n3');
    await world.settle(node.transact(put('after'), LONG));
    expect((await world.settle(node.list({ prefix: '' }))).entries.map(({ value }) => value)).toEqual([
      'after',
      'after',
    ]);
  }
});

it('a node that lacks a shard is not recovered', async () => {
  const world = await ShardedTestCluster.create({ shards: 3, replicas: 1 });
  await expect(recover(world, 'n1', [])).rejects.toThrow('n1 lacks the shards 1, 2 of the store "raft"');
});

it('stores that were recovered on each node stop, and one goes on when the others are empty', async () => {
  const world = await ShardedTestCluster.create({ shards: 2 });
  const [key] = world.keysOf(0);
  await world.settle(world.node('n1').put(key, 'kept'));
  await world.clock.advance(200);
  const { names, clock } = world;
  for (const node of names) await world.kill(node);
  for (const node of names) {
    const system = await createSystem({ node, storage: world.storages.get(node) as Storage, clock, log: false });
    await world.settle(recoverGroups({ system, peers: [], tokensAbove: 0, confirm: () => true }));
    await world.settle(system.shutdown());
  }
  for (const node of names) await world.start(node);
  await clock.advance(3_000);
  for (const node of names) {
    await expect(world.node(node).put(key, node)).rejects.toMatchObject({ code: 'KV_GROUP_MISMATCH', definite: true });
    const { problem, shards } = world.node(node).status();
    expect([problem?.code, shards?.filter(({ replica }) => replica)]).toEqual(['KV_GROUP_MISMATCH', []]);
  }
  const others = names.slice(1);
  for (const node of others) await world.kill(node).then(() => world.storages.delete(node));
  for (const node of others) await world.start(node, { join: true });
  await world.until(() => !world.node('n1').status().problem);
  await world.settle(world.node('n1').changeMembers({ add: others }, LONG));
  expect((await world.settle(world.node('n3').get(key, LONG)))?.value).toBe('kept');
});
