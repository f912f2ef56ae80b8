import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OwnershipMember, OwnershipUpdate } from '@synod/machines/internal/shard-ownership';
import { createLmdbStorage, createSystem, type Storage, type System } from '@synod/runtime';
import { onTestFinished } from 'vitest';
import type { EntityStore, EntityTable, EntityWrite } from '../../src/store.ts';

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
export async function startStoreSystem(storage?: Storage): Promise<System> {
  const system = await createSystem({ node: 'a', log: false, ...(storage && { storage }) });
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
