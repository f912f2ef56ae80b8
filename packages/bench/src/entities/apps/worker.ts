// The process of one app. The bench calls its commands through Comlink.

import { setTimeout } from 'node:timers/promises';
import { expose } from 'comlink';
import pg from 'pg';
import { inParallel, MANY_CLIENTS } from '../load.ts';
import { endpointOf, numberOf, service } from './app.ts';

const APPS = {
  DBOS: async (url: string) => (await import('./dbos.ts')).startDbos(url),
  entities: async (url: string) => (await import('./orders.ts')).startOrders(url),
  'entities, two instances': async (url: string, node: string) => (await import('./orders.ts')).startOrders(url, node),
  'by hand': async (url: string) => (await import('./counters.ts')).startByHand(url, false),
  'by hand, prepared': async (url: string) => (await import('./counters.ts')).startByHand(url, true),
  fromSql: async (url: string) => (await import('./counters.ts')).startFromSql(url),
  outbox: async (url: string) => (await import('./senders.ts')).startOutbox(url),
  sqlSender: async (url: string) => (await import('./senders.ts')).startSqlSender(url),
};
export type AppName = keyof typeof APPS;
export type AppCommands = typeof commands;

const PATIENCE_MS = 300_000;

process.once('disconnect', () => process.exit());

let trips = 0;
let orders = 0;
let timers = 0;
let calls = 0;
pg.Client.prototype.query = new Proxy(pg.Client.prototype.query, {
  apply(query, client, args) {
    // A query in a pipeline travels with the one before it.
    if (!client.pipeline || client.readyForQuery) trips++;
    return Reflect.apply(query, client, args);
  },
});
const calledAt = new Map<string, number>();
service.on('call', (id: string) => {
  calls++;
  calledAt.set(id, Date.now());
});

const [name, url, node] = process.argv.slice(2) as [AppName, string, string];
const pool = new pg.Pool({ connectionString: url });
await pool.query('CREATE TABLE IF NOT EXISTS shipments (id text)');
const app = await APPS[name](url, node);

const commands = {
  /** Returns the latencies in milliseconds. */
  order: (clients: number, count: number) =>
    inParallel(clients, count, async () => {
      const start = performance.now();
      await app.order(`order-${node}${orders++}`);
      return performance.now() - start;
    }).finally(app.drain),

  setTimers: (count: number, dueAt: number) =>
    inParallel(MANY_CLIENTS, count, async () => {
      const id = `timer-${timers++}`;
      await app.setTimer?.(id, dueAt);
      return id;
    }),

  /** Waits until the timers' last steps are stored. Returns how late each call was, in milliseconds. */
  async awaitTimers(ids: string[], dueAt: number) {
    // Repeated counts would add to the CPU time of the database.
    await app.drain?.();
    while (calledAt.size < orders + timers || (await app.finished()) < orders + timers) {
      if (Date.now() > dueAt + PATIENCE_MS) throw new Error(`${name}: a timer has not finished`);
      await setTimeout(50);
    }
    const delays = ids.map((id) => (calledAt.get(id) as number) - dueAt);
    if (!delays.every((ms) => ms >= 0)) throw new Error(`${name}: a timer has fired early`);
    return delays;
  },

  async counts() {
    const walKb = await numberOf(pool, `(pg_current_wal_insert_lsn() - '0/0') / 1000`);
    return { trips, walKb, writes: (await app.writes?.()) ?? 0 };
  },

  /** What this process has done. */
  work: () => ({ orders, timers, calls, called: calledAt.size, expectedCalls: app.setTimer ? orders + timers : 0 }),

  /** What all processes of the app have stored. */
  stored: async () => ({
    rows: await numberOf(pool, 'count(*) FROM shipments'),
    shipped: await numberOf(pool, 'count(DISTINCT id) FROM shipments'),
    finished: await app.finished(),
  }),
};
expose(commands, endpointOf(process));
