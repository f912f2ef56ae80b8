/** @module-tag slow */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { entities } from '@synod/entities';
import { replicatedStore } from '@synod/entities/replicated';
import { createKvNode } from '@synod/kv';
import { type Envelope, nodeOf } from '@synod/protocol';
import { replicate } from '@synod/replicated';
import {
  backUpStorage,
  createFaultyStorage,
  createLmdbStorage,
  createMemoryNetwork,
  createSystem,
} from '@synod/runtime';
import { emptyDirectory, synod, synodJson, WITHIN } from '@synod/test-support/command/synod';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createMachine } from 'xstate';

const NODES = ['a', 'b', 'c'];
const GROUPS = ['"replicated"', '"order.store"', '"raft"'];
const patient = { timeoutMs: 60_000 };
const raft = { electionTimeoutMs: [1_500, 3_000] as [number, number] };
const stateMachine = { initial: 0, apply: (count: number): [number, null] => [count + 1, null] };

/** Starts nodes with replicated state, replicated entities and a key-value store. */
async function startCluster(names = NODES) {
  const home = await emptyDirectory();
  const faults = { loses: (_: Envelope): boolean => false };
  const network = createMemoryNetwork({ route: (envelope, deliver) => void (faults.loses(envelope) || deliver()) });
  let made = 0;
  const start = async (node: string) => {
    const data = join(home, node);
    const warnings: string[] = [];
    const system = await createSystem({
      node,
      storage: createLmdbStorage({ directory: data, cluster: 'shop' }),
      transport: network.transport(),
      log: ({ code, text }) => void (code === 'BACKUP_MAY_LAG' && warnings.push(text)),
    });
    onTestFinished(() => system.shutdown());
    const peers = names.filter((name) => name !== node);
    const [counter, orders, kv] = await Promise.all([
      replicate({ system, peers, stateMachine, raft, ...patient }),
      entities({ system, name: 'order', machine: createMachine({}), store: replicatedStore({ peers, raft }) }),
      createKvNode({ system, peers, raft, ...patient }),
    ]);
    const write = () =>
      Promise.all([counter.execute('add'), orders.get(`${made++}`).getOrCreate(undefined, patient), kv.put('k', 'v')]);
    const backUp = async () => {
      const to = join(home, `backup-${made++}`);
      await backUpStorage({ system, to });
      expect(existsSync(join(to, 'data.mdb'))).toBe(true);
    };
    const copy = async () => {
      const to = join(home, `backup-${made++}`);
      const { warning } = await synodJson<{ warning?: { message: string } }>('copy', '--data', data, '--to', to);
      return warning?.message;
    };
    return { node, data, system, counter, kv, warnings, write, backUp, copy };
  };
  const nodes = await Promise.all(names.map(start));
  for (const { write } of nodes) await write();
  return { home, faults, nodes, first: nodes[0] as (typeof nodes)[number] };
}

function expectAllGroups(warning: string | undefined, reason: string): void {
  for (const part of [...GROUPS, reason]) expect(warning).toContain(part);
}

it('gives no warning for healthy nodes under load', async () => {
  const { nodes } = await startCluster();
  let isOver = false;
  const load = [...nodes, ...nodes, ...nodes].map(async ({ write }) => {
    while (!isOver) await write();
  });
  const copies = [];
  for (let round = 0; round < 3; round++) for (const { backUp, copy } of nodes) copies.push(await backUp().then(copy));
  isOver = true;
  await Promise.all(load);
  expect([...copies.filter(Boolean), ...nodes.flatMap(({ warnings }) => warnings)]).toEqual([]);
});

it('gives no warning for the only node of its groups, running or stopped', async () => {
  const { first } = await startCluster(['a']);
  await first.backUp();
  expect(await first.copy()).toBeUndefined();
  await first.system.shutdown();
  expect([await first.copy(), first.warnings]).toEqual([undefined, []]);
});

it('says that a node cannot tell, from the moment that it is cut off', async () => {
  const { first, faults } = await startCluster();
  faults.loses = ({ from, to }) => (nodeOf(from) === 'a') !== (nodeOf(to) === 'a');
  await first.backUp();
  expectAllGroups(await first.copy(), 'cannot tell');
  expectAllGroups(await vi.waitUntil(() => first.warnings[0], WITHIN), 'cannot tell');
});

it('warns of a follower that hears its leader but lacks writes, even if it catches up at once', async () => {
  const { nodes, faults } = await startCluster();
  const leader = nodes.find(({ counter }) => counter.status().role === 'leader') as (typeof nodes)[number];
  const follower = nodes.find((node) => node !== leader) as typeof leader;
  const lag = async () => {
    faults.loses = ({ to, message }) => {
      if (to !== `replicated@${follower.node}`) return false;
      if (message.type === 'ReadIndexReply') faults.loses = () => false;
      return message.type === 'AppendEntries' && Boolean((message as { entries?: unknown[] }).entries?.length);
    };
    await leader.counter.execute('add');
  };
  const behind = 'of "replicated", because the node is behind its group';
  await lag();
  await follower.backUp();
  expect(await vi.waitUntil(() => follower.warnings[0], WITHIN)).toContain(behind);
  await lag();
  expect(await follower.copy()).toContain(behind);
  expect(await leader.copy()).toBeUndefined();
});

it('says that it cannot tell for a stopped replica, a stopped node, a backup, and an unopened replica', async () => {
  const { first, home } = await startCluster();
  const to = join(home, 'young');
  await backUpStorage({ system: first.system, to });
  const { code, err } = await synod('copy', '--data', to, '--to', `${to}2`);
  expect([code, err]).toEqual([0, expect.stringContaining('warning BACKUP_MAY_LAG')]);
  expectAllGroups(err, 'the node is stopped');

  await first.counter.close();
  await first.backUp();
  expect(await vi.waitUntil(() => first.warnings[0], WITHIN)).toContain('"replicated", because the replica is stopped');
  await first.system.shutdown();
  expectAllGroups(await first.copy(), 'the node is stopped');

  const bare = await createSystem({
    node: 'a',
    storage: createLmdbStorage({ directory: first.data, cluster: 'shop' }),
  });
  onTestFinished(() => bare.shutdown());
  expectAllGroups(await first.copy(), 'has not opened');
});

it('hears from a replica whose storage has injected faults, as in "synod run kv"', async () => {
  const home = await emptyDirectory();
  const data = join(home, 'a');
  const storage = createFaultyStorage(createLmdbStorage({ directory: data, cluster: 'shop' }));
  const system = await createSystem({ node: 'a', storage, transport: createMemoryNetwork().transport(), log: false });
  onTestFinished(() => system.shutdown());
  await createKvNode({ system, peers: ['b', 'c'] });
  storage.setFaults({ isFull: true });
  expect((await synod('copy', '--data', data, '--to', join(home, 'backup'))).err).toContain("node's disk is full");
});
