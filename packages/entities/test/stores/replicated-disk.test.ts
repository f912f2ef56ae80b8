/** @module-tag slow */

import { serialize } from 'node:v8';
import { type Sequence, SynodError, streamOf } from '@synod/protocol';
import { createVirtualClock, type StorageTable } from '@synod/runtime';
import type { MemoryStorage } from '@synod/runtime/internal';
import { MemoryNodes } from '@synod/test-support/memory-nodes';
import { VirtualTime } from '@synod/test-support/virtual-time';
import { expect, onTestFinished, test } from 'vitest';
import type { EntityTable, EntityWrite } from '../../src/contract/store.ts';
import { replicatedStore } from '../../src/stores/replicated/index.ts';
import { assignment, entityWrite, numberedIds, openOrders } from './support.ts';

const NODES = ['a', 'b', 'c'];
const SNAPSHOT_BYTES = 16_384;

/** Three nodes in virtual time, with the rows that they must hold. */
class Cluster extends VirtualTime {
  readonly clock = createVirtualClock();
  readonly tables = new Map<string, EntityTable>();
  readonly model = new Map<string, EntityWrite>();
  readonly errors: unknown[] = [];
  /** The number of copies that nodes have begun. */
  copies = 0;
  /** The node whose next read of a row fails. */
  failingDisk = '';
  /** The node that cannot write rows. */
  fullDisk = '';
  delays = (): number[] => [1];
  readonly nodes = new MemoryNodes({
    clock: this.clock,
    commitMs: 5,
    route: ({ message }, deliver) => {
      if ('question' in message && Object(message.question).from === 'a') this.copies++;
      for (const ms of this.delays()) this.clock.setTimer(deliver, ms + ('question' in message ? 100 : 0));
    },
  });

  #starts = 0;

  constructor() {
    super();
    onTestFinished(async () => {
      for (const node of [...this.tables.keys()]) await this.kill(node);
    });
  }

