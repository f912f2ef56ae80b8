/** @module-tag slow */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { entities } from '@synod/entities';
import { replicatedStore } from '@synod/entities/replicated';
import { createKvNode } from '@synod/kv';
import { type Envelope, nodeOf, type SynodError } from '@synod/protocol';
import { replicate } from '@synod/replicated';
import {
  backUpStorage,
  createFaultyStorage,
  createLmdbStorage,
  createMemoryNetwork,
  createSystem,
} from '@synod/runtime';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { expect, it, onTestFinished } from 'vitest';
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
    const system = await createSystem({
      node,
      storage: createLmdbStorage({ directory: data, cluster: 'shop' }),
      transport: network.transport(),
      log: false,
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
    /** Both return the text of a refusal or a warning, if there is one. */
    const backUp = async () => {
      const to = join(home, `backup-${made++}`);
      const error = await backUpStorage({ system, to }).catch((error: SynodError) => error);
      expect([existsSync(to), error?.code]).toEqual(error ? [false, 'BACKUP_REFUSED'] : [true, undefined]);
      return error?.message;
    };
    const copy = async (to = join(home, `backup-${made++}`)) => {
      const { code, err } = await synod('copy', '--data', data, '--to', to);
      expect([existsSync(to), code]).toEqual(err.includes('BACKUP_REFUSED') ? [false, 1] : [true, 0]);
      return /BACKUP_.*/s.exec(err)?.[0];
    };
    return { node, data, system, counter, kv, write, backUp, copy };
  };
  const nodes = await Promise.all(names.map(start));
  for (const { write } of nodes) await write();
  return { home, faults, nodes, first: nodes[0] as (typeof nodes)[number] };
}

function expectAllGroups(warning: string | undefined, reason: string): void {
  for (const part of [...GROUPS, reason]) expect(warning).toContain(part);
}

it('backs up healthy nodes under load', async () => {
  const { nodes } = await startCluster();
  let isOver = false;
  const load = [...nodes, ...nodes, ...nodes].map(async ({ write }) => {
    while (!isOver) await write();
  });
  const copies = [];
  for (let round = 0; round < 2; round++)
    for (const { backUp, copy } of nodes) copies.push(await backUp(), await copy());
  isOver = true;
  await Promise.all(load);
  expect(copies.filter(Boolean)).toEqual([]);
});

it('gives no warning for the only node of its groups, running or stopped', async () => {
  const { first } = await startCluster(['a']);
  expect([await first.backUp(), await first.copy()]).toEqual([undefined, undefined]);
  await first.system.shutdown();
  expect(await first.copy()).toBeUndefined();
});

it('refuses a node from the moment that it is cut off, and names another', async () => {
  const { first, faults } = await startCluster();
  faults.loses = ({ from, to }) => (nodeOf(from) === 'a') !== (nodeOf(to) === 'a');
  for (const refusal of await Promise.all([first.backUp(), first.copy()])) {
    expectAllGroups(refusal, 'cannot tell');
    expect(refusal).toMatch(/back up the leader(, which may be b or c| [bc]).*stop the node/s);
  }
});

it('backs up a group that was opened while a node is dead, and names the nodes for which another waits', async () => {
  const { nodes, first, home } = await startCluster();
  const open = ({ node, system }: typeof first, name: string) =>
    replicate({ system, name, peers: NODES.filter((peer) => peer !== node), stateMachine, ...patient });
  await nodes[2]?.system.shutdown();
  const [later] = await Promise.all(nodes.slice(0, 2).map((node) => open(node, 'later')));
  await Promise.all([later?.execute('add'), first.write()]);
  const to = join(home, 'with-later');
  expect([await first.backUp(), await first.copy(to)]).toEqual([undefined, undefined]);
  expect(await synod('recover', '--data', to, '--tokens-above', 'clock', '--yes')).toMatchObject({ code: 0 });
  const system = await createSystem({ node: 'a', storage: createLmdbStorage({ directory: to, cluster: 'shop' }) });
  onTestFinished(() => system.shutdown());
  const restored = await replicate({ system, name: 'later', peers: [], stateMachine, ...patient });
  expect(await restored.read((count) => count)).toBe(1);

  await open(first, 'lonely');
  expect(await first.backUp()).toContain(
    '"lonely", because the node is behind its group, or cannot tell while it waits for b, c',
  );
});

it('refuses a follower that hears its leader but lacks writes, and waits for one that catches up', async () => {
  const { nodes, faults, home } = await startCluster();
  const leader = nodes.find(({ counter }) => counter.status().role === 'leader') as (typeof nodes)[number];
  const follower = nodes.find((node) => node !== leader) as typeof leader;
  const isEntries = ({ to, message }: Envelope) =>
    to === `replicated@${follower.node}` && Boolean((message as { entries?: unknown[] }).entries?.length);
  faults.loses = isEntries;
  await leader.counter.execute('add');
  for (const refusal of await Promise.all([follower.backUp(), follower.copy()]))
    expect(refusal).toContain(
      `because the node is behind its group, or cannot tell (back up the leader ${leader.node})`,
    );
  faults.loses = (envelope) => {
    if (envelope.to === `replicated@${follower.node}` && envelope.message.type === 'ReadIndexReply')
      faults.loses = () => false;
    return isEntries(envelope);
  };
  const to = join(home, 'caught-up');
  expect(await follower.copy(to)).toBeUndefined();
  expect(await synod('recover', '--data', to, '--tokens-above', 'clock', '--yes')).toMatchObject({ code: 0 });
  const system = await createSystem({
    node: follower.node,
    storage: createLmdbStorage({ directory: to, cluster: 'shop' }),
  });
  onTestFinished(() => system.shutdown());
  const restored = await replicate({ system, peers: [], stateMachine, ...patient });
  expect(await restored.read((count) => count)).toBe(NODES.length + 1);
});

it('warns of a stopped node or a backup, and refuses a running node with a closed or unopened replica', async () => {
  const { first, home } = await startCluster();
  const to = join(home, 'young');
  await backUpStorage({ system: first.system, to });
  const { code, err } = await synod('copy', '--data', to, '--to', `${to}2`);
  expect([code, err]).toEqual([0, expect.stringContaining('warning BACKUP_MAY_LAG')]);
  expectAllGroups(err, 'the node is stopped');

  await first.counter.close();
  expect(await first.backUp()).toContain('"replicated", because the replica is stopped');
  await first.system.storage.erase('replicated');
  expect(await first.backUp()).toBeUndefined();
  await first.system.shutdown();
  expect(await first.copy()).toMatch(/^BACKUP_MAY_LAG.*the node is stopped/s);

  const bare = await createSystem({
    node: 'a',
    storage: createLmdbStorage({ directory: first.data, cluster: 'shop' }),
  });
  onTestFinished(() => bare.shutdown());
  expect(await first.copy()).toMatch(/^BACKUP_REFUSED.*has not opened/s);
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
