import { entities, exportEntities } from '@synod/entities';
import { postgresStore } from '@synod/entities/postgres';
import { murmur3 } from '@synod/quorum/internal';
import { createSystem, type System, systemClock } from '@synod/runtime';
import type pg from 'pg';
import { type OrderJobs, orderIdOf, orderMachine, raisePrices, SAMPLES, sampleOf } from './orders.ts';
import { versions } from './orders.versions.ts';

const SCHEMA = 'bench';

/** Like most stored entities, the orders have had no request in the last minutes. */
const AGE_MS = 3_600_000;

/** Copying rows in SQL is much quicker than creating each order. */
const COPY = `INSERT INTO ${SCHEMA}.entities
  SELECT (jsonb_populate_record(e, jsonb_build_object('id', c.id, 'shard', c.shard))).*
  FROM jsonb_to_recordset($1) AS c (id text, shard integer, sample text) JOIN ${SCHEMA}.entities e ON e.id = c.sample`;

const open = (system: System, pool: pg.Pool, version: number) =>
  entities({
    system,
    store: postgresStore(pool, { schema: SCHEMA }),
    name: 'order',
    machine: orderMachine,
    fields: ({ context }) => ({ customer: context.customer }),
    version,
    // Each round raises the version for new prices, which leave the shape as it is.
    shapes: Object.fromEntries(Array.from({ length: version }, (_, at) => [at + 1, versions.shapes[1]])),
    migrate: Object.fromEntries(Array.from({ length: version - 1 }, (_, at) => [at + 1, { context: raisePrices }])),
  });

async function fill(pool: pg.Pool, size: number): Promise<void> {
  const system = await createSystem({ node: 'earlier', clock: { ...systemClock, wall: () => Date.now() - AGE_MS } });
  const orders = await open(system, pool, 1);
  const numbers = Array.from({ length: size }, (_, number) => number);
  await Promise.all(
    numbers.splice(0, SAMPLES).map(async (number) => {
      const { steps, context } = sampleOf(number);
      const order = orders.get(orderIdOf(number));
      await order.create(context);
      for (let step = 0; step < steps; step++) await order.send({ type: 'NEXT' });
    }),
  );
  const shards = orders.status().ownership.shards.length;
  await system.shutdown();
  const copies = numbers.map((number) => {
    const id = orderIdOf(number);
    return { id, shard: murmur3(id) % shards, sample: orderIdOf(number % SAMPLES) };
  });
  await pool.query(COPY, [JSON.stringify(copies)]);
}

export async function jobsOfEntities(pool: pg.Pool, size: number): Promise<OrderJobs> {
  await fill(pool, size);
  const system = await createSystem({ node: 'bench' });
  let version = 1;
  let orders = await open(system, pool, version);
  return {
    async deploy() {
      await orders.close();
      orders = await open(system, pool, ++version);
    },
    migrateAll: async () => (await orders.migrateAll()).migrated,
    count: async () => (await orders.count()).total,
    export: async (to) => (await exportEntities({ system, to })).entities,
    contextOf: async (id) => (await orders.get(id).getSnapshot())?.context,
    close: () => system.shutdown(),
  };
}
