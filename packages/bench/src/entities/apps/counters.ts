// Apps with the same promise: each stores an event, and then takes it in one transaction with the app's own SQL.

import { once } from 'node:events';
import { entities, fromSql } from '@synod/entities';
import { postgresStore } from '@synod/entities/postgres';
import { createSystem } from '@synod/runtime';
import pg from 'pg';
import { sum } from 'simple-statistics';
import { type AnyStateMachine, assign, createActor, setup } from 'xstate';
import { type App, numberOf, service, ship } from './app.ts';

const COUNTERS = Array.from({ length: 1_024 }, (_, at) => `${at}`);
const idle = [...COUNTERS];

export async function withIdleCounter(work: (counter: string) => Promise<unknown>): Promise<void> {
  const counter = idle.shift() as string;
  await work(counter);
  idle.push(counter);
}

const base = setup({
  types: { context: {} as { id: string; count: number } },
  actions: { stored() {}, count: assign(({ context, event }) => ({ id: event.id, count: context.count + 1 })) },
  actors: { ship: fromSql<void, string>(({ client, input }) => ship(client, input)) },
});
const context = { id: '', count: 0 };

export const counterMachine = base.createMachine({ context, on: { SHIP: { actions: ['count', 'stored'] } } });

export async function openCounters(connectionString: string, machine: AnyStateMachine) {
  const system = await createSystem({ node: 'a' });
  const store = postgresStore(new pg.Pool({ connectionString }));
  const counters = await entities({ system, store, name: 'counter', machine, idleMs: 3_600_000 });
  await Promise.all(COUNTERS.map((id) => counters.get(id).create(undefined)));
  const countOf = async (id: string) => (await counters.get(id).getSnapshot())?.context.count;
  return { counters, finished: async () => sum(await Promise.all(COUNTERS.map(countOf))) };
}

export async function createCounters(connectionString: string) {
  const pool = new pg.Pool({ connectionString });
  await pool.query(`CREATE TABLE counters (id text PRIMARY KEY, snapshot jsonb);
    CREATE TABLE events (seq bigserial PRIMARY KEY, id text, event jsonb)`);
  const snapshot = createActor(counterMachine).getPersistedSnapshot();
  await pool.query('INSERT INTO counters SELECT unnest($1::text[]), $2', [COUNTERS, snapshot]);
  return { pool, finished: () => numberOf(pool, `sum((snapshot->'context'->'count')::int) FROM counters`) };
}

export async function startFromSql(url: string): Promise<App> {
  const machine = base.createMachine({
    context,
    initial: 'idle',
    states: {
      idle: { on: { SHIP: { target: 'shipping', actions: 'count' } } },
      shipping: {
        invoke: {
          src: 'ship',
          input: ({ context }) => context.id,
          // An entity runs its actions after it has stored their step.
          onDone: { target: 'idle', actions: ({ context }) => service.emit(context.id) },
        },
      },
    },
  });
  const { counters, finished } = await openCounters(url, machine);
  const order = (id: string, counter: string) =>
    Promise.all([once(service, id), counters.get(counter).send({ type: 'SHIP', id })]);
  return { order: (id) => withIdleCounter((counter) => order(id, counter)), finished };
}

const TAKE = `WITH taken AS (DELETE FROM events WHERE seq = $1 RETURNING *)
  SELECT snapshot, event FROM taken JOIN counters USING (id) FOR UPDATE OF counters`;

export async function startByHand(url: string, isPrepared: boolean): Promise<App> {
  const { pool, finished } = await createCounters(url);
  const statement = (name: string, text: string) => ({ text, ...(isPrepared && { name }) });
  const store = statement('store', 'INSERT INTO events (id, event) VALUES ($1, $2) RETURNING seq');
  const save = statement('save', 'UPDATE counters SET snapshot = $2 WHERE id = $1');
  async function order(id: string, counter: string): Promise<void> {
    const { seq } = (await pool.query(store, [counter, { type: 'SHIP', id }])).rows[0];
    const client = await pool.connect();
    await client.query('BEGIN');
    const { snapshot, event } = (await client.query(statement('take', TAKE), [seq])).rows[0];
    const actor = createActor(counterMachine, { snapshot }).start();
    actor.send(event);
    await ship(client, event.id);
    await client.query(save, [counter, actor.getPersistedSnapshot()]);
    await client.query('COMMIT');
    client.release();
  }
  return { order: (id) => withIdleCounter((counter) => order(id, counter)), finished };
}
