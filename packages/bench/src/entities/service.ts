import { setTimeout } from 'node:timers/promises';
import { type EntitiesStatus, type EntityStore, type EntityTable, entities } from '@synod/entities';
import { murmur3 } from '@synod/quorum/internal';
import { createLmdbStorage, createSystem, createWebSocketTransport } from '@synod/runtime';
import pg from 'pg';
import { benchOrderMachine, customerOf } from './order.ts';
import type { OrderServerConfig, OrderService } from './types.ts';

const COPY_ATTEMPTS = 10;

async function storeOf(pool: pg.Pool, { store, schema }: OrderServerConfig, peers: string[]): Promise<EntityStore> {
  if (store === 'postgres') return (await import('@synod/entities/postgres')).postgresStore(pool, { schema });
  if (store === 'replicated') return (await import('@synod/entities/replicated')).replicatedStore({ peers });
  // The default store has no public import, and `copy` needs its table.
  return (await import(new URL('stores/local/index.js', import.meta.resolve('@synod/entities')).href)).localStore();
}

export async function startEntitiesService(config: OrderServerConfig): Promise<OrderService> {
  const { node, ports, directory, leaseMs, idleMs } = config;
  const cluster = 'bench';
  const hasDisk = config.store !== 'postgres';
  const peers = Object.keys(ports).filter((each) => each !== node);
  const urls = Object.fromEntries(peers.map((each) => [each, `ws://127.0.0.1:${ports[each]}`]));
  const system = await createSystem({
    node,
    transport: createWebSocketTransport({
      cluster,
      ...(hasDisk && { listen: { port: ports[node] as number }, peers: urls }),
    }),
    ...(hasDisk && { storage: createLmdbStorage({ cluster, directory }) }),
  });
  const pool = new pg.Pool({ connectionString: config.databaseUrl, idleTimeoutMillis: 0 });
  const inner = await storeOf(pool, config, peers);
  let table: EntityTable;
  const store: EntityStore = {
    ...inner,
    async open(options) {
      table = await inner.open(options);
      return table;
    },
  };
  const templateFields = config.hasCustomers ? (): Record<string, number | null> => ({ customer: null }) : undefined;
  const orders = await entities({
    system,
    name: 'order',
    machine: benchOrderMachine,
    store,
    leaseMs,
    idleMs,
    historyMs: config.hasHistory ? 90 * 86_400_000 : undefined,
    fields: config.hasHistory
      ? ({ context }): Record<string, number | null> => ({ items: context.items.length, steps: context.steps })
      : templateFields,
    url: hasDisk ? null : undefined,
  });
  return {
    create: (id) => orders.get(id).create(),
    send: (id, event) => orders.get(id).send(event),
    isReady() {
      const { members, shards } = orders.status().ownership;
      const owners = new Set(shards.map(({ owner }) => owner));
      const isComplete = members.length === peers.length + 1 && owners.size === members.length;
      return isComplete && members.every(({ id }) => owners.has(id));
    },
    copy: (from, to) =>
      copyTemplate(
        table,
        orders.status,
        Array.from({ length: to - from }, (_, at) => `${from + at}`),
        config.hasCustomers,
      ),
    async probe(name, size) {
      const { probeLists, probeLongHistory, probeQueries } = await import('./probes.ts');
      if (name === 'lists') return probeLists(orders, size);
      return name === 'history' ? probeLongHistory(orders, size) : probeQueries(system, orders, table, size);
    },
    close: () => system.shutdown().then(() => pool.end()),
  };
}

async function copyTemplate(
  table: EntityTable,
  status: () => EntitiesStatus,
  wanted: readonly string[],
  hasCustomers = false,
): Promise<void> {
  const [row] = await table.load(['template']);
  if (!row) throw new Error('the template is not stored');
  for (let ids = wanted, attempt = 0; attempt < COPY_ATTEMPTS; attempt++) {
    const { shards } = status().ownership;
    ids = await table.commit(
      ids.map((id) => {
        const shard = murmur3(id) % table.shards;
        const details = hasCustomers &&
          row.details && { details: { ...row.details, fields: { customer: customerOf(id) } } };
        return {
          ...row,
          ...details,
          data: new Uint8Array(row.data),
          id,
          shard,
          revision: 1,
          token: shards[shard]?.token ?? 0,
        };
      }),
    );
    if (ids.length === 0) return;
    // A shard has changed its owner.
    await setTimeout(500);
  }
  throw new Error('the store refuses the copies');
}
