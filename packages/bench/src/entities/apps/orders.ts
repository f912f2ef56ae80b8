import { entities } from '@synod/entities';
import { createPostgresTransport, postgresStore } from '@synod/entities/postgres';
import { createSystem } from '@synod/runtime';
import pg from 'pg';
import { type App, DAY_MS, numberOf } from './app.ts';
import { orderMachine } from './order.ts';
import { versions as orderVersions } from './order.versions.ts';
import { reminderMachine } from './reminder.ts';
import { versions as reminderVersions } from './reminder.versions.ts';

/**
 * It has as many connections as DBOS. History is on, because DBOS records each step.
 * With `node`, it is one of two instances, which share these connections and talk through PostgreSQL.
 */
export async function startOrders(connectionString: string, node?: string): Promise<App> {
  const pool = new pg.Pool({ connectionString, max: node ? 10 : 20 });
  const system = await createSystem(
    node ? { node, transport: createPostgresTransport({ cluster: 'bench', pool }) } : { node: 'a' },
  );
  const options = { system, store: postgresStore(pool), historyMs: 30 * DAY_MS };
  const orders = await entities({ ...options, name: 'order', machine: orderMachine, ...orderVersions });
  // A timer has to load its entity, as after a long wait. DBOS keeps a sleeping workflow in memory.
  const reminders = await entities({
    ...options,
    name: 'reminder',
    machine: reminderMachine,
    ...reminderVersions,
    idleMs: 1_000,
  });
  return {
    async order(id) {
      const order = orders.get(id);
      await order.create({ id });
      await order.waitFor((snapshot) => snapshot.matches('waiting'));
      await order.send({ type: 'APPROVE', approver: 'ann' }, { key: `approval-${id}` });
      await order.waitFor((snapshot) => snapshot.status === 'done');
    },
    setTimer: (id, dueAt) => reminders.get(id).create({ id, dueAt }),
    finished: () => numberOf(pool, `count(*) FROM synod.entities WHERE status = 'done'`),
    writes: () => numberOf(pool, 'sum(revision) FROM synod.entities'),
  };
}
