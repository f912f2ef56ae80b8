/** @module-tag slow */

import { createFaultyStorage, createMemoryStorage, type StorageTable } from '@synod/runtime';
import { expect, test } from 'vitest';
import type { EntityTable } from '../../src/contract/store.ts';
import { localStore } from '../../src/stores/local/index.ts';
import { replicatedStore } from '../../src/stores/replicated/index.ts';
import {
  assignment,
  entityWrite,
  historyOf,
  historyRows,
  newDirectory,
  onDisk,
  openOrders,
  revisionOf,
  startStoreSystem,
} from './support.ts';

async function changeHistory(table: EntityTable, put: ReturnType<typeof historyRows>, from = 0) {
  return table.commit([entityWrite('x', { revision: (await revisionOf(table, 'x')) + 1, history: { from, put } })]);
}

/** Adds records until the store refuses them, lets all but one expire, and adds some again. */
async function expectExpiryToMakeRoom(table: EntityTable, code: string, text: string): Promise<void> {
  let count = 0;
  const add = () => changeHistory(table, historyRows(count + 1, 100, text));
  const fill = async () => {
    for (; count < 100_000; count += 100) await add();
  };
  await expect(fill()).rejects.toMatchObject({ code });
  await changeHistory(table, historyRows(count, 1, 'start'), count);
  expect(await historyOf(table, 'x')).toEqual(historyRows(count, 1, 'start'));
  for (const end = count * 1.5; count < end; count += 100) await expect.poll(add).toEqual([]);
}

test('history counts toward the quota, and can expire when it is reached', async () => {
  const table = await openOrders(replicatedStore({ peers: [], raft: { maxStateBytes: 100_000 } }));
  await expectExpiryToMakeRoom(table, 'ENTITY_QUOTA_FULL', 'step');
});

test.for([
  ['local', localStore(), 'STORAGE_FULL', 12],
  ['replicated', replicatedStore({ peers: [] }), 'REPLICATED_STORAGE_FULL', 48],
] as const)(
  'history can expire on a full disk of the %s store',
  { tags: ['exhaustive'] },
  async ([, store, code, mebibytes]) => {
    const system = await startStoreSystem(onDisk(newDirectory(), { maxBytes: mebibytes * 2 ** 20 }));
    await expectExpiryToMakeRoom(await openOrders(store, system), code, 'x'.repeat(1_500));
  },
);

test('the removal of a long history continues after a restart', async () => {
  const storage = createFaultyStorage(createMemoryStorage());
  const records = () => storage.table?.('order').reader().keys('h', 'h', 9_999).length;
  const system = await startStoreSystem(storage);
  const table = await openOrders(localStore(), system);
  await changeHistory(table, historyRows(1, 3_000));
  await changeHistory(table, [], 3_000);
  await table.close();
  await system.shutdown();
  const reopened = await openOrders(localStore(), await startStoreSystem(storage));
  expect(records()).toBeGreaterThan(1_000);
  await reopened.updateOwnership(assignment(0, 0));
  await expect.poll(records).toBe(1);
});

test('a damaged record is read without its content, and can expire', async () => {
  const storage = createMemoryStorage();
  const table = await openOrders(localStore(), await startStoreSystem(storage));
  await changeHistory(table, historyRows(1, 2));
  const stored = storage.table?.('order') as StorageTable;
  await stored.write(
    stored
      .reader()
      .keys('h', 'h', 1)
      .map((key) => [key, Buffer.alloc(20, 255)]),
  );
  expect(await historyOf(table, 'x')).toEqual([
    { sequence: 1, at: 0, record: '{}', data: Buffer.alloc(0) },
    ...historyRows(2, 1),
  ]);
  await changeHistory(table, [], 2);
  expect(await historyOf(table, 'x')).toEqual(historyRows(2, 1));
});
