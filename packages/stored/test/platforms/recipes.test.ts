/** @module-tag slow */
/** @module-tag core */

import { join } from 'node:path';
import { storedMachine } from '@synod/stored';
import { testRows } from '@synod/stored/test';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { lacksPostgres, type PostgresServer, postgresPool, startPostgresServer } from '@synod/test-support/postgres';
import { drizzle as drizzleOnPostgresJs } from 'drizzle-orm/postgres-js';
import { createConnection } from 'mysql2/promise';
import type { Pool } from 'pg';
import postgresJs from 'postgres';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Table } from '../rows.ts';
import { blockOfRecipe, filesOfBook } from './book.ts';
import * as drizzle from './drizzle.ts';
import * as mongodb from './mongodb.ts';
import * as mysql from './mysql.ts';
import { order } from './order.ts';
import { expectTwoProcesses } from './processes.ts';
import { type Recipe, tryRecipe } from './recipe.ts';
import * as redis from './redis.ts';
import { EXPECTED_REPORT } from './scenario.ts';
import { startMariaDb, startMongo, startRedis } from './servers.ts';
import * as sqlite from './sqlite.ts';
import { expectTransactions } from './transactions.ts';
import * as typeorm from './typeorm.ts';

// The recipes of the book on their databases. That for pg is read from its page. The pages copy the others from the
// files of this folder, and a test of the docs compares the copies.

const expectCorrect = async (recipe: Recipe) => expect(await tryRecipe(recipe)).toEqual(EXPECTED_REPORT);

describe.skipIf(lacksPostgres)('on PostgreSQL', () => {
  let server: PostgresServer;
  beforeAll(async () => {
    server = await startPostgresServer({ settings: { fsync: 'off' } });
  });
  afterAll(() => server.close());

  async function emptyDatabase() {
    const pool = postgresPool(server.url);
    await pool.query('DROP TABLE IF EXISTS orders');
    return { pool, remove: (id: string) => pool.query('DELETE FROM orders WHERE id = $1', [id]) };
  }

  async function openBook() {
    const { remove } = await emptyDatabase();
    vi.stubEnv('DATABASE_URL', server.url);
    onTestFinished(() => void vi.unstubAllEnvs());
    const { importFile, urlOf } = await filesOfBook();
    const { pool, rowsOn, orders } = await importFile('orders');
    onTestFinished(() => pool.end());
    return { pool: pool as Pool, rows: rowsOn(pool) as Recipe['rows'], orders, remove, importFile, urlOf };
  }

  it('the recipe for pg is correct', async () => {
    const { pool, rows, remove, urlOf } = await openBook();
    const findDue = async (now: number) =>
      (await pool.query('SELECT id FROM orders WHERE wake_at <= $1', [now])).rows.map(({ id }) => id);
    await expectCorrect({ rows, findDue, remove, insert: (id) => pool.query('INSERT INTO orders VALUES ($1)', [id]) });
    const recipe = `import { pool, rowsOn } from '${urlOf('orders')}'; export const open = () => pool, orderRows = rowsOn;`;
    await expectTwoProcesses(`data:text/javascript,${encodeURIComponent(recipe)}`, '', rows);
  });

  it('testRows finds that jsonb reorders keys', async () => {
    const { pool, rows, remove } = await openBook();
    await pool.query('ALTER TABLE orders ALTER snapshot TYPE jsonb');
    await expect(testRows({ machine: order, ...rows, remove })).rejects.toThrow('in another order');
    await testRows({ machine: order, ...rows, remove, allowReorderedKeys: true });
  });

  it("the book's job wakes a row behind 600 that cannot be read", async () => {
    const { pool, orders, importFile } = await openBook();
    await pool.query("INSERT INTO orders SELECT n, '{}', 0, 'cart', n FROM generate_series(1, 600) AS n");
    const ago = vi.spyOn(Date, 'now').mockReturnValue(Date.now() - 2 * 86_400_000);
    await orders.create('late').finally(() => ago.mockRestore());
    const logged = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => logged.mockRestore());
    await importFile('wake');
    expect(logged).toHaveBeenCalledTimes(600);
    expect((await pool.query("SELECT status FROM orders WHERE id = 'late'")).rows).toEqual([{ status: 'expired' }]);
  });

  it.each(['pg', 'postgres.js'])('the recipe for Drizzle is correct with %s', async (driver) => {
    const { pool, remove } = await emptyDatabase();
    await pool.query(`CREATE TABLE orders (
      id text PRIMARY KEY, status text NOT NULL, snapshot json, revision integer NOT NULL DEFAULT 0, wake_at bigint)`);
    const db = driver === 'pg' ? drizzle.open(server.url) : drizzleOnPostgresJs(postgresJs(server.url));
    onTestFinished(() => db.$client.end());
    await expectCorrect({
      rows: drizzle.orderRows(db),
      findDue: (now) => drizzle.dueOrders(db, now),
      remove,
      insert: (id) => pool.query("INSERT INTO orders VALUES ($1, 'new')", [id]),
    });
    // The column holds an object that queries can read, and no JSON text within JSON.
    const { rows } = await pool.query("SELECT snapshot->'context'->'count' AS count FROM orders WHERE id = 'busy'");
    expect(rows).toEqual([{ count: 20 }]);
    await expectTransactions(drizzle.orderRows(db), (work) => db.transaction((tx) => work(drizzle.orderRows(tx))));
    if (driver === 'pg') await expectTwoProcesses('./drizzle.ts', server.url, drizzle.orderRows(db));
  });

  it('the recipe for TypeORM is correct', async () => {
    const { remove } = await emptyDatabase();
    const manager = await typeorm.open(server.url);
    onTestFinished(() => manager.dataSource.destroy());
    await manager.dataSource.synchronize();
    await expectCorrect({
      rows: typeorm.orderRows(manager),
      findDue: (now) => typeorm.dueOrders(manager, now),
      remove,
      insert: (id) => manager.insert(typeorm.Order, { id }),
    });
    await expectTransactions(typeorm.orderRows(manager), (work) =>
      manager.transaction((tx) => work(typeorm.orderRows(tx))),
    );
    await expectTwoProcesses('./typeorm.ts', server.url, typeorm.orderRows(manager));
  });
});

