/** @module-tag exhaustive */

import { storedMachine } from '@synod/stored';
import { lacksPostgres, type PostgresServer, postgresPool, startPostgresServer } from '@synod/test-support/postgres';
import { drizzle } from 'drizzle-orm/node-postgres';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { fromPromise } from 'xstate';
import { dueOrders, orderRows, pay, payments, table } from './drizzle.ts';
import { order } from './order.ts';
import { startProcesses } from './processes.ts';
import { EXPECTED_REPORT, runScenario } from './scenario.ts';

const SCHEMA = `
  DROP TABLE IF EXISTS orders, payments;
  CREATE TABLE orders (
    id text PRIMARY KEY, status text NOT NULL, snapshot json, revision integer NOT NULL, wake_at bigint);
  CREATE TABLE payments (order_id text PRIMARY KEY)`;

describe.skipIf(lacksPostgres)('a stored machine on PostgreSQL with Drizzle', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgresServer();
  });
  afterAll(() => server.close());

  async function emptyDatabase() {
    await server.sql(SCHEMA);
    return drizzle(postgresPool(server.url));
  }

  /** An app with the open order 1. `seen` has the status that other connections see during each call of `charge`. */
  async function openShop(now = Date.now) {
    const db = await emptyDatabase();
    const row = async () => (await db.select().from(table))[0];
    const notify = vi.fn();
    const seen: unknown[] = [];
    const charge = fromPromise(async (): Promise<string> => {
      seen.push((await row())?.status);
      return 'receipt';
    });
    const machine = order.provide({ actors: { charge }, actions: { notify } });
    const orders = storedMachine({ machine, ...orderRows(db), now });
    await orders.create('1');
    return { db, orders, row, notify, seen };
  }

  it('runs the scenario in a jsonb column', async () => {
    const db = await emptyDatabase();
    await db.execute('ALTER TABLE orders ALTER snapshot TYPE jsonb');
    expect(await runScenario(orderRows(db), (now) => dueOrders(db, now))).toEqual(EXPECTED_REPORT);
    const { rows } = await db.execute("SELECT status, snapshot->'context'->'count' AS n FROM orders WHERE id = 'busy'");
    expect(rows).toEqual([{ status: 'expired', n: 20 }]);
  });

  it('stores all events of three processes, and runs each action once', async () => {
    const { row } = await openShop();
    const reports = (await startProcesses(3, './drizzle.ts', server.url)).map(({ child, next }) => {
      child.send({ id: '1', types: Array.from({ length: 40 }, () => 'ADD') });
      return next();
    });
    expect(await Promise.all(reports)).toMatchObject([{ notices: 40 }, { notices: 40 }, { notices: 40 }]);
    expect(await row()).toMatchObject({ snapshot: { context: { count: 120 } } });
  });

  it('runs the effects of a step in a transaction after its COMMIT', async () => {
    const { db, orders, row, notify, seen } = await openShop();
    await pay(db, orders, '1');
    expect(seen).toEqual(['paying']);
    expect(notify).toHaveBeenCalledTimes(1);
    expect(await row()).toMatchObject({ status: 'paid', wakeAt: null });
    expect(await db.select().from(payments)).toEqual([{ orderId: '1' }]);
  });

  it('leaves no trace of a step whose transaction is rolled back', async () => {
    const { db, orders, row, notify, seen } = await openShop();
    const before = await row();
    await db.insert(payments).values({ orderId: '1' });
    await expect(pay(db, orders, '1')).rejects.toMatchObject({ cause: { constraint: 'payments_pkey' } });
    expect(await row()).toEqual(before);
    expect(notify).not.toHaveBeenCalled();
    expect(seen).toEqual([]);
  });

  it('calls the promise of a killed process again, once its time limit has passed', async () => {
    let now = Date.now();
    const { db, orders, row, notify, seen } = await openShop(() => now);
    for (const { child, exit, next } of await startProcesses(1, './drizzle.ts', server.url)) {
      child.send({ id: '1', types: ['PAY'] });
      expect(await next()).toBe('charging');
      child.kill('SIGKILL');
      await exit;
    }
    const wakeAt = (await row())?.wakeAt as number;
    expect(wakeAt).toBeGreaterThan(now + 60_000);

    now = wakeAt - 1;
    expect((await orders.wake('1')).snapshot.value).toBe('paying');
    expect(seen).toEqual([]);

    now = wakeAt;
    expect(await dueOrders(db, now)).toEqual(['1']);
    await Promise.all([1, 2, 3].map(() => orders.wake('1')));
    expect(seen).toEqual(['paying']);
    expect(await row()).toMatchObject({ status: 'paid', wakeAt: null, snapshot: { context: { receipt: 'receipt' } } });
    expect(notify).not.toHaveBeenCalled();
  });
});
