/** @module-tag slow */

import {
  createFaultyStorage,
  createMemoryStorage,
  createSystem,
  type Storage,
  type System,
  systemClock,
} from '@synod/runtime';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { EntityRow, EntityStore, EntityWrite, StorePart } from '../../src/contract/store.ts';
import { localStore } from '../../src/stores/local/index.ts';
import { replicatedStore } from '../../src/stores/replicated/index.ts';
import { storedKinds } from '../../src/stores/sorted/node-data.ts';
import {
  ALL_DUE,
  DETAILS,
  entityWrite,
  historyOf,
  historyRows,
  numberedIds,
  onDisk,
  openOrders,
  partsIn,
  SHARDS,
  startStoreSystem,
  streamOf,
} from './support.ts';

type Store = Required<Pick<EntityStore, 'open' | 'dump' | 'restore'>>;

const local = localStore() as Store;
const replicated = replicatedStore({
  peers: [],
  raft: { snapshotBytes: 16_384, electionTimeoutMs: [20, 40], heartbeatIntervalMs: 5 },
}) as Store;

const rowOf = ({ token: _, history: __, ...row }: EntityWrite) => row as EntityRow;
const savedKeys = (storage: Storage) => storage.table?.('entities.export').reader().keys('', '', 1);

const PARTS: StorePart[] = [
  { type: 'table', name: 'invoice', shards: 2, version: 0 },
  { type: 'rows', rows: [rowOf(entityWrite('\x01kreceipt', { status: null, states: [] }))] },
  { type: 'table', name: 'order', shards: SHARDS, version: 3 },
  { type: 'rows', rows: [rowOf(entityWrite('x', { shard: 3, revision: 7, wakeAt: 9, details: DETAILS }))] },
  { type: 'history', records: historyRows(5, 3).map((record) => ({ id: 'x', ...record })) },
];

async function beginDump(store: Store, system: System) {
  const dump = store.dump(system) as AsyncGenerator<StorePart>;
  await dump.next();
  return dump;
}

describe.each([
  ['local store in memory', local, createMemoryStorage, []],
  ['local store in LMDB', local, onDisk, ['exhaustive']],
  ['replicated store', replicated, createMemoryStorage, []],
])('the %s', (_, store, createStorage, tags) => {
  test('restores over a table that was only opened, and refuses a second dump', async () => {
    const storage = createStorage();
    const first = await startStoreSystem(storage);
    const empty = await openOrders(store, first, 99);
    await empty.commit([]);
    await empty.close();
    const before = await partsIn(store.dump(first));
    await expect(
      store.restore(
        first,
        streamOf(PARTS, () => Promise.reject(new Error('cut off'))),
      ),
    ).rejects.toThrow('cut off');
    expect(await partsIn(store.dump(first))).toEqual(before);
    await store.restore(first, streamOf(PARTS));
    await first.shutdown();

    const system = await startStoreSystem(storage);
    expect(await storedKinds(system)).toEqual(
      ['invoice', 'order'].map((name) => ({ name, isReplicated: store === replicated })),
    );
    await expect(store.restore(system, streamOf(PARTS.slice(2)))).rejects.toMatchObject({
      code: 'ENTITY_STORE_NOT_EMPTY',
    });
    await expect(partsIn((store === local ? replicated : local).dump(system))).rejects.toMatchObject({
      code: 'ENTITY_STORE_MISMATCH',
    });
    const table = await openOrders(store, system);
    expect(await partsIn(store.dump(system))).toEqual(PARTS);
    expect(await table.due(ALL_DUE)).toEqual([{ id: 'x', shard: 3, revision: 7, wakeAt: 9 }]);
    await table.commit([entityWrite('x', { shard: 3, revision: 8, details: { ...DETAILS, version: 3 } })]);
    expect(await table.list({ state: 'open', limit: 9 })).toMatchObject([{ id: 'x', details: { version: 3 } }]);
    expect(await historyOf(table, 'x')).toEqual(historyRows(5, 3));
  });

  test('dumps its first moment while rows change, appear and vanish', { tags }, async () => {
    const storage = createStorage();
    const system = await startStoreSystem(storage);
    const table = await openOrders(store, system);
    const ids = numberedIds(520).sort();
    const writes = ids.map((id) => entityWrite(id, { details: DETAILS, history: { put: historyRows(1, 1) } }));
    for (let at = 0; at < writes.length; at += 65) await table.commit(writes.slice(at, at + 65));
    const parts: StorePart[] = [];
    for await (const part of store.dump(system)) {
      const revision = parts.push(part) + 1;
      const history = { from: revision, put: historyRows(revision, 1) };
      const changes = [
        ...ids.slice(-100, -9).map((id) => entityWrite(id, { revision, status: 'done', history })),
        ...numberedIds(20, `new${revision}`).map((id) => entityWrite(id, { history })),
        entityWrite(ids.at(-revision) as string, { revision: 2, data: null }),
      ];
      expect(await table.commit(changes)).toEqual([]);
      await expect.poll(() => table.commit([]).then(() => savedKeys(storage))).toHaveLength(1);
    }
    expect(parts.flatMap((part) => (part.type === 'rows' ? part.rows : []))).toEqual(writes.map(rowOf));
    const records = parts.flatMap((part) => (part.type === 'history' ? part.records : []));
    expect(records.map(({ id, sequence }) => `${id} ${sequence}`).sort()).toEqual(ids.map((id) => `${id} 1`));
    expect(savedKeys(storage)).toEqual([]);
  });
});

