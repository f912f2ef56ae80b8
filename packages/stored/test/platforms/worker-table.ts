import { DurableObject } from 'cloudflare:workers';

/** A table of orders in the SQLite database of a Durable Object. */
export class OrderTable extends DurableObject {
  readonly #sql = this.ctx.storage.sql;

  constructor(...args: ConstructorParameters<typeof DurableObject>) {
    super(...args);
    this.#sql.exec('CREATE TABLE IF NOT EXISTS orders (id TEXT PRIMARY KEY, snapshot TEXT, revision INT, wake_at INT)');
  }

  async load(id: string) {
    const [row] = this.#sql.exec('SELECT snapshot, revision FROM orders WHERE id = ?', id).toArray();
    return row && { snapshot: JSON.parse(row.snapshot as string), revision: row.revision as number };
  }

  async save(id: string, json: string, wakeAt: number | null, revision: number | undefined): Promise<boolean> {
    const next = Math.ceil(Math.random() * 2e9);
    if (revision === undefined) {
      const insert = 'INSERT INTO orders VALUES (?, ?, ?, ?) ON CONFLICT (id) DO NOTHING RETURNING id';
      return this.#sql.exec(insert, id, json, next, wakeAt).toArray().length === 1;
    }
    const update =
      'UPDATE orders SET snapshot = ?, wake_at = ?, revision = ? WHERE id = ? AND revision = ? RETURNING id';
    return this.#sql.exec(update, json, wakeAt, next, id, revision).toArray().length === 1;
  }

  async remove(id: string): Promise<void> {
    this.#sql.exec('DELETE FROM orders WHERE id = ?', id);
  }

  async due(now: number): Promise<string[]> {
    const due = this.#sql.exec('SELECT id FROM orders WHERE wake_at <= ?', now).toArray();
    return due.map(({ id }) => id as string);
  }
}
