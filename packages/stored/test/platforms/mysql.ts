import type { StoredRows } from '@synod/stored';
import { type Connection, createPool, type ResultSetHeader, type RowDataPacket } from 'mysql2/promise';
import type { order } from './order.ts';

export const SCHEMA = `CREATE TABLE orders (
  id varchar(255) /*!80017 COLLATE utf8mb4_0900_bin */ /*M! COLLATE utf8mb4_nopad_bin */ PRIMARY KEY,
  snapshot longtext, revision int NOT NULL DEFAULT 0, wake_at bigint, INDEX (wake_at)
) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin`;

export const open = (url: string) => createPool(url);

export const orderRows = (db: Connection): StoredRows<typeof order, number> => ({
  async load(id) {
    const [[row]] = await db.execute<RowDataPacket[]>('SELECT snapshot, revision FROM orders WHERE id = ?', [id]);
    return row && { snapshot: JSON.parse(row.snapshot), revision: row.revision };
  },
  async save(id, { snapshot, wakeAt }, revision) {
    const values = [JSON.stringify(snapshot), wakeAt, Math.ceil(Math.random() * 2e9), id];
    if (revision === undefined) {
      const insert = `INSERT INTO orders (snapshot, wake_at, revision, id) VALUES (?, ?, ?, ?)
        ON DUPLICATE KEY UPDATE revision = revision + 1`;
      return (await db.execute<ResultSetHeader>(insert, values))[0].affectedRows === 1;
    }
    const update = 'UPDATE orders SET snapshot = ?, wake_at = ?, revision = ? WHERE id = ? AND revision = ?';
    return (await db.execute<ResultSetHeader>(update, [...values, revision]))[0].affectedRows === 1;
  },
});

export async function begin(connection: Connection): Promise<void> {
  await connection.query('SET TRANSACTION ISOLATION LEVEL READ COMMITTED');
  await connection.beginTransaction();
}

export async function dueOrders(db: Connection, now: number): Promise<string[]> {
  const [due] = await db.execute<RowDataPacket[]>('SELECT id FROM orders WHERE wake_at <= ?', [now]);
  return due.map(({ id }) => id);
}
