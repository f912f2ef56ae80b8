import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OwnershipMember, OwnershipUpdate } from '@synod/machines/internal/shard-ownership';
import { createLmdbStorage, createMemoryStorage, createSystem, type Storage, type System } from '@synod/runtime';
import { onTestFinished } from 'vitest';
import type {
  EntityDetails,
  EntityStore,
  EntityTable,
  EntityWrite,
  HistoryRow,
  StorePart,
} from '../../src/contract/store.ts';

export const SHARDS = 4;
export const ALL_DUE = { shards: [0, 1, 2, 3], from: 0, until: Number.POSITIVE_INFINITY, limit: 100 };
export const MEMBER: OwnershipMember = {
  id: 'a',
  node: 'a',
  url: null,
  version: 0,
  leaseMs: 3_000,
  heartbeat: 1,
  isLeaving: false,
};

export const entityWrite = (id: string, fields: Partial<EntityWrite> = {}): EntityWrite => ({
  id,
  shard: 0,
  token: 0,
  revision: 1,
  status: 'active',
  states: ['open'],
  wakeAt: null,
  data: Buffer.from(id),
  ...fields,
});

export const assignment = (shard: number, token: number): OwnershipUpdate => ({
  member: MEMBER,
  evict: [],
  assign: [{ shard, token, owner: 'a', version: 0 }],
});

export const numberedIds = (count: number, prefix = ''): string[] =>
  Array.from({ length: count }, (_, at) => prefix + at);

export const revisionOf = async (table: EntityTable, id: string): Promise<number> =>
  (await table.load([id]))[0]?.revision ?? 0;

/** Starts a system that shuts down after the test. */
export async function startStoreSystem(storage: Storage = createMemoryStorage()): Promise<System> {
  const system = await createSystem({ node: 'a', log: false, storage });
  onTestFinished(() => system.shutdown());
  return system;
}

export const openOrders = async (store: EntityStore, system?: System, shards = SHARDS): Promise<EntityTable> =>
  store.open({ system: system ?? (await startStoreSystem()), name: 'order', shards });

export function newDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'synod-entities-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  return directory;
}

export const onDisk = (directory = newDirectory(), limits = {}) =>
  createLmdbStorage({ directory, cluster: 'test', ...limits });

export const DETAILS: EntityDetails = {
  updatedAt: 1_800_000_000_000,
  enteredAt: [1_700_000_000_000],
  version: 2,
  error: null,
  fields: { country: '日本\n', total: 1.5, isPaid: false, note: null },
};

export const historyRows = (first: number, count: number, text = 'step'): HistoryRow[] =>
  Array.from({ length: count }, (_, at) => ({
    sequence: first + at,
    at: 1_800_000_000_000 + first + at,
    record: JSON.stringify({ text }),
    data: Buffer.from(text),
  }));

/** All records of an entity, in the form of `historyRows`. */
export async function historyOf(table: EntityTable, id: string, limit = 1_000): Promise<HistoryRow[]> {
  const records: HistoryRow[] = [];
  for (;;) {
    const page = (await table.history?.({ id, from: (records.at(-1)?.sequence ?? -1) + 1, limit })) ?? [];
    if (page.length === 0) return records;
    for (const { record, data, ...rest } of page)
      records.push({ ...rest, record: JSON.stringify(JSON.parse(record)), data: Buffer.from(data) });
  }
}

export async function* streamOf(parts: readonly StorePart[], end = async () => {}): AsyncGenerator<StorePart> {
  yield* parts;
  await end();
}

export async function partsIn(dump: AsyncIterable<StorePart>): Promise<StorePart[]> {
  const parts: StorePart[] = [];
  for await (const part of dump) parts.push(part);
  return parts;
}