  async start(node: string): Promise<void> {
    const isNew = !this.nodes.storages.has(node);
    const log = (line: { level: string }) => line.level === 'error' && this.errors.push(line);
    const system = await this.settle(this.nodes.start(node, { seed: ++this.#starts, log }));
    if (isNew) this.#injectDiskFailures(node);
    const peers = NODES.filter((other) => other !== node);
    const store = replicatedStore({ peers, raft: { snapshotBytes: SNAPSHOT_BYTES } });
    this.tables.set(node, await this.settle(openOrders(store, system)));
  }

  /** Cuts the power before the system stops, so that pending writes are lost. */
  async kill(node: string): Promise<void> {
    this.tables.delete(node);
    const killed = this.nodes.kill(node);
    this.storage(node).crash();
    await this.settle(killed);
  }

  storage = (node: string) => this.nodes.storages.get(node) as MemoryStorage;

  /** The next write of `id`. */
  next = (id: string, fields: Partial<EntityWrite> = {}) =>
    entityWrite(id, { revision: (this.model.get(id)?.revision ?? 0) + 1, data: Buffer.alloc(500, id), ...fields });

  /** Commits, and expects that exactly the writes with a wrong revision are refused. */
  async commit(node: string, writes: readonly EntityWrite[]): Promise<void> {
    const valid = writes.filter(({ id, revision }) => revision === this.next(id).revision);
    const refused = await this.settle((this.tables.get(node) as EntityTable).commit(writes));
    expect(refused).toEqual(writes.filter((write) => !valid.includes(write)).map(({ id }) => id));
    for (const write of valid) write.data ? this.model.set(write.id, write) : this.model.delete(write.id);
  }

  async fill(batches: number): Promise<void> {
    for (let batch = 0; batch < batches; batch++)
      await this.commit(
        'a',
        numberedIds(25, `${this.model.size}.`).map((id) => this.next(id)),
      );
  }

  /** The size of the log and the snapshot, which Raft loads at a start. */
  async raftBytes(node: string): Promise<number> {
    const { log, snapshot } = (await this.settle(this.storage(node).recover('order.store'))) ?? {};
    return serialize([...(log as Sequence<unknown>), ...(snapshot as Sequence<unknown>)]).length;
  }

  async expectRows(node: string): Promise<void> {
    const table = this.tables.get(node) as EntityTable;
    const expected = [...this.model.values()].sort((x, y) => Buffer.from(x.id).compare(Buffer.from(y.id)));
    const text = (row: Omit<EntityWrite, 'token'>) => `${row.id} ${row.revision} ${row.data}`;
    expect((await this.settle(table.load(expected.map(({ id }) => id)))).map(text)).toEqual(expected.map(text));
    for (const state of [undefined, 'paid']) {
      const ids: string[] = [];
      for (let count = 0; count === ids.length; count += 97)
        for (const { id } of await this.settle(table.list({ state, after: ids.at(-1), limit: 97 }))) ids.push(id);
      expect(ids).toEqual(expected.filter(({ states }) => !state || states.includes(state)).map(({ id }) => id));
    }
  }

  #injectDiskFailures(node: string): void {
    const storage = this.storage(node);
    const tableOf = storage.table?.bind(storage) as (name: string) => StorageTable;
    const table = (name: string): StorageTable => {
      const get = (key: string) => {
        if (this.failingDisk !== node) return tableOf(name).reader().get(key);
        this.failingDisk = '';
        throw new SynodError('STORAGE_FAILED', 'The disk has failed.');
      };
      const write: StorageTable['write'] = async (changes) => {
        if (this.fullDisk === node && changes.length > 1) throw new SynodError('STORAGE_FULL', 'The disk is full.');
        await tableOf(name).write(changes);
      };
      return { ...tableOf(name), write, reader: () => ({ ...tableOf(name).reader(), get }) };
    };
    Object.assign(storage, { table });
  }
}

async function startCluster(): Promise<Cluster> {
  const cluster = new Cluster();
  for (const node of NODES) await cluster.start(node);
  return cluster;
}

test('the state that Raft keeps in memory does not grow with the number of rows', async () => {
  const cluster = await startCluster();
  await cluster.fill(60);
  for (const node of NODES) await cluster.kill(node);
  for (const node of NODES) await cluster.start(node);
  await cluster.expectRows('b');
  expect(await cluster.raftBytes('b')).toBeLessThan(10 * SNAPSHOT_BYTES);
});

test('a lagging node copies the rows once while writes continue, and deletes its old rows', async () => {
  const cluster = await startCluster();
  await cluster.fill(10);
  await cluster.kill('c');
  await cluster.fill(60);
  await cluster.commit('a', [cluster.next('0.0', { data: null })]);
  await cluster.start('c');
  await cluster.fill(40);
  await cluster.expectRows('c');
  await cluster.clock.advance(1_000);
  expect(cluster.copies).toBe(1);
  expect(cluster.storage('c').table?.('order.0').reader().keys('r', 'r', 1)).toEqual([]);
});

test('a node without space for a copy gets no lease, lets the leader compact its log, and tries again later', async () => {
  const cluster = await startCluster();
  await cluster.fill(1);
  await cluster.kill('c');
  await cluster.fill(20);
  cluster.fullDisk = 'c';
  await cluster.start('c');
  const lease = (cluster.tables.get('c') as EntityTable).updateOwnership(assignment(1, 0));
  await expect(cluster.settle(lease)).rejects.toMatchObject({ code: 'REPLICATED_TIMEOUT' });
  await cluster.clock.advance(10_000);
  expect(cluster.copies).toBe(1);
  await cluster.fill(20);
  for (const node of 'ab') expect(await cluster.raftBytes(node)).toBeLessThan(10 * SNAPSHOT_BYTES);
  cluster.fullDisk = '';
  await cluster.clock.advance(50_000);
  await cluster.expectRows('c');
});

test('a node whose disk fails a read applies the command again instead of skipping it', async () => {
  const cluster = await startCluster();
  await cluster.fill(1);
  for (const node of NODES) {
    cluster.failingDisk = node;
    await cluster.fill(1);
    await cluster.clock.advance(1_000);
    expect(cluster.failingDisk).toBe('');
    await cluster.expectRows(node);
  }
});

test.each([...Array(6).keys()])(
  'seed %i: all nodes hold the same rows after crashes, lost disks and interrupted copies',
  { tags: ['exhaustive'] },
  async (seed) => {
    const cluster = await startCluster();
    const random = streamOf(seed);
    await cluster.fill(40);
    cluster.delays = () => (random.chance(0.97) ? [1] : random.pick([[1, 1], [1, 400], [30]]));
    const ids = ['0.', 'ｚ', '😀'].flatMap((prefix) => numberedIds(20, prefix));
    const write = async (commits: number) => {
      for (let count = 0; count < commits; count++) {
        const data = Buffer.alloc(700, `${cluster.clock.now()} `);
        const kinds = [{ data }, { data, states: ['paid'] }, { data, revision: 2 }, { data: null }];
        const writes = ids.filter(() => random.chance(0.3)).map((id) => cluster.next(id, random.pick(kinds)));
        await cluster.commit(random.pick([...cluster.tables.keys()]), writes);
      }
    };
    for (let round = 0; round < 8; round++) {
      const lagging = random.pick(NODES);
      await cluster.kill(lagging);
      const losesDisk = random.chance(0.2);
      if (losesDisk) cluster.nodes.storages.delete(lagging);
      await write(random.between(5, 20));
      await cluster.start(lagging);
      for (let crashes = 0; crashes < 3; crashes++) {
        await write(random.between(0, 12));
        await cluster.clock.advance(random.between(0, 10));
        const crashed = NODES.filter(() => random.chance(0.4));
        for (const node of crashed) await cluster.kill(node);
        for (const node of crashed) await cluster.start(node);
      }
      await cluster.clock.advance(7_000);
      for (const node of NODES) await cluster.expectRows(node);
    }
    expect(cluster.copies).toBeGreaterThan(2);
    expect(cluster.errors).toEqual([]);
  },
);
