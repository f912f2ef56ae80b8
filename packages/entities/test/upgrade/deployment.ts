import { join } from 'node:path';
import type { LogEntry, System, Transport } from '@synod/runtime';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { onTestFinished } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import type { EntitiesApi, EntitiesOptions, EntityStore } from '../../src/index.ts';
import type { Build } from './builds.ts';
import { CustomStore } from './custom-store.ts';

export const NODES = ['a', 'b', 'c'] as const;
export const SHARDS = 64;

/** `restricted postgres`: the old release's schema exists, and the app may only read and write rows. */
export type StoreKind = 'local' | 'replicated' | 'custom' | 'postgres' | 'restricted postgres';

export const SHARED_STORES = (['replicated', 'custom', 'postgres', 'restricted postgres'] as const).filter(
  (kind) => !(lacksPostgres && kind.endsWith('postgres')),
);

export const CLUSTER = 'upgrade';

export const hasDisk = (kind: StoreKind) => kind === 'local' || kind === 'replicated';

/** The places of a deployment's data. Each kind of store uses one of them. */
export interface Site {
  readonly kind: StoreKind;
  readonly directory: string;
  readonly custom: CustomStore;
  readonly databaseUrl: string;
}

export async function createSite(kind: StoreKind, directory: string, custom = new CustomStore()): Promise<Site> {
  return { kind, directory, custom, databaseUrl: kind.endsWith('postgres') ? (await startPostgres()).url : '' };
}

/** Creates the role of `restricted postgres`, once the schema exists. */
export async function createAppRole({ databaseUrl }: Site): Promise<void> {
  await postgresPool(databaseUrl).query(`CREATE ROLE app LOGIN PASSWORD '${new URL(databaseUrl).password}';
    GRANT USAGE ON SCHEMA synod TO app;
    GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA synod TO app`);
}

function createStore({ kind, custom, databaseUrl }: Site, build: Build, node: string): EntityStore | undefined {
  if (kind === 'local') return undefined;
  if (kind === 'custom') return custom;
  // With small snapshots, rows are in Raft's log, in its snapshot and in the table, and a restarted node copies them.
  if (kind === 'replicated')
    return build.replicatedStore({ peers: NODES.filter((each) => each !== node), raft: { snapshotBytes: 131_072 } });
  const url = new URL(databaseUrl);
  if (kind === 'restricted postgres') url.username = 'app';
  return build.postgresStore(postgresPool(url.href, { max: 4 }));
}

export interface Instance {
  readonly build: Build;
  readonly system: System;
  kill(): Promise<void>;
  open<M extends AnyStateMachine>(
    name: string,
    machine: M,
    options?: Partial<EntitiesOptions<M>>,
  ): Promise<EntitiesApi<M>>;
}

interface InstanceOptions {
  readonly node: string;
  readonly build: Build;
  readonly transport: Transport;
  /** How far the instance's time of day is ahead. */
  readonly aheadMs: number;
  readonly log: (entry: LogEntry) => void;
}

export async function startInstance(site: Site, { build, aheadMs, ...options }: InstanceOptions): Promise<Instance> {
  const { createLmdbStorage, createSystem, systemClock } = build.runtime;
  const store = createStore(site, build, options.node);
  const directory = join(site.directory, options.node);
  const storage = hasDisk(site.kind) ? createLmdbStorage({ directory, cluster: CLUSTER }) : undefined;
  const clock = { ...systemClock, wall: () => Date.now() + aheadMs };
  const system = await createSystem({ ...options, clock, ...(storage && { storage }) });
  const kill = () => system.kill().then(() => storage?.close());
  onTestFinished(kill);
  const common = { system, store, shards: SHARDS, timeoutMs: 60_000 };
  return {
    build,
    system,
    kill,
    open: (name, machine, options) => build.entities({ ...common, name, machine, ...options }),
  };
}

export async function listedIds(list: AsyncIterable<{ id: string }>): Promise<string[]> {
  const ids: string[] = [];
  for await (const { id } of list) ids.push(id);
  return ids.sort();
}
