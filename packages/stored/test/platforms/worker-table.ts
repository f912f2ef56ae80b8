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

  async save(id: string, json: string, wakeAt: number | null, revision = 0): Promise<boolean> {
    const upsert = `
      INSERT INTO orders VALUES (?1, ?2, ?3 + 1, ?4)
      ON CONFLICT (id) DO UPDATE SET snapshot = ?2, revision = ?3 + 1, wake_at = ?4 WHERE revision = ?3
      RETURNING id`;
    return this.#sql.exec(upsert, id, json, revision, wakeAt).toArray().length === 1;
  }

  async due(now: number): Promise<string[]> {
    const due = this.#sql.exec('SELECT id FROM orders WHERE wake_at <= ?', now).toArray();
    return due.map(({ id }) => id as string);
  }
}
