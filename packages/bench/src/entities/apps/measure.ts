import { fork } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout } from 'node:timers/promises';
import { wrap } from 'comlink';
import type pg from 'pg';
import { cpuOf, measureLoad, medians, takeTurns } from '../../rounds.ts';
import { MANY_CLIENTS } from '../load.ts';
import type { EntitiesBenchPlan } from '../measure.ts';
import { endpointOf } from './app.ts';
import type { AppCommands, AppName } from './worker.ts';

/** All timers are set this many milliseconds before they are due, so that their entities leave the memory. */
const QUIET_MS = 4_000;

const SQL_APPS = {
  'SQL with a step': ['by hand', 'by hand, prepared', 'fromSql'],
  'event with SQL': ['outbox', 'sqlSender'],
} as const;

/** Each app has its own process and database, on the same server. */
async function startApp(name: AppName, database: pg.Pool, { databaseUrl, orders, progress }: EntitiesBenchPlan) {
  const own = name.replace(/\W/g, '').toLowerCase();
  await database.query(`CREATE DATABASE ${own}`);
  // These variables could connect DBOS to its cloud.
  const env = Object.fromEntries(Object.entries(process.env).filter(([variable]) => !variable.startsWith('DBOS')));
  const args = [name, new URL(`/${own}`, databaseUrl).href];
  const child = fork(new URL('worker.js', import.meta.url), args, { env, stdio: ['ignore', 2, 2, 'ipc'] });
  child.once('exit', (code) => {
    if (code !== 0) throw new Error(`${name}: the app has failed`);
  });
  progress(`${name}: warming up the process ${child.pid}`);
  const commands = wrap<AppCommands>(endpointOf(child));
  await commands.order(MANY_CLIENTS, 4 * orders);

  async function measure(count: number, load: () => Promise<number[]>) {
    const before = await commands.counts();
    const round = await measureLoad([{ pid: child.pid as number }], [database], load);
    const after = await commands.counts();
    const each = (key: keyof typeof after) => (after[key] - before[key]) / count;
    return { ...round, trips: each('trips'), walKb: each('walKb'), writes: each('writes') };
  }
  async function stop(): Promise<void> {
    await commands.audit();
    child.disconnect();
    await once(child, 'exit');
  }
  return { name, commands, measure, stop, msPerTimer: 0 };
}
type RunningApp = Awaited<ReturnType<typeof startApp>>;

async function measureOrders({ commands, measure }: RunningApp, clients: number, count: number) {
  // A pool closes its connections during the turns of the others.
  await commands.order(clients, Math.ceil(count / 5));
  return measure(count, () => commands.order(clients, count));
}

/** The rate counts from the due time until the last step is stored. A burst that was set too late is repeated. */
async function measureTimers(app: RunningApp, count: number, isWarmUp = false) {
  for (;;) {
    const start = Date.now();
    const dueAt = Math.ceil(start + 1.3 * app.msPerTimer * count + QUIET_MS + 1_000);
    const ids = await app.commands.setTimers(count, dueAt);
    app.msPerTimer = (Date.now() - start) / count;
    const spareMs = dueAt - QUIET_MS - Date.now();
    await setTimeout(Math.max(0, spareMs));
    let perSecond = 0;
    const round = await app.measure(count, () =>
      app.commands.awaitTimers(ids, dueAt).finally(() => (perSecond = (1_000 * count) / (Date.now() - dueAt))),
    );
    if (spareMs >= 0 || isWarmUp) return { ...round, perSecond };
  }
}

/** Returns a row for each app, with its ratios to the first one. */
async function compare(
  work: string,
  apps: RunningApp[],
  plan: EntitiesBenchPlan,
  measure: (app: RunningApp) => ReturnType<RunningApp['measure']>,
) {
  const rows = (await takeTurns(apps, plan, measure)).map(medians);
  const [peer] = rows as [(typeof rows)[number]];
  return rows.map((row, at) => ({
    work,
    app: apps[at]?.name,
    ...row,
    writes: row.writes || undefined,
    ratio: row.perSecond / peer.perSecond,
    cpuShare: cpuOf(row) / cpuOf(peer),
    walRatio: row.walKb / peer.walKb,
  }));
}

/** An order calls a service, waits for an event, and inserts a row once. A timer calls the service. */
export async function measureBesideDbos(plan: EntitiesBenchPlan) {
  const { database, orders, timers } = plan;
  if (!database) return [];
  const apps = [await startApp('DBOS', database, plan), await startApp('entities', database, plan)];
  const rows = [
    ...(await compare('order, 64 clients', apps, plan, (app) => measureOrders(app, MANY_CLIENTS, orders))),
    ...(await compare('order, one client', apps, plan, (app) => measureOrders(app, 1, Math.ceil(orders / 4)))),
  ];
  for (const app of apps) await measureTimers(app, Math.ceil(timers / 4), true);
  rows.push(...(await compare(`timer, ${timers} at once`, apps, plan, (app) => measureTimers(app, timers))));
  for (const app of apps) await app.stop();
  return rows;
}

/** Compares `fromSql` and `sqlSender` with hand-written code that makes the same promise. */
export async function measureEntitySql(plan: EntitiesBenchPlan) {
  if (!plan.database) return [];
  const rows = [];
  for (const [work, names] of Object.entries(SQL_APPS)) {
    const apps = [];
    for (const name of names) apps.push(await startApp(name, plan.database, plan));
    rows.push(...(await compare(work, apps, plan, (app) => measureOrders(app, MANY_CLIENTS, 2 * plan.orders))));
    for (const app of apps) await app.stop();
  }
  return rows;
}
