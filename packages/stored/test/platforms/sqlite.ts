import type { DatabaseSync } from 'node:sqlite';
import type { StoredRows } from '@synod/stored';
import type { order } from './order.ts';

export const SCHEMA = 'CREATE TABLE orders (id TEXT PRIMARY KEY, snapshot TEXT, revision INTEGER, wake_at INTEGER)';

export const orderRows = (db: DatabaseSync): StoredRows<typeof order, number> => ({
  load(id) {
    const row = db.prepare('SELECT snapshot, revision FROM orders WHERE id = ?').get(id);
    return row && { snapshot: JSON.parse(row.snapshot as string), revision: row.revision as number };
  },
  save(id, { snapshot, wakeAt }, revision = 0) {
    const upsert = db.prepare(`
      INSERT INTO orders VALUES (:id, :json, :revision + 1, :wakeAt)
      ON CONFLICT (id) DO UPDATE SET snapshot = :json, revision = :revision + 1, wake_at = :wakeAt
      WHERE revision = :revision`);
    return upsert.run({ id, json: JSON.stringify(snapshot), revision, wakeAt }).changes === 1;
  },
});

export function dueOrders(db: DatabaseSync, now: number): string[] {
  const due = db.prepare('SELECT id FROM orders WHERE wake_at <= ?').all(now);
  return due.map(({ id }) => id as string);
}
