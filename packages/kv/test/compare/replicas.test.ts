/** @module-tag slow */

import { actorOf } from '@synod/protocol';
import { createMemoryStorage } from '@synod/runtime';
import type { MemoryStorage } from '@synod/runtime/internal';
import { VirtualCluster } from '@synod/test-support/kv/cluster';
import { falsifyStoredValue } from '@synod/test-support/kv/falsify';
import { ShardedTestCluster } from '@synod/test-support/kv/sharded-cluster';
import { Map as immutableMap } from 'immutable';
import { describe, expect, it, onTestFinished } from 'vitest';
import { restoreKvNodes } from '../../src/backup/restore.ts';
import { describeComparison, type KvComparison } from '../../src/compare/comparison.ts';
import type { KvNode } from '../../src/node.ts';
import { observedCluster, samplesOf, serve } from '../observe/observed.ts';

const ALL = ['n1', 'n2', 'n3'];
const EQUAL = { groups: [ALL], notCompared: [] };
const ON_REQUEST = { compareIntervalMs: 3_600_000 };

const compare = (node: KvNode) => node.compareReplicas?.() ?? expect.fail('comparisons are off');
const lastOf = (node: KvNode) => node.status().comparisons?.[0];
const storages = () => Object.fromEntries(ALL.map((node) => [node, createMemoryStorage()]));

async function clusterOf(options: Parameters<typeof VirtualCluster.create>[0]) {
  const virtual = await VirtualCluster.create(options);
  onTestFinished(() => virtual.settle(virtual.cluster.stop()));
  return { virtual, cluster: virtual.cluster, clock: virtual.clock };
}