it('the recipe for MySQL is correct on MariaDB, also in transactions', async (context) => {
  const url = await startMariaDb(context);
  const connection = await createConnection(url);
  onTestFinished(() => connection.end());
  for (const statement of ['CREATE DATABASE shop', 'USE shop', mysql.SCHEMA]) await connection.query(statement);
  const pool = mysql.open(`${url}/shop`);
  onTestFinished(() => pool.end());
  await expectCorrect({
    rows: mysql.orderRows(pool),
    findDue: (now) => mysql.dueOrders(pool, now),
    remove: (id) => pool.execute('DELETE FROM orders WHERE id = ?', [id]),
    insert: (id) => pool.execute('INSERT INTO orders (id) VALUES (?)', [id]),
  });

  const orders = storedMachine({ machine: order, ...mysql.orderRows(pool) });
  const ids = ['a', 'A', 'a ', 'á', '🍵', '🍩'];
  for (const id of ids) expect([id, (await orders.create(id)).isRepeat]).toEqual([id, false]);
  expect(await mysql.dueOrders(pool, Number.MAX_SAFE_INTEGER)).toEqual(expect.arrayContaining(ids));
  await expectTwoProcesses('./mysql.ts', `${url}/shop`, mysql.orderRows(pool));
  await expectTransactions(mysql.orderRows(pool), async (work) => {
    const client = await pool.getConnection();
    try {
      await mysql.begin(client);
      await work(mysql.orderRows(client));
      await client.commit();
    } finally {
      client.release();
    }
  });

  // This transaction has read an older row.
  await mysql.begin(connection);
  await connection.query('SELECT * FROM orders');
  await orders.send('a', { type: 'ADD' });
  await orders.send('a', { type: 'ADD' }, { rows: mysql.orderRows(connection), defer() {} });
  await connection.commit();
  expect((await orders.wake('a')).snapshot.context.count).toBe(2);
});

