/** @module-tag exhaustive */

import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { actorOf } from '@synod/protocol';
import type { System } from '@synod/runtime';
import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { describe, expect, it } from 'vitest';

const LONG = { timeoutMs: 30_000 };

const replicasOn = (world: ShardedTestCluster, name: string) =>
  world
    .node(name)
    .status()
    .shards?.filter(({ replica }) => replica).length;

describe('a shard that moves', () => {
  it('accepts writes meanwhile, keeps its watches and sessions, and frees the old disk', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4, raft: { snapshotBytes: 500 } });
    const { leader: from, outsider: to } = world.around(0);
    const [key] = world.keysOf(0);
    const seen = world.names.map((name) => {
      const values: (string | null)[] = [];
      world
        .node(name)
        .watch({ key }, 0)
        .subscribe(({ value }) => values.push(value));
      return values;
    });
    const session = { clientId: await world.settle(world.node(to).openSession()), sequenceNum: 1, answeredBelow: 1 };
    const first = await world.settle(world.node(to).put(key, '0', { session }));
    const written = ['0'];
    const write = async (name: string) => {
      await world.settle(world.node(name).put(key, String(written.length)));
      written.push(String(written.length));
    };
    while (written.length < 20) await write(from);

    const moved = world.node(from).moveShard(0, { from, to }, LONG);
    while (world.node(from).status().shards?.[0]?.replica) await write(world.pick(world.names));
    await world.settle(moved);
    await write(from);

    expect(world.around(0).nodes).toContain(to);
    expect(world.around(0).outsider).toBe(from);
    expect(await world.settle(world.node(from).put(key, '0', { session }))).toEqual(first);
    await world.until(() => seen.every((values) => values.length >= written.length));
    for (const values of seen) expect(values).toEqual(written);
    expect(await world.storages.get(from)?.recover('raft.0')).toBeUndefined();

    await world.settle(world.node(to).moveShard(0, { from, to }));
    await world.settle(world.node(to).moveShard(0, { from: to, to: from }, LONG));
    expect((await world.settle(world.node(to).get(key)))?.value).toBe(written.at(-1));
  });

  it('leaves nothing in the memory of the old node', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4 });
    const { leader: from, outsider: to } = world.around(0);
    const system = world.system(to);
    const spawn = system.spawn.bind(system) as (...given: unknown[]) => Promise<object>;
    const actors: WeakRef<object>[] = [];
    system.spawn = (async (...given: unknown[]) => {
      const actor = await spawn(...given);
      actors.push(new WeakRef(actor));
      return actor;
    }) as System['spawn'];
    await world.settle(world.node(to).moveShard(0, { from, to }, LONG));
    await world.settle(world.node(to).moveShard(0, { from: to, to: from }, LONG));
    await world.clock.advance(1_500);
    // A WeakRef holds its target until the end of the turn.
    await setImmediate();
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();
    expect(actors.map((actor) => actor.deref() !== undefined)).toEqual([false]);
  });

  it('reaches its target even if the leader that accepted the move dies', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4 });
    const { leader: from, outsider: to } = world.around(0);
    void world
      .node(from)
      .moveShard(0, { from, to })
      .catch(() => {});
    await world.until(() => world.node(from).status().shards?.[0]?.replica?.peers.includes(to));
    await world.kill(from);
    await world.calm();
    expect(world.around(0).nodes).toContain(to);
    await world.start(from);
    await world.until(() => replicasOn(world, from) === 2);
  });

  it('can be cancelled while its target is down', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4 });
    const { nodes, leader: from, outsider: to } = world.around(0);
    await world.kill(to);
    const node = world.node(from);
    await world.calm();
    const stuck = node.moveShard(0, { from, to }, { timeoutMs: 1_000 });
    await expect(world.settle(stuck)).rejects.toMatchObject({ code: 'KV_TIMEOUT', definite: false });
    expect(node.routes().shards[0]).toMatchObject({ nodes, target: expect.arrayContaining([to]) });
    await world.settle(node.moveShard(0, { from: to, to: from }));
    expect(node.routes().shards[0]).toMatchObject({ nodes, target: null });

    const other = nodes.find((each) => each !== from) as string;
    for (const [shard, move] of [
      [4, { from, to }],
      [0, { from, to: other }],
      [0, { from, to: 'n9' }],
      [0, { from, to: 'a b' }],
    ] as const)
      await expect(world.settle(node.moveShard(shard, move))).rejects.toMatchObject({ code: 'KV_MOVE_INVALID' });
  });

  it('is found by a node whose routes are stale', async () => {
    const world = await ShardedTestCluster.create({ nodes: 4 });
    const { leader, outsider } = world.around(0);
    world.loses = ({ to }) => to === `raft.routes@${outsider}`;
    world.isolated = [leader];
    await world.clock.advance(600);
    world.isolated = [];
    expect(world.node(outsider).routes().shards[0]?.leader).toBe(leader);
    const [key] = world.keysOf(0);
    await world.settle(world.node(outsider).put(key, 'found'));
    expect((await world.settle(world.node(outsider).get(key)))?.value).toBe('found');
  });
});

