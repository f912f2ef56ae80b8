/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { createSystem } from '@synod/runtime';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine, fromPromise } from 'xstate';
import { entities, fromSql } from '../../src/index.ts';
import { postgresStore } from '../../src/stores/postgres/index.ts';

const PAGE = readFileSync(new URL('../../../docs/book/import.md', import.meta.url), 'utf8');
const RECIPE = /```sql status\.sql\n(.*?)```/s.exec(PAGE)?.[1] ?? '';

const machine = createMachine(
  {
    initial: 'cart',
    states: {
      cart: {
        on: {
          ORDER: 'unpaid',
          PAY: 'charging',
          BOOK: 'booking',
          BREAK: { target: 'paid', actions: () => expect.fail('broken') },
        },
      },
      unpaid: { initial: 'reminded', states: { reminded: {} }, after: { 300: 'expired' } },
      charging: { invoke: { src: 'charge', onDone: 'paid' } },
      booking: { invoke: { src: 'book', onDone: 'paid' } },
      paid: {},
      expired: { type: 'final' },
    },
  },
  {
    actors: {
      charge: fromPromise(async () => true),
      book: fromSql(
        async ({ client }) => void (await client.query("UPDATE orders SET note = 'booked' WHERE id = '3'")),
      ),
    },
  },
);

async function begin() {
  const { url } = await startPostgres();
  const admin = postgresPool(url);
  const start = async (node: string, name = 'order') => {
    const system = await createSystem({ node, log: false });
    onTestFinished(() => system.kill());
    const store = postgresStore(postgresPool(url));
    return { system, orders: await entities({ system, store, name, machine, shards: 4, leaseMs: 1_000 }) };
  };
  const { system, orders } = await start('a');
  await admin.query(`CREATE TABLE orders (id text PRIMARY KEY, status text, note text);
    INSERT INTO orders SELECT generate_series(1, 20000)::text; ANALYZE orders`);
  await admin.query(RECIPE);
  /** The column, the stored state, and whether one transaction has written both last. */
  const read = async (id: string) => {
    const text = `SELECT o.status, e.states[1] AS state, o.xmin = e.xmin AS "isTogether"
      FROM orders o, synod.entities e WHERE o.id = $1 AND e.id = $1 AND e.set_id = 1`;
    return (await admin.query(text, [id])).rows[0];
  };
  return { admin, start, system, orders, read };
}

const both = (state: string) => ({ status: state, state });

describe.skipIf(lacksPostgres)("the book's trigger for a status column", () => {
  it('follows imports, events, timers, promises and undone steps of its own kind', async () => {
    const { start, orders, read } = await begin();
    await orders.get('1').createFrom({ value: 'cart' });
    expect(await read('1')).toEqual({ ...both('cart'), isTogether: true });
    await orders.get('1').send({ type: 'ORDER' });
    await orders.get('1').waitFor((order) => order.matches('expired'));
    expect(await read('1')).toEqual({ ...both('expired'), isTogether: true });

    for (const [id, type] of Object.entries({ 2: 'PAY', 3: 'BOOK' })) {
      await orders.get(id).create();
      await orders.get(id).send({ type });
      await orders.get(id).waitFor((order) => order.matches('paid'));
      expect(await read(id)).toEqual({ ...both('paid'), isTogether: true });
    }

    await orders.get('4').create();
    await expect(orders.get('4').send({ type: 'BREAK' })).rejects.toMatchObject({ code: 'EVENT_REFUSED' });
    expect(await read('4')).toMatchObject(both('cart'));

    await (await start('b', 'other')).orders.get('1').create();
    expect(await read('1')).toMatchObject(both('expired'));
  });

  it('stores both changes or neither if the connection or the host dies', async () => {
    const { admin, start, system, orders, read } = await begin();
    await orders.get('1').create();
    await admin.query(`CREATE FUNCTION die() RETURNS trigger LANGUAGE plpgsql AS $$
      BEGIN PERFORM pg_terminate_backend(pg_backend_pid()), pg_sleep(10); RETURN NULL; END $$;
      CREATE CONSTRAINT TRIGGER die AFTER UPDATE ON orders INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION die()`);
    await expect(orders.get('1').send({ type: 'ORDER' }, { timeoutMs: 500 })).rejects.toMatchObject({
      definite: false,
    });
    expect(await read('1')).toMatchObject(both('cart'));

    await admin.query('DROP TRIGGER die ON orders');
    await orders.get('2').create();
    await orders.get('2').send({ type: 'ORDER' });
    await system.kill();
    const { status, state } = await read('2');
    expect(status).toBe(state);
    await start('b');
    await expect.poll(() => read('2'), { timeout: 20_000 }).toMatchObject(both('expired'));
  });

  it('fails only the step whose row is locked', async () => {
    const { admin, orders, read } = await begin();
    await Promise.all(['1', '2'].map((id) => orders.get(id).create()));
    const locker = await admin.connect();
    await locker.query("BEGIN; SELECT FROM orders WHERE id = '1' FOR UPDATE");
    const locked = orders.get('1').send({ type: 'PAY' });
    await orders.get('2').send({ type: 'PAY' });
    expect(await read('1')).toMatchObject(both('cart'));
    await locker.query('COMMIT');
    locker.release();
    await locked;
    await expect.poll(() => read('1')).toMatchObject(both('paid'));
  });

  it("uses the index of the app's table", async () => {
    const { admin, orders } = await begin();
    await orders.get('1').create();
    const client = await admin.connect();
    const scans = "SELECT seq_scan::int, idx_scan::int FROM pg_stat_xact_user_tables WHERE relname = 'orders'";
    await client.query('BEGIN');
    const before = (await client.query(scans)).rows[0];
    await client.query("UPDATE synod.entities SET states = '{paid}' WHERE id = '1'");
    const after = (await client.query(scans)).rows[0];
    await client.query('ROLLBACK');
    client.release();
    expect(after).toEqual({ seq_scan: before.seq_scan, idx_scan: before.idx_scan + 1 });
  });
});