it("the book's upgrade of a table on MySQL keeps its rows, and tells ids apart by trailing spaces", async (context) => {
  const connection = await createConnection(await startMariaDb(context));
  onTestFinished(() => connection.end());
  const released = `CREATE TABLE orders (
    id varchar(255) PRIMARY KEY, snapshot longtext, revision int NOT NULL DEFAULT 0, wake_at bigint, INDEX (wake_at)
  ) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin`;
  for (const statement of ['CREATE DATABASE shop', 'USE shop', released]) await connection.query(statement);
  const orders = storedMachine({ machine: order, ...mysql.orderRows(connection) });
  const counts = () => Promise.all(['a', 'a ', 'A'].map(async (id) => (await orders.get(id))?.snapshot.context.count));
  await orders.create('a');
  await orders.send('a', { type: 'ADD' });
  expect(await counts()).toEqual([1, 1, undefined]);
  await connection.query(await blockOfRecipe('MySQL', 'sql'));
  await orders.create('a ');
  expect(await counts()).toEqual([1, 0, undefined]);
});

it("the book's order charges once if a charge outlasts its time, and the customer pays again", async () => {
  const { machine, provider } = await (await filesOfBook()).importFile('order');
  const calls: { idempotencyKey: string; signal: AbortSignal }[] = [];
  provider.charge = (call: (typeof calls)[number]) => (calls.push(call) === 1 ? new Promise(() => {}) : undefined);
  const orders = new Table().open(machine, { actors: { charge: { timeoutMs: 1 } } });
  for (const id of ['1', '2']) await orders.create(id);
  const states = [];
  for (const id of ['1', '1', '2']) states.push((await orders.send(id, { type: 'PAY' })).snapshot.value);
  expect(states).toEqual(['cart', 'paid', 'paid']);
  expect(calls[0]?.signal.aborted).toBe(true);
  const keys = calls.map(({ idempotencyKey }) => idempotencyKey);
  expect(keys.map((key) => keys.indexOf(key))).toEqual([0, 0, 2]);
});

it('the recipe for SQLite is correct', async () => {
  const path = join(await emptyDirectory(), 'shop.db');
  using db = sqlite.open(path);
  db.exec(sqlite.SCHEMA);
  await expectCorrect({
    rows: sqlite.orderRows(db),
    findDue: (now) => sqlite.dueOrders(db, now),
    remove: (id) => db.prepare('DELETE FROM orders WHERE id = ?').run(id),
    insert: (id) => db.prepare('INSERT INTO orders (id) VALUES (?)').run(id),
  });
  await expectTwoProcesses('./sqlite.ts', path, sqlite.orderRows(db));
});

it('the recipe for MongoDB is correct, also for a revision that is missing, null or 0', async (context) => {
  const url = `${await startMongo(context)}/shop`;
  const collection = await mongodb.open(url);
  onTestFinished(() => collection.db.client.close());
  for (const fields of [{}, { revision: null }, { revision: 0 }]) {
    await collection.deleteMany();
    await expectCorrect({
      rows: mongodb.orderRows(collection),
      findDue: (now) => mongodb.dueOrders(collection, now),
      remove: (_id) => collection.deleteOne({ _id }),
      insert: (_id) => collection.insertOne({ _id, snapshot: null, wakeAt: null, ...fields }),
    });
  }
  // The snapshot is a document that queries can read, and its Date is one of MongoDB.
  expect(await collection.distinct('_id', { 'snapshot.context.deliverAt': { $type: 'date' } })).toEqual(['quote']);
  await expectTwoProcesses('./mongodb.ts', url, mongodb.orderRows(collection));
});

it('the recipe for Redis is correct', async (context) => {
  const url = await startRedis(context);
  const client = await redis.open(url);
  onTestFinished(() => client.close());
  await expectCorrect({
    rows: redis.orderRows(client),
    findDue: (now) => redis.dueOrders(client, now),
    remove: (id) => redis.removeOrder(client, id),
    insert: (id) => client.hSet(`order:${id}`, 'customer', 'Ada'),
  });
  await expectTwoProcesses('./redis.ts', url, redis.orderRows(client));
});
