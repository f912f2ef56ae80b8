/** @module-tag slow */
/** @module-tag core */

import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { createFaultyStorage, createMemoryStorage, createSystem, createVirtualClock } from '@synod/runtime';
import { describe, expect, onTestFinished, test } from 'vitest';
import { assign, createMachine } from 'xstate';
import { entities } from '../../src/index.ts';
import { localStore } from '../../src/stores/local/index.ts';
import { type CreateStore, testStoreContract } from './contract.ts';
import { testHistoryContract } from './history-contract.ts';
import {
  ALL_DUE,
  entityWrite,
  newDirectory,
  numberedIds,
  onDisk,
  openOrders,
  revisionOf,
  SHARDS,
  startStoreSystem,
} from './support.ts';

describe.each([
  ['memory', createMemoryStorage],
  ['LMDB', onDisk],
])('the local store in %s', (_, storage) => {
  const create: CreateStore = async () => {
    const system = await startStoreSystem(storage());
    return async (name) => {
      const table = await localStore().open({ system, name, shards: SHARDS });
      return [table, table];
    };
  };
  testStoreContract(create);
  testHistoryContract(create);
});

test('rows, indexes and the number of shards are recovered from the log after a crash', async () => {
  const directory = newDirectory();
  const crashed = newDirectory();
  const system = await startStoreSystem(onDisk(directory));
  const table = await openOrders(localStore(), system);
  await table.commit([entityWrite('x', { wakeAt: 5 })]);
  // This also moves the first commit into the data file.
  expect(await system.stored()).toEqual([]);
  await table.commit([entityWrite('x', { revision: 2, wakeAt: 9, states: ['paid'] })]);
  for (const file of ['data.mdb', 'redo.log', 'witness']) cpSync(join(directory, file), join(crashed, file));
  const recovered = await openOrders(localStore(), await startStoreSystem(onDisk(crashed)), 99);
  expect(recovered.shards).toBe(SHARDS);
  expect(await recovered.due(ALL_DUE)).toEqual([{ id: 'x', shard: 0, revision: 2, wakeAt: 9 }]);
  expect(await recovered.list({ state: 'paid', limit: 9 })).toHaveLength(1);
});

test('on a full disk it restarts, loads and deletes, and then stores again', async () => {
  const directory = newDirectory();
  const start = () => startStoreSystem(onDisk(directory, { maxBytes: 4 * 1024 * 1024 }));
  const system = await start();
  let table = await openOrders(localStore(), system);
  const create = (id: string) => table.commit([entityWrite(id, { data: Buffer.alloc(12_000) })]);
  let count = 0;
  const fill = async () => {
    for (; count < 1_000; count++) await create(`${count}`);
  };
  await expect(fill()).rejects.toMatchObject({ code: 'STORAGE_FULL', definite: true });
  await system.shutdown();
  table = await openOrders(localStore(), await start());
  expect([await revisionOf(table, `${count - 1}`), await revisionOf(table, `${count}`)]).toEqual([1, 0]);
  expect(await table.commit(numberedIds(count).map((id) => entityWrite(id, { revision: 2, data: null })))).toEqual([]);
  await expect.poll(() => create('next')).toEqual([]);
});

test('a load waits until an earlier commit is durable', async () => {
  const storage = createFaultyStorage(createMemoryStorage());
  const table = await openOrders(localStore(), await startStoreSystem(storage));
  storage.setFaults({ syncMs: [20, 20] });
  const committed = table.commit([entityWrite('x')]).then(() => 'committed');
  expect(await Promise.race([committed, table.load(['x'])])).toBe('committed');
});

test.each([5_500, 70_000])('only the caller limits a request, if each sync takes %i ms', async (ms) => {
  const clock = createVirtualClock();
  const storage = createFaultyStorage(createMemoryStorage(), { clock });
  const system = await createSystem({ node: 'a', storage, clock, log: false });
  onTestFinished(() => system.kill());
  const machine = createMachine({
    context: { count: 0 },
    on: { ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
  });
  const carts = await entities({ system, name: 'cart', machine });
  for (const id of ['ann', 'bob', 'cy', 'di']) await carts.get(id).create();
  storage.setFaults({ syncMs: [ms, ms] });
  const patient = { timeoutMs: 8 * ms };
  const calls = [
    () => carts.get('ann').send({ type: 'ADD' }, patient),
    () => carts.get('bob').send({ type: 'ADD' }, patient),
    () => carts.get('ann').send({ type: 'ADD' }, patient),
    () => carts.get('new').create(undefined, patient),
    () => carts.get('di').delete(patient),
    () => carts.count(),
    () => carts.get('cy').send({ type: 'ADD' }, { timeoutMs: 1_000 }),
  ];
  const outcomes: unknown[] = [];
  for (const [at, call] of calls.entries()) {
    void Promise.allSettled([call()]).then(([outcome]) => (outcomes[at] = outcome));
    await clock.advance(600);
  }
  await clock.advance(patient.timeoutMs);
  expect(outcomes).toMatchObject([
    ...[1, 1, 2, 0].map((count) => ({ value: { context: { count } } })),
    ...Array(2).fill({ status: 'fulfilled' }),
    { reason: { code: 'ENTITY_TIMEOUT', definite: false } },
  ]);
});

test('a storage without tables is refused', async () => {
  const system = await startStoreSystem(Object.assign(createMemoryStorage(), { table: undefined }));
  await expect(openOrders(localStore(), system)).rejects.toMatchObject({ code: 'STORAGE_UNAVAILABLE' });
});
