import pg from 'pg';
import { createActor } from 'xstate';
import { benchOrderMachine } from './order.ts';
import type { OrderServerConfig, OrderService } from './types.ts';

/**
 * Loads a snapshot, runs XState, and writes the snapshot back with a revision check: two prepared statements,
 * and no further index.
 */
export async function startBaselineService({ databaseUrl }: OrderServerConfig): Promise<OrderService> {
  const pool = new pg.Pool({ connectionString: databaseUrl, idleTimeoutMillis: 0 }).on('error', () => {});
  await pool.query('CREATE TABLE orders (id text PRIMARY KEY, revision integer NOT NULL, snapshot jsonb NOT NULL)');
  const prepared =
    (name: string, text: string) =>
    (...values: unknown[]) =>
      pool.query({ name, text, values });
  const insert = prepared('insert', 'INSERT INTO orders VALUES ($1, 1, $2)');
  const load = prepared('load', 'SELECT revision, snapshot FROM orders WHERE id = $1');
  const save = prepared(
    'save',
    'UPDATE orders SET revision = revision + 1, snapshot = $3 WHERE id = $1 AND revision = $2',
  );
  return {
    async create(id) {
      const actor = createActor(benchOrderMachine).start();
      await insert(id, actor.getPersistedSnapshot());
      return actor.getSnapshot();
    },
    async send(id, event) {
      for (;;) {
        const { revision, snapshot } = (await load(id)).rows[0];
        const actor = createActor(benchOrderMachine, { snapshot }).start();
        actor.send(event);
        if ((await save(id, revision, actor.getPersistedSnapshot())).rowCount === 1) return actor.getSnapshot();
      }
    },
    isReady: () => true,
    close: () => pool.end(),
  };
}
