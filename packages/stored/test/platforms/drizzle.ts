import type { StoredMachine, StoredRows } from '@synod/stored';
import { and, eq, lte } from 'drizzle-orm';
import { drizzle } from 'drizzle-orm/node-postgres';
import { bigint, integer, json, type PgDatabase, type PgQueryResultHKT, pgTable, text } from 'drizzle-orm/pg-core';
import pg from 'pg';
import type { order } from './order.ts';

export const payments = pgTable('payments', { orderId: text('order_id').primaryKey() });

export const table = pgTable('orders', {
  id: text('id').primaryKey(),
  status: text('status').notNull(),
  snapshot: json('snapshot'),
  revision: integer('revision').notNull().default(0),
  wakeAt: bigint('wake_at', { mode: 'number' }),
});

export const open = (connectionString: string) => drizzle(new pg.Pool({ connectionString }).on('error', console.error));

/** The database, or one of its transactions. */
type Database = PgDatabase<PgQueryResultHKT>;

export const orderRows = (db: Database): StoredRows<typeof order, number> => ({
  async load(id) {
    const [row] = await db.select().from(table).where(eq(table.id, id));
    return row;
  },
  async save(id, { snapshot, wakeAt, state }, revision) {
    const row = { id, snapshot, wakeAt, status: state.value, revision: Math.ceil(Math.random() * 2e9) };
    if (revision === undefined) {
      const insert = db.insert(table).values(row).onConflictDoNothing({ target: table.id });
      return (await insert.returning({ id: table.id })).length === 1;
    }
    const isUnchanged = and(eq(table.id, id), eq(table.revision, revision));
    return (await db.update(table).set(row).where(isUnchanged).returning({ id: table.id })).length === 1;
  },
});

export async function dueOrders(db: Database, now: number): Promise<string[]> {
  const due = await db.select({ id: table.id }).from(table).where(lte(table.wakeAt, now));
  return due.map(({ id }) => id);
}

/** Stores the step and the payment together, or neither. */
export async function pay(db: Database, orders: StoredMachine<typeof order, number>, id: string): Promise<void> {
  const effects: (() => Promise<void>)[] = [];
  await db.transaction(async (tx) => {
    await orders.send(id, { type: 'PAY' }, { rows: orderRows(tx), defer: (run) => effects.push(run) });
    await tx.insert(payments).values({ orderId: id });
  });
  for (const run of effects) await run();
}
