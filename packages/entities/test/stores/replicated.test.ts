/** @module-tag slow */
/** @module-tag core */

import { createMemoryNetwork, createSystem } from '@synod/runtime';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { describe, expect, onTestFinished, test } from 'vitest';
import { localStore } from '../../src/stores/local/index.ts';
import { type ReplicatedStoreOptions, recoverStore, replicatedStore } from '../../src/stores/replicated/index.ts';
import { type CreateStore, testStoreContract } from './contract.ts';
import { testHistoryContract } from './history-contract.ts';
import {
  ALL_DUE,
  assignment,
  entityWrite,
  newDirectory,
  numberedIds,
  onDisk,
  openOrders,
  revisionOf,
  SHARDS,
  startStoreSystem,
} from './support.ts';

const peersOf = (node: string) => ['a', 'b', 'c'].filter((other) => other !== node);

function createNodes() {
  const nodes = new MemoryNodes({ serialise: true });
  onTestFinished(() => nodes.shutdown());
  const start = async (node: string, options: Partial<ReplicatedStoreOptions> = {}, shards = SHARDS) => {
    const store = replicatedStore({ peers: peersOf(node), raft: { snapshotBytes: 65_536 }, ...options });
    const system = await nodes.start(node, {});
    return { store, system, table: await openOrders(store, system, shards) };
  };
  return { nodes, start };
}

describe('the replicated store', { tags: ['exhaustive'] }, () => {
  const create: CreateStore = async () => {
    const { nodes } = createNodes();
    for (const node of 'abc') await nodes.start(node, {});
    const open = (node: string, name: string) =>
      replicatedStore({ peers: peersOf(node) }).open({ system: nodes.system(node), name, shards: SHARDS });
    return async (name) => {
      await open('c', name);
      return [await open('a', name), await open('b', name)];
    };
  };
  testStoreContract(create);
  testHistoryContract(create);
});

test('a node with another number of shards can neither read nor write', async () => {
  const { start } = createNodes();
  const a = await start('a');
  const { table } = await start('b', {}, 8);
  await start('c');
  await a.table.commit([entityWrite('x')]);
  const mismatch = { code: 'ENTITY_SHARDS_MISMATCH', details: { stored: SHARDS, shards: 8 } };
  await expect(table.updateOwnership(assignment(0, 0))).rejects.toMatchObject(mismatch);
  await expect(table.commit([entityWrite('y')])).rejects.toMatchObject(mismatch);
  await expect(table.load(['x'])).rejects.toMatchObject(mismatch);
  expect(await a.table.commit([entityWrite('y')])).toEqual([]);
});

test('a new member gets rows and tokens from a snapshot, and keeps them after a crash', async () => {
  const { nodes, start } = createNodes();
  const a = await start('a', { peers: [] });
  await a.table.updateOwnership(assignment(0, 0));
  for (const prefix of 'wxyz')
    await a.table.commit(
      numberedIds(200, prefix).map((id) => entityWrite(id, { token: 1, wakeAt: 7, data: Buffer.alloc(900) })),
    );
  const b = await start('b', { peers: ['a'], join: true });
  await a.store.changeMembers({ add: ['b'] });
  await b.store.changeMembers({ remove: ['a'] });
  await b.table.commit([]);
  for (const node of 'ab') await nodes.kill(node);
  const { table } = await start('b', { peers: ['a'], join: true });
  expect(await table.due({ ...ALL_DUE, limit: 1_000 })).toHaveLength(800);
  expect(await table.commit([entityWrite('old'), entityWrite('x0', { token: 1, revision: 2 })])).toEqual(['old']);
});

test('local rows in LMDB reach another node after recoverStore', async () => {
  const network = createMemoryNetwork({ serialise: true });
  const start = async (node: string) => {
    const system = await createSystem({ node, log: false, storage: onDisk(), transport: network.transport() });
    onTestFinished(() => system.shutdown());
    return system;
  };
  const system = await start('a');
  await (await openOrders(localStore(), system)).commit([entityWrite('x')]);
  await recoverStore({ system, name: 'order', peers: ['b'] });
  await openOrders(replicatedStore({ peers: ['b'] }), system);
  const table = await openOrders(replicatedStore({ peers: ['a'] }), await start('b'));
  await expect.poll(() => revisionOf(table, 'x'), { timeout: 10_000 }).toBe(1);
});

test('a leader commits during its shutdown, and close hands leadership over', async () => {
  const { start } = createNodes();
  const slow = { raft: { electionTimeoutMs: [60_000, 60_000] } } as const;
  const a = await start('a');
  const b = await start('b', slow);
  await start('c', slow);
  await a.table.commit([entityWrite('x')]);
  expect(a.store.status().order?.role).toBe('leader');
  a.system.beforeShutdown(() => a.table.commit([entityWrite('x', { revision: 2 })]).then(a.table.close));
  await a.system.shutdown();
  expect(await revisionOf(b.table, 'x')).toBe(2);
});

test('on a full disk, deleting half of the rows makes room for new ones', { tags: ['exhaustive'] }, async () => {
  const system = await startStoreSystem(onDisk(newDirectory(), { maxBytes: 48 * 1024 * 1024 }));
  const table = await openOrders(replicatedStore({ peers: [] }), system);
  const create = (id: string) => table.commit([entityWrite(id, { data: Buffer.alloc(50_000) })]);
  let count = 0;
  const fill = async () => {
    for (; count < 2_000; count++) await create(`${count}`);
  };
  await expect(fill()).rejects.toMatchObject({ code: 'REPLICATED_STORAGE_FULL' });
  expect(await revisionOf(table, `${count - 1}`)).toBe(1);
  const deletions = numberedIds(count >> 1).map((id) => entityWrite(id, { revision: 2, data: null }));
  expect(await table.commit(deletions)).toEqual([]);
  await expect.poll(() => create('next'), { timeout: 10_000 }).toEqual([]);
});
