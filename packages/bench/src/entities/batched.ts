import { setImmediate } from 'node:timers/promises';
import pg from 'pg';
import { type Actor, createActor } from 'xstate';
import { benchOrderMachine } from './order.ts';
import type { OrderServerConfig, OrderService } from './types.ts';

/** The planner would join a batch with the whole table. */
const INDEX_PLANS = ['enable_hashjoin=off', 'enable_mergejoin=off', 'plan_cache_mode=force_generic_plan', 'jit=off'];

const SAVE_ONE = 'UPDATE cached_orders SET revision = $2, snapshot = $3 WHERE id = $1 AND revision = $2 - 1';
const SAVE_MANY = `UPDATE cached_orders o SET revision = w.revision, snapshot = w.snapshot
  FROM unnest($1::text[], $2::integer[], string_to_array($3, E'\\n')) w (id, revision, snapshot)
  WHERE o.id = w.id AND o.revision = w.revision - 1`;

/** Like entities, it begins a second commit beside a running one only for this many rows. */
const MIN_PARALLEL_ROWS = 24;

interface Write {
  readonly id: string;
  readonly revision: number;
  readonly snapshot: string;
  resolve(): void;
}

/**
 * The limit for entities: it keeps its actors in memory, and joins their writes into prepared statements.
 * It has no owners, retries, timers or indexes, and takes one event for each order at a time.
 */
export async function startBatchedService({ databaseUrl }: OrderServerConfig): Promise<OrderService> {
  const options = INDEX_PLANS.map((setting) => `-c ${setting}`).join(' ');
  const pool = new pg.Pool({ connectionString: databaseUrl, idleTimeoutMillis: 0, options }).on('error', () => {});
  await pool.query(`CREATE TABLE cached_orders (id text COLLATE "C" PRIMARY KEY, revision integer, snapshot text)
    WITH (fillfactor = 80)`);
  const orders = new Map<string, { readonly actor: Actor<typeof benchOrderMachine>; revision: number }>();
  const waiting: Write[] = [];
  let commits = 0;
  let isGathering = false;

  function save(writes: readonly Write[]): Promise<pg.QueryResult> {
    const ids = writes.map(({ id }) => id);
    const revisions = writes.map(({ revision }) => revision);
    const snapshots = writes.map(({ snapshot }) => snapshot).join('\n');
    return writes.length === 1
      ? pool.query({ name: 'one', text: SAVE_ONE, values: [ids[0], revisions[0], snapshots] })
      : pool.query({ name: 'many', text: SAVE_MANY, values: [ids, revisions, snapshots] });
  }

  async function commit(): Promise<void> {
    if (isGathering || waiting.length === 0 || commits >= (waiting.length < MIN_PARALLEL_ROWS ? 1 : 2)) return;
    isGathering = true;
    await setImmediate();
    isGathering = false;
    const writes = waiting.splice(0);
    commits++;
    if ((await save(writes)).rowCount !== writes.length) throw new Error('an order has another revision');
    commits--;
    for (const { resolve } of writes) resolve();
    void commit();
  }

  return {
    async create(id) {
      const actor = createActor(benchOrderMachine).start();
      orders.set(id, { actor, revision: 1 });
      await pool.query('INSERT INTO cached_orders VALUES ($1, 1, $2)', [id, actor.getPersistedSnapshot()]);
      return actor.getSnapshot();
    },
    send: (id, event) =>
      new Promise((resolve) => {
        const order = orders.get(id);
        if (!order) throw new Error(`the order ${id} is missing`);
        order.actor.send(event);
        const answer = order.actor.getSnapshot();
        const snapshot = JSON.stringify(order.actor.getPersistedSnapshot());
        waiting.push({ id, revision: ++order.revision, snapshot, resolve: () => resolve(answer) });
        void commit();
      }),
    isReady: () => true,
    close: () => pool.end(),
  };
}
