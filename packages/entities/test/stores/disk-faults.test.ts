/** @module-tag slow */

import { SynodError } from '@synod/protocol';
import { createFaultyStorage, createMemoryStorage, type StorageTable } from '@synod/runtime';
import type { TableReader } from '@synod/runtime/internal';
import { expect, test } from 'vitest';
import { localStore } from '../../src/stores/local/index.ts';
import { replicatedStore } from '../../src/stores/replicated/index.ts';
import { ALL_DUE, DETAILS, entityWrite, numberedIds, openOrders, revisionOf, startStoreSystem } from './support.ts';
import { VirtualNodes } from './virtual-nodes.ts';

const IDS = numberedIds(12);

async function threeNodes() {
  const nodes = new VirtualNodes();
  await nodes.start('abc', 'abc');
  for (const id of IDS) await nodes.create('a', id);
  await nodes.clock.advance(2_000);
  const leader = nodes.store('a').status().order?.leader as string;
  const expectReads = async (node: string) => {
    for (const id of IDS) expect(await nodes.read(node, id)).toBe('active');
  };
  return { nodes, leader, follower: leader === 'a' ? 'b' : 'a', expectReads };
}

test.each([
  ['is full', { isFull: true }],
  ['is too slow', { syncMs: [20_000, 20_000] }],
] as const)('a follower whose disk %s hands its shards over, and still serves its callers', async (reason, faults) => {
  const { nodes, leader, follower, expectReads } = await threeNodes();
  nodes.node(follower).storage.setFaults(faults);
  await nodes.clock.advance(10_000);
  expect(nodes.entities(follower).status().shards).toBe(0);
  expect(nodes.log).toMatch(new RegExp(`${follower} ENTITY_REPLICA_BEHIND .*${reason}`));
  for (const node of [leader, follower]) await expectReads(node);
  nodes.node(follower).storage.setFaults({});
  await nodes.until(() => nodes.entities(follower).status().shards > 0);
});

test('when the disk of the leader hangs, the others serve all entities', async () => {
  const { nodes, leader, follower, expectReads } = await threeNodes();
  nodes.node(leader).storage.setFaults({ syncMs: [600_000, 600_000] });
  await nodes.clock.advance(15_000);
  await expectReads(follower);
});

test('a follower that is cut from its leader loses its shards, and logs why', async () => {
  const { nodes, leader, follower, expectReads } = await threeNodes();
  nodes.isCut = (...ends) => ends.includes(leader) && ends.includes(follower);
  await nodes.clock.advance(10_000);
  expect(nodes.log).toMatch(new RegExp(`${follower} ENTITY_REPLICA_BEHIND .*cannot reach a leader`));
  await expectReads(leader);
});

test('when all disks are full, entities can be read and deleted', async () => {
  const { nodes, follower, expectReads } = await threeNodes();
  for (const node of 'abc') nodes.node(node).storage.setFaults({ isFull: true });
  await nodes.clock.advance(10_000);
  await expectReads(follower);
  await nodes.settle(nodes.entities(follower).get('0').delete());
  expect(await nodes.read(follower, '0')).toBe('absent');
  expect(nodes.log).not.toContain('ENTITY_REPLICA_BEHIND');
});

test('a reached quota refuses a write like a full disk', async () => {
  const table = await openOrders(replicatedStore({ peers: [], raft: { maxStateBytes: 1 } }));
  await table.commit([entityWrite('x')]);
  await expect(table.commit([entityWrite('y')])).rejects.toMatchObject({ code: 'ENTITY_QUOTA_FULL', definite: true });
});

test('a full local disk takes a write that adds no data, and the tombstone of an entity', async () => {
  const storage = createFaultyStorage(createMemoryStorage());
  const table = await openOrders(localStore(), await startStoreSystem(storage));
  await table.commit([entityWrite('x')]);
  storage.setFaults({ isFull: true });
  const data = Buffer.alloc(200);
  for (const write of [entityWrite('x', { revision: 2, data }), entityWrite('y', { status: null })])
    await expect(table.commit([write])).rejects.toMatchObject({ code: 'STORAGE_FULL', definite: true });
  expect(await table.commit([entityWrite('x', { revision: 2, wakeAt: 5 })])).toEqual([]);
  expect(await table.commit([entityWrite('x', { revision: 3, status: null, data })])).toEqual([]);
});

/** A local table whose stored values pass through `intercept`. */
async function interceptedTable(intercept: (key: string, value: Uint8Array | undefined) => Uint8Array | undefined) {
  const storage = createMemoryStorage();
  const inner = storage.table?.('order') as StorageTable;
  const wrap = (reader: TableReader): TableReader => ({ ...reader, get: (key) => intercept(key, reader.get(key)) });
  const table = (): StorageTable => ({ ...inner, read: (query) => inner.read((reader) => query(wrap(reader))) });
  return openOrders(localStore(), await startStoreSystem(Object.assign(storage, { table })));
}

test('a list reads neither receipts nor tombstones', async () => {
  const read: string[] = [];
  const table = await interceptedTable((key, value) => (read.push(key) > 0 ? value : undefined));
  await table.commit([
    entityWrite('x', { details: DETAILS }),
    ...['\x01key', 'deleted'].map((id) => entityWrite(id, { status: null })),
  ]);
  read.length = 0;
  await table.list({ limit: 9 });
  expect(read).toEqual(['rx']);
});

test.each(['', 'no JSON\n', '{}\n', '[0,1,"active",[7],5]\n', 'a wrong checksum'])(
  'a row that is stored as %j affects no other, and can be listed and deleted',
  async (damage) => {
    const table = await interceptedTable((key, value) => {
      if (key !== 'rx' || !value) return value;
      if (damage.endsWith('checksum')) throw new SynodError('STORAGE_CORRUPT', damage);
      return Buffer.from(damage);
    });
    await table.commit(['x', 'y'].map((id) => entityWrite(id, { wakeAt: 5 })));
    const both = [
      { id: 'x', status: 'parked' },
      { id: 'y', status: 'active' },
    ];
    expect([await table.load(['x', 'y']), await table.list({ limit: 9 })]).toMatchObject([both, both]);
    expect(await table.due(ALL_DUE)).toHaveLength(2);
    const deletion = entityWrite('x', { revision: (await revisionOf(table, 'x')) + 1, data: null });
    expect(await table.commit([deletion, entityWrite('y', { revision: 2, wakeAt: 5 })])).toEqual([]);
    for (const rows of [table.list({ limit: 9 }), table.list({ state: 'open', limit: 9 }), table.due(ALL_DUE)])
      expect(await rows).toMatchObject([{ id: 'y' }]);
  },
);
