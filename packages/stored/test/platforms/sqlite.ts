import { DatabaseSync } from 'node:sqlite';
import type { StoredRows } from '@synod/stored';
import type { order } from './order.ts';

export const SCHEMA = `PRAGMA journal_mode = WAL;
  CREATE TABLE orders (id TEXT PRIMARY KEY, snapshot TEXT, revision INTEGER NOT NULL DEFAULT 0, wake_at INTEGER)`;

export const open = (path: string) => new DatabaseSync(path, { timeout: 10_000 });

export const orderRows = (db: DatabaseSync): StoredRows<typeof order, number> => ({
  load(id) {
    const row = db.prepare('SELECT snapshot, revision FROM orders WHERE id = ?').get(id);
    return row && { snapshot: JSON.parse(row.snapshot as string), revision: row.revision as number };
  },
  save(id, { snapshot, wakeAt }, revision) {
    const values = [JSON.stringify(snapshot), wakeAt, Math.ceil(Math.random() * 2e9), id];
    if (revision === undefined) {
      const insert = `INSERT INTO orders (snapshot, wake_at, revision, id) VALUES (?, ?, ?, ?)
        ON CONFLICT (id) DO NOTHING`;
      return db.prepare(insert).run(...values).changes === 1;
    }
    const update = 'UPDATE orders SET snapshot = ?, wake_at = ?, revision = ? WHERE id = ? AND revision = ?';
    return db.prepare(update).run(...values, revision).changes === 1;
  },
});

export function dueOrders(db: DatabaseSync, now: number): string[] {
  const due = db.prepare('SELECT id FROM orders WHERE wake_at <= ?').all(now);
  return due.map(({ id }) => id as string);
}
