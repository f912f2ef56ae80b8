/** @module-tag exhaustive */

import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { expect, it } from 'vitest';

const LONG = { timeoutMs: 30_000 };
const FOUNDERS = ['n1'];
const LATER = ['n2', 'n3', 'n4'];

it('a store that its wiped founder has founded again stops serving, and gets no requests of the other nodes', async () => {
  const world = await ShardedTestCluster.create({ nodes: 1, shards: 2, replicas: 1 });
  const [key] = world.keysOf(0);
  await world.settle(world.node('n1').put(key, 'old'));
  for (const name of LATER) await world.start(name);
  await world.settle(world.node('n1').changeMembers({ add: LATER }, LONG));
  for (const { shard, nodes } of world.node('n1').routes().shards)
    if (nodes.includes('n1')) await world.settle(world.node('n1').moveShard(shard, { from: 'n1', to: 'n2' }, LONG));
  await world.kill('n1');
  world.storages.delete('n1');
  world.isolated = FOUNDERS;
  // Each start raises the terms of the empty store, so that its routes seem the newest.
  for (let starts = 0; starts < 6; starts++) {
    await world.kill('n1');
    await world.settle((await world.start('n1')).put(key, 'theirs'));
  }
  world.isolated = [];
  await world.clock.advance(6_000);
  await expect(world.node('n1').put(key, 'refused')).rejects.toMatchObject({ code: 'KV_GROUP_MISMATCH' });
  expect(
    world
      .node('n1')
      .status()
      .shards?.filter(({ replica }) => replica),
  ).toEqual([]);
  for (const name of LATER) expect((await world.settle(world.node(name).get(key)))?.value).toBe('old');

  await world.kill('n1');
  world.storages.delete('n1');
  await world.start('n1', { join: true });
  await world.clock.advance(6_000);
  for (const name of world.names) expect((await world.settle(world.node(name).get(key)))?.value).toBe('old');
});