test.each([
  ['local', local],
  ['replicated', replicated],
])('a crash at any write of an import leaves the %s store empty', async (_, store) => {
  for (let allowed = 0; ; allowed++) {
    let left = Number.POSITIVE_INFINITY;
    let stop = () => {};
    const storage = createMemoryStorage({ commit: (done) => (left-- > 0 ? queueMicrotask(done) : stop()) });
    const killed = await startStoreSystem(storage);
    left = allowed;
    const isDone = await new Promise((resolve, reject) => {
      stop = () => resolve(false);
      store.restore(killed, streamOf(PARTS)).then(() => resolve(true), reject);
    });
    storage.crash();
    await killed.kill();
    left = Number.POSITIVE_INFINITY;
    const system = await startStoreSystem(storage);
    if (!isDone) {
      expect([await storedKinds(system), await partsIn(store.dump(system))]).toEqual([[], []]);
      await store.restore(system, streamOf(PARTS));
    }
    expect(await partsIn(store.dump(system))).toEqual(PARTS);
    if (isDone) return expect(allowed).toBeGreaterThan(PARTS.length);
  }
});

test.each(['30 minutes', 'STORAGE_FULL'])('a dump gives way to writes, and frees its space: %s', async (cause) => {
  let skippedMs = 0;
  const storage = createFaultyStorage(createMemoryStorage());
  const clock = { ...systemClock, now: () => systemClock.now() + skippedMs };
  const system = await createSystem({ node: 'a', log: false, storage, clock });
  onTestFinished(() => system.shutdown());
  const table = await openOrders(local, system);
  const dump = await beginDump(local, system);
  await table.commit([entityWrite('x')]);
  if (cause === 'STORAGE_FULL') storage.setFaults({ isFull: true });
  else skippedMs = 31 * 60_000;
  expect(await table.commit([entityWrite('x', { revision: 2, data: null })])).toEqual([]);
  await expect.poll(() => savedKeys(storage)).toEqual([]);
  await expect(dump.next()).rejects.toMatchObject({
    code: 'ENTITY_EXPORT_FAILED',
    message: expect.stringContaining(cause),
  });
});

test('a start frees the space of an unfinished dump', async () => {
  const storage = createMemoryStorage();
  const system = await startStoreSystem(storage);
  const table = await openOrders(local, system);
  await beginDump(local, system);
  await table.commit([entityWrite('x')]);
  expect(savedKeys(storage)).toHaveLength(1);
  await system.shutdown();
  await openOrders(local, await startStoreSystem(storage));
  await expect.poll(() => savedKeys(storage)).toEqual([]);
});
