import { entities, fromSql } from '@synod/entities';
import { createPostgresTransport, postgresStore } from '@synod/entities/postgres';
import { deadline } from '@synod/protocol';
import { createSystem } from '@synod/runtime';
import pg from 'pg';
import { assign, fromPromise, setup } from 'xstate';
import { type App, callService, DAY_MS, numberOf, ship } from './app.ts';

type Context = { id: string; dueAt?: number; receipt?: string };

const base = setup({
  types: { context: {} as Context, input: {} as Context, events: {} as { type: 'APPROVE'; approver: string } },
  actors: {
    call: fromPromise<string, string>(({ input }) => callService(input)),
    ship: fromSql<void, string>(({ client, input }) => ship(client, input)),
  },
  delays: { due: deadline(({ context }) => context.dueAt ?? 0) },
});
const input = ({ context }: { context: Context }) => context.id;

const orderMachine = base.createMachine({
  context: ({ input }) => input,
  initial: 'paying',
  states: {
    paying: {
      invoke: {
        src: 'call',
        input,
        onDone: { target: 'waiting', actions: assign({ receipt: ({ event }) => event.output }) },
      },
    },
    waiting: { on: { APPROVE: 'shipping' }, after: { [DAY_MS]: 'closed' } },
    shipping: { invoke: { src: 'ship', input, onDone: 'closed' } },
    closed: { type: 'final' },
  },
});

const reminderMachine = base.createMachine({
  context: ({ input }) => input,
  initial: 'waiting',
  states: {
    waiting: { after: { due: 'calling' } },
    calling: { invoke: { src: 'call', input, onDone: 'sent' } },
    sent: { type: 'final' },
  },
});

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
  const orders = await entities({ ...options, name: 'order', machine: orderMachine });
  // A timer has to load its entity, as after a long wait. DBOS keeps a sleeping workflow in memory.
  const reminders = await entities({ ...options, name: 'reminder', machine: reminderMachine, idleMs: 1_000 });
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