describe('the comparison of replicas', () => {
  it('finds a replica that differs in an idle store, and reports it until the replica is replaced', async () => {
    const disks = storages();
    const { virtual, cluster, clock } = await clusterOf({ storages: disks, node: { compareIntervalMs: 2_000 } });
    const n1 = cluster.node('n1');
    const { logs, ask } = await serve([n1], (name) => cluster.system(name), clock);
    const metrics = async () => samplesOf((await ask('n1', '/metrics')).text);
    const logged = () => logs.n1?.filter(({ code }) => code.startsWith('REPLICAS')).map(({ text }) => text);
    expect(await metrics()).not.toHaveProperty(['synod_replicas_differ{shard="0"}']);
    const { revision } = await virtual.settle(n1.put('a', 'true'));
    await virtual.until(() => cluster.nodes.every(lastOf));
    for (const node of cluster.nodes) expect(lastOf(node)).toMatchObject({ index: revision, ...EQUAL });
    expect(n1.status().lastLogIndex).toBe(revision);

    await cluster.kill('n3');
    await falsifyStoredValue(disks.n3 as MemoryStorage, 'n3', 'raft', 'a');
    await cluster.start('n3');
    await virtual.until(() => logged()?.length);
    await cluster.kill('n3');
    await clock.advance(6_000);
    expect(await metrics()).toMatchObject({
      'synod_replicas_differ{shard="0"}': 1,
      'synod_replicas_compared{shard="0"}': 3,
    });

    await cluster.start('n3', { join: true });
    await virtual.until(() => logged()?.length === 2);
    expect(logged()).toEqual([
      expect.stringMatching(/^3 of 3 replicas were compared at index \d+ and differ: .* on n1, n2; another on n3\./),
      expect.stringMatching(/^3 of 3 replicas were compared at index \d+ and are equal\.$/),
    ]);
    expect(await metrics()).toMatchObject({ 'synod_replicas_differ{shard="0"}': 0 });
  });

  it('compares every shard under writes and transactions, and names the shard that differs', async () => {
    const world = await ShardedTestCluster.create({ shards: 2, nodes: 4, ...ON_REQUEST, raft: { snapshotBytes: 1e9 } });
    const [a, other] = world.keysOf(0, 2);
    const [b] = world.keysOf(1);
    const { nodes, outsider } = world.around(0);
    const faulty = nodes[0] as string;
    const node = world.node(outsider);
    await world.settle(node.put(other as string, 'true'));
    await world.clock.advance(200);
    await world.kill(faulty);
    const disk = world.storages.get(faulty) as MemoryStorage;
    await world.settle(falsifyStoredValue(disk, faulty, 'raft.0', other as string));
    await world.start(faulty);
    await world.calm();

    world.delayMs = () => 1 + 10 * world.random();
    let isOver = false;
    const write = async (number: number) => {
      const success = [a, b].map((key) => ({ type: 'put', key, value: `${number}` }) as const);
      for (let count = 0; !isOver; count++)
        await (number === 0 ? node.transact({ success }) : node.put(`w${number}/${count % 8}`, `${count}`));
    };
    const writing = Promise.all([0, 1, 2, 3, 4, 5].map(write));
    const indexes = new Set<number | undefined>();
    for (let round = 0; round < 8; round++) {
      const results = await world.settle(compare(node));
      expect(results).toMatchObject([
        { shard: 0, groups: [nodes.slice(1), [faulty]], notCompared: [] },
        { shard: 1, groups: [world.around(1).nodes], notCompared: [] },
      ]);
      indexes.add(results[1]?.index);
    }
    isOver = true;
    await world.settle(writing);
    expect(indexes.size).toBe(8);
  });

  it('does not count a node without comparisons, a silent node or a node that is behind as equal', async () => {
    const node: { compareIntervalMs?: number } = { ...ON_REQUEST };
    const { virtual, cluster } = await clusterOf({ node });
    const leader = cluster.node(cluster.leader() as string);
    const [second, third] = ALL.filter((name) => name !== leader.node) as [string, string];
    const told = async () => describeComparison((await virtual.settle(compare(leader)))[0] as KvComparison, 'I');
    await cluster.kill(third);
    delete node.compareIntervalMs;
    expect((await cluster.start(third)).status()).not.toHaveProperty('comparisons');
    const unsupported = `${third} does not support comparisons`;
    expect(await told()).toBe(`2 of 3 replicas were compared at I and are equal (${unsupported})`);

    cluster.route = ({ to }) => (to === `raft@${second}` ? 'drop' : 'deliver');
    await virtual.settle(leader.put('a', '1'));
    expect(await told()).toBe(`No replicas were compared: ${second} is behind, ${unsupported}`);
    cluster.route = ({ to }) => (to.endsWith(second) ? 'drop' : 'deliver');
    expect(await told()).toBe(`No replicas were compared: ${second} did not answer, ${unsupported}`);
  });

  it('hashes a large store in slices, with one coordinator and a long pause between rounds', async () => {
    const disks = storages();
    const value = 'x'.repeat(262_144);
    const state = immutableMap(Array.from({ length: 60 }, (_, at) => [`k${at}`, { value, revision: 1 }] as const));
    await restoreKvNodes({ revision: 1, state }, Object.entries(disks));
    const { virtual, cluster, clock } = await clusterOf({ storages: disks, node: { compareIntervalMs: 2_000 } });
    const asked: { readonly from: string; readonly at: number }[] = [];
    cluster.route = ({ from, to, message }) => {
      const isFirst = actorOf(to) === 'raft.hashes' && JSON.stringify(message).includes('"checkpoint"');
      if (isFirst) asked.push({ from: from.slice(-2), at: clock.now() });
      return 'deliver';
    };
    expect(await virtual.until(() => lastOf(cluster.node('n2')))).toMatchObject(EQUAL);
    const endedAt = clock.now();
    expect(endedAt - (asked[0]?.at ?? 0)).toBeGreaterThanOrEqual(600);
    await virtual.until(() => asked.length > 2);
    expect(asked.map(({ from }) => from)).toEqual(['n1', 'n1', 'n1', 'n1']);
    expect((asked[2]?.at ?? 0) - endedAt).toBeGreaterThan(8_000);
  });

  it('is started over HTTP only by an admin', async () => {
    const admin = 'the-token-of-the-admin';
    const reader = 'the-token-of-the-reader';
    const users = { admin: { tokens: [admin], admin: [''] }, reader: { tokens: [reader] } };
    const { ask } = await observedCluster({ users }, { node: ON_REQUEST });
    const post = async (token: string) => {
      const { text } = await ask('n1', '/v1/comparisons', {
        method: 'POST',
        headers: { authorization: `Bearer ${token}` },
      });
      return JSON.parse(text);
    };
    expect(await post(reader)).toEqual({ comparisons: [] });
    const fresh = await post(admin);
    expect(fresh).toEqual({
      comparisons: [{ shard: 0, index: expect.any(Number), time: expect.any(Number), ...EQUAL }],
    });
    expect(await post(reader)).toEqual(fresh);
  });
});