describe('members', () => {
  it('get an even share of replicas and leaderships when added, and lose it when removed', async () => {
    const world = await ShardedTestCluster.create({ nodes: 1 });
    const keys = [0, 1, 2, 3].map((shard) => world.keysOf(shard)[0]);
    await world.settle(Promise.all(keys.map((key) => world.node('n1').put(key, key))));
    for (const name of ['n2', 'n3', 'n4']) {
      await world.start(name);
      await world.settle(world.node('n1').changeMembers({ add: [name] }, LONG));
    }
    await world.until(() => world.names.every((name) => replicasOn(world, name) === 3));
    await world.until(
      () =>
        new Set(
          world
            .node('n1')
            .routes()
            .shards.map(({ leader }) => leader),
        ).size === 4,
    );

    await world.settle(world.node('n2').changeMembers({ remove: ['n1'] }, LONG));
    expect(replicasOn(world, 'n1')).toBe(0);
    await world.kill('n1');
    await world.kill('n3');
    await world.start('n5');
    await world.settle(world.node('n2').changeMembers({ add: ['n5'], remove: ['n3'] }, LONG));
    await world.calm();
    for (const { nodes } of world.node('n5').routes().shards) expect(nodes).toEqual(['n2', 'n4', 'n5']);
    expect(world.node('n5').status().members).toEqual({ voters: ['n2', 'n4', 'n5'], learners: [] });
    expect((await world.settle(world.node('n5').list())).entries.map(({ key }) => key)).toEqual(keys.toSorted());
    const none = world.node('n2').changeMembers({ remove: world.names });
    await expect(world.settle(none)).rejects.toMatchObject({ code: 'KV_MEMBERS_INVALID' });
  });

  it('are not removed if the remaining ones have no running majority', async () => {
    const world = await ShardedTestCluster.create({ nodes: 3 });
    await world.kill('n3');
    const removal = world.node('n1').changeMembers({ remove: ['n2'] });
    await expect(world.settle(removal)).rejects.toMatchObject({ code: 'KV_TIMEOUT', definite: true });
    for (const shard of [0, 1, 2, 3]) await world.settle(world.node('n1').put(world.keysOf(shard)[0], 'value'));
  });

  it('hand over their leaderships when they close', async () => {
    const world = await ShardedTestCluster.create();
    const began = world.clock.now();
    await world.settle(world.node('n1').close());
    await world.calm(['n2', 'n3']);
    expect(world.clock.now() - began).toBeLessThan(100);
  });
});

it('the idle groups of a node send their heartbeats at the same moments', async () => {
  const world = await ShardedTestCluster.create({ shards: 8 });
  await world.clock.advance(200);
  const moments = new Set<number>();
  const groups = new Set<string>();
  world.loses = ({ from, message }) => {
    if (message.type !== 'AppendEntries') return false;
    moments.add(world.clock.now());
    groups.add(actorOf(from));
    return false;
  };
  await world.clock.advance(500);
  expect([groups.size, moments.size]).toEqual([9, 10]);
});
